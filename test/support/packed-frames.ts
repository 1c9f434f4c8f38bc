/**
 * A Node program that only moves packed frames along MultiPaxos' path of a write: a client, a leader and two followers,
 * each a process, over TCP. It is no protocol: it has no elections, sessions, codec, checker or histogram, and survives no
 * fault. Each replica keeps a log and puts each key, as a string, into a map.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { sliceLength, type Slices } from "../../src/hosts/runtime/coordinator/time-slices.ts";
import { phase, type Phase } from "../../src/hosts/runtime/node/phase.ts";
import { millisecond } from "../../src/sdk/core/ids.ts";

const host = "127.0.0.1";
/** A frame's words: slot or sequence number, committed slots, two spare ones, a key of 4 words, a value of 8. */
const words = 16;
const frameBytes = 4 * words;
const logSlots = 1 << 20;
const keys = 4096;
/** In place of a slot: the frame only tells what is committed. */
const noSlot = -1;

/** Frames that leave in one write. */
class Outbox {
  readonly frames = new Int32Array(words << 14);
  readonly sockets: Socket[] = [];
  length = 0;

  /** Answers where the frame begins. */
  add(first: number): number {
    const at = this.length;
    this.frames[at] = first;
    this.length += words;
    return at;
  }

  flush(): void {
    if (this.length === 0) return;
    const bytes = Buffer.from(Buffer.from(this.frames.buffer, 0, 4 * this.length));
    for (const socket of this.sockets) socket.write(bytes);
    this.length = 0;
  }
}

const onFrames = (socket: Socket, handle: (frames: Int32Array) => void): void => {
  let rest: Buffer | null = null;
  socket.on("data", (chunk: Buffer) => {
    const bytes: Buffer = rest === null && chunk.byteOffset % 4 === 0 ? chunk : Buffer.concat([rest ?? none, chunk]);
    const count = Math.floor(bytes.length / frameBytes);
    rest = bytes.length > count * frameBytes ? bytes.subarray(count * frameBytes) : null;
    if (count > 0) handle(new Int32Array(bytes.buffer, bytes.byteOffset, count * words));
  });
  socket.on("error", () => {}); // the other end is killed when the time is up
};
const none = Buffer.alloc(0);

const copyPayload = (from: Int32Array, at: number, to: Int32Array, place: number): void => {
  for (let word = 2; word < words; word++) to[place + word] = from[at + word]!;
};

class Log {
  readonly entries = new Int32Array(words * logSlots);
  readonly #bytes = Buffer.from(this.entries.buffer);
  readonly #store = new Map<string, number>();
  executed = 0;

  put(slot: number, frames: Int32Array, at: number): void {
    const place = (slot % logSlots) * words;
    this.entries[place] = frames[at]!;
    copyPayload(frames, at, this.entries, place);
  }

  execute(until: number, replies: Outbox | null): void {
    for (; this.executed < until; this.executed++) {
      const place = (this.executed % logSlots) * words;
      this.#store.set(this.#bytes.toString("latin1", 4 * place + 16, 4 * place + 32), place);
      replies?.add(this.entries[place]!);
    }
  }
}

const dial = async (port: number): Promise<Socket> => {
  const socket = connect({ host, port, noDelay: true });
  await once(socket, "connect");
  return socket;
};

const accepted = async (): Promise<Socket> => {
  const server = createServer({ noDelay: true }).listen(0, host);
  await once(server, "listening");
  process.send!((server.address() as AddressInfo).port);
  return (await once(server, "connection"))[0] as Socket;
};

const follow = async (): Promise<void> => {
  const [log, answers, leader] = [new Log(), new Outbox(), await accepted()];
  answers.sockets.push(leader);
  onFrames(leader, (frames) => {
    let last = noSlot;
    for (let at = 0; at < frames.length; at += words)
      if (frames[at] !== noSlot) log.put((last = frames[at]!), frames, at);
    log.execute(frames[frames.length - words + 1]!, null);
    if (last !== noSlot) answers.add(last);
    answers.flush();
  });
};

const lead = async (ports: readonly number[]): Promise<void> => {
  const [log, accepts, replies] = [new Log(), new Outbox(), new Outbox()];
  accepts.sockets.push(...(await Promise.all(ports.map(dial))));
  const client = await accepted();
  replies.sockets.push(client);
  let next = 0;
  onFrames(client, (frames) => {
    for (let at = 0; at < frames.length; at += words) {
      log.put(next, frames, at);
      const place = accepts.add(next++);
      accepts.frames[place + 1] = log.executed;
      copyPayload(frames, at, accepts.frames, place);
    }
    accepts.flush();
  });
  for (const follower of accepts.sockets) {
    onFrames(follower, (frames) => {
      const committed = frames[frames.length - words]! + 1;
      if (committed <= log.executed) return;
      log.execute(committed, replies);
      accepts.frames[accepts.add(noSlot) + 1] = committed;
      accepts.flush();
      replies.flush();
    });
  }
};

/** Answered requests a second. Times in ms. */
export const movePackedFrames = async (
  outstanding: number,
  warmup: number,
  duration: number,
  slices: Slices,
): Promise<number> => {
  const children: ReturnType<typeof fork>[] = [];
  const start = async (...args: string[]): Promise<number> => {
    children.push(fork(import.meta.filename, args));
    return (await once(children.at(-1)!, "message"))[0] as number;
  };
  try {
    const followers = await Promise.all([start("follow"), start("follow")]);
    const leader = await dial(await start("lead", ...followers.map(String)));
    const names = Array.from({ length: keys }, (_, key) => `key-${String(key).padStart(12, "0")}`);
    const keyWords = new Int32Array(new TextEncoder().encode(names.join("")).buffer);
    const requests = new Outbox();
    requests.sockets.push(leader);
    let issued = 0;
    const issue = (count: number): void => {
      for (const end = issued + count; issued < end; issued++) {
        const place = requests.add(issued);
        for (let word = 0; word < 4; word++) requests.frames[place + 4 + word] = keyWords[(issued % keys) * 4 + word]!;
        for (let word = 8; word < words; word++) requests.frames[place + word] = issued;
      }
      requests.flush();
    };
    let answered = 0;
    let draining: PromiseWithResolvers<void> | null = null;
    onFrames(leader, (frames) => {
      answered += frames.length / words;
      if (draining === null) issue(frames.length / words);
      else if (answered === issued) draining.resolve();
    });
    const rateIn = async (stage: Phase, length: number): Promise<number> => {
      const [before, turn] = [answered, sliceLength / millisecond];
      let used = 0;
      for (let turns = 0; turns * turn < length; turns++) {
        await slices.next(stage);
        const began = performance.now();
        draining = null;
        issue(outstanding);
        await sleep(turn);
        // A turn lasts until all requests are answered, so that no work is done off the clock.
        draining = Promise.withResolvers();
        await draining.promise;
        used += performance.now() - began;
      }
      return (1000 * (answered - before)) / used;
    };
    await rateIn(phase.warmUp, warmup);
    const rate = await rateIn(phase.measure, duration);
    await slices.next(phase.drain);
    leader.destroy();
    return rate;
  } finally {
    for (const child of children) child.kill();
  }
};

if (process.argv[1] === import.meta.filename) {
  const [role, ...ports] = process.argv.slice(2);
  process.on("disconnect", () => process.exit());
  await (role === "lead" ? lead(ports.map(Number)) : follow());
}
