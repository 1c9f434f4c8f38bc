/** One stream of etcd's Watch service, which carries any number of watches. */
import { setTimeout as sleep } from "node:timers/promises";
import { mebibyte } from "../../../sdk/core/option.ts";
import type { Status } from "../../../cluster/machines/etcd/calls.ts";
import { sizeOfEvents, type Event } from "../../../cluster/machines/etcd/state.ts";
import { tooManyRequests } from "./errors.ts";
import type { Feed, Watcher } from "./feed.ts";
import { countOf, keyOf, keyValueMessage, type Message } from "./messages.ts";
import type { EtcdStore } from "./store.ts";

/** The responses of a stream. `send` never blocks, so a sender must ask `takes` first. */
export interface Outlet {
  send(message: Message): void;
  /** Returns whether there is room for events of about this size. */
  takes(bytes: number): boolean;
  /** Resolves when there is room for any events, or the stream has ended. */
  drained(): Promise<void>;
  /** Ends the stream. Anything but an `RpcError` is a defect. */
  fail(error: unknown): void;
}

/** All streams of a gateway share these. */
export interface Watching {
  readonly store: EtcdStore;
  readonly feed: Feed;
  readonly header: (revision: number) => Message;
  /** The number of watches, and the bytes of their keys. */
  readonly used: { watches: number; bytes: number };
}

/** A gateway refuses further watches beyond these. */
const [maxWatches, maxWatchBytes] = [200_000, 32 * mebibyte];
/** A watch that asks for it is told the revision after this many ms without an event, as in etcd. */
const progressInterval = 600_000;
/** With `fragments`, a response is split at about this size. */
const fragmentBytes = 1.5 * mebibyte;
/** This many watches of a stream catch up at the same time. */
const concurrentCatchUps = 8;
/** A response that concerns no watch has this ID. */
const noWatch = -1;
const [withoutPuts, withoutDeletes] = [0, 1];

interface Watch extends Watcher {
  readonly id: string;
  readonly notifies: boolean;
  isQuiet: boolean;
}

export class WatchStream {
  readonly #shared: Watching;
  readonly #outlet: Outlet;
  readonly #watches = new Map<string, Watch>();
  /** These watches are not in the feed, and take turns to catch up. */
  readonly #behind = new Set<Watch>();
  #isCatchingUp = false;
  #nextId = 0;
  /** The highest revision in a response with events. */
  #sent = 0;
  /** Clients pair responses with their requests by order, so each request waits for the one before. */
  #handled: Promise<void> = Promise.resolve();
  readonly #timer = setInterval(() => this.#notify(), progressInterval).unref();
  #isClosed = false;

  constructor(shared: Watching, outlet: Outlet) {
    this.#shared = shared;
    this.#outlet = outlet;
  }

  /** Resolves when the request has been handled. */
  request({ create, cancel, progress }: Message): Promise<void> {
    const reading = this.#shared.store.status();
    reading.catch(() => {}); // The failure is reported in its turn.
    return (this.#handled = this.#handled.then(() =>
      this.#guarded(async () => {
        const status = await reading;
        if (this.#isClosed) return;
        if (create !== null) this.#create(create, status);
        else if (cancel !== null) this.#cancel(String(cancel.id), status.revision);
        else if (progress !== null) await this.#reportProgress(status.revision);
      }),
    ));
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    for (const watch of this.#watches.values()) this.#remove(watch);
  }

  // --- Requests. ---

  #create(request: Message, { revision, compacted }: Status): void {
    const { used, feed, header } = this.#shared;
    const [key, end, start] = [keyOf(request["key"]) || "\0", keyOf(request["end"]), countOf(request["start"])];
    const refuse = (reason: string): void =>
      this.#outlet.send({ header: header(revision), id: noWatch, created: true, canceled: true, reason });
    let id = String(request["id"]);
    if (end !== "" && end !== "\0" && key >= end) return refuse("mvcc: watcher range is empty");
    if (id !== "0" && this.#watches.has(id)) return refuse("mvcc: duplicate watch ID provided on the WatchStream");
    if (used.watches >= maxWatches || used.bytes + key.length + end.length > maxWatchBytes)
      return refuse(tooManyRequests().message);
    if (id === "0")
      do id = String(this.#nextId++);
      while (this.#watches.has(id));
    // The closures below must not keep the request, whose bytes may be part of a large buffer.
    const { notifies, previous, fragments, filters } = request;
    const [puts, deletes] = [!filters.includes(withoutPuts), !filters.includes(withoutDeletes)];
    const watch: Watch = {
      id,
      key,
      end,
      next: start || revision + 1,
      notifies,
      isQuiet: true,
      take: (events, last) => {
        if (!this.#outlet.takes(sizeOfEvents(events))) return false;
        const wanted = events.filter(({ change }) => (change.version > 0 ? puts : deletes));
        if (wanted.length > 0 && this.#watches.get(id) === watch) this.#send(watch, wanted, last, previous, fragments);
        return true;
      },
      fellBehind: () => this.#fallBehind(watch),
    };
    this.#watches.set(id, watch);
    used.watches++;
    used.bytes += key.length + end.length;
    this.#outlet.send({ header: header(revision), id, created: true });
    if (watch.next < compacted) this.#cancel(id, 0, compacted);
    else if (!feed.join(watch, revision)) this.#fallBehind(watch);
  }

  /** After a compaction, the `revision` of the header is 0, as in etcd. */
  #cancel(id: string, revision: number, compacted = 0): void {
    const watch = this.#watches.get(id);
    if (watch === undefined) return;
    this.#remove(watch);
    this.#outlet.send({ header: this.#shared.header(revision), id, canceled: true, compacted });
  }

  /**
   * Clients resume all watches after the revision of this response. So it must neither overtake an event, nor be before one that was
   * sent or before the start of a watch. etcd also drops the request if there is no such revision.
   */
  async #reportProgress(revision: number): Promise<void> {
    const { feed, header, store } = this.#shared;
    const deadline = performance.now() + store.settings.timeout;
    const isUpToDate = (): boolean => this.#behind.size === 0 && feed.revision >= Math.max(revision, this.#sent);
    while (this.#watches.size > 0 && !isUpToDate() && performance.now() < deadline)
      await sleep(5, null, { ref: false });
    if (this.#watches.size === 0) this.#outlet.send({ header: header(revision), id: noWatch });
    else if (isUpToDate() && this.#watches.values().every(({ next }) => next <= feed.revision + 1))
      this.#outlet.send({ header: header(feed.revision), id: noWatch });
  }

  // --- Events. ---

  /** The header has the last revision that the response covers, because some clients resume after that of any response. */
  #send(watch: Watch, events: readonly Event[], last: number, withPrevious: boolean, fragments: boolean): void {
    const response = { header: this.#shared.header(last), id: watch.id };
    let [part, bytes]: [Message[], number] = [[], 0];
    for (const { change, previous } of events) {
      const before = withPrevious ? previous : undefined;
      const size = change.key.length + change.value.length + (before?.value.length ?? 0);
      if (fragments && part.length > 0 && bytes + size > fragmentBytes) {
        this.#outlet.send({ ...response, fragment: true, events: part });
        [part, bytes] = [[], 0];
      }
      part.push({
        type: Number(change.version === 0),
        change: keyValueMessage(change),
        previous: before && keyValueMessage(before),
      });
      bytes += size;
    }
    this.#outlet.send({ ...response, events: part });
    watch.isQuiet = false;
    this.#sent = Math.max(this.#sent, last);
  }

  #fallBehind(watch: Watch): void {
    this.#behind.add(watch);
    if (!this.#isCatchingUp) void this.#guarded(() => this.#catchUp());
  }

  async #catchUp(): Promise<void> {
    const { feed } = this.#shared;
    const step = async (watch: Watch): Promise<void> => {
      const { revision, compacted, isCompacted } = await feed.catchUp(watch);
      if (!this.#behind.delete(watch)) return;
      if (isCompacted) this.#cancel(watch.id, 0, compacted);
      else if (!feed.join(watch, revision)) this.#behind.add(watch);
    };
    this.#isCatchingUp = true;
    while (this.#behind.size > 0) {
      await this.#outlet.drained();
      await Promise.all(this.#behind.values().take(concurrentCatchUps).map(step));
    }
    this.#isCatchingUp = false;
  }

  #notify(): void {
    const { feed, header } = this.#shared;
    for (const watch of this.#watches.values()) {
      const isDue = watch.notifies && watch.isQuiet && !this.#behind.has(watch) && this.#outlet.takes(0);
      // A watch that begins in the future must not be told an earlier revision, from which its client would resume.
      if (isDue && watch.next <= feed.revision + 1) this.#outlet.send({ header: header(feed.revision), id: watch.id });
      watch.isQuiet = true;
    }
  }

  #remove(watch: Watch): void {
    const { used, feed } = this.#shared;
    this.#watches.delete(watch.id);
    this.#behind.delete(watch);
    feed.leave(watch);
    used.watches--;
    used.bytes -= watch.key.length + watch.end.length;
  }

  /** Without an answer from the replicas the stream fails, and its client resumes it, perhaps at another gateway. */
  async #guarded(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.#outlet.fail(error);
    }
  }
}
