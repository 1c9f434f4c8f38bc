/**
 * Takes many clients of one group through the steps from a reply to the next request, one step at a time. The steps are those
 * of `Client.reply`. But cache misses overlap in short loops, equal latencies are recorded once, and the requests for a replica
 * are encoded together.
 */
import type { Micros, ReplicaId } from "../../sdk/core/ids.ts";
import { done, type Operation } from "../../sdk/core/operation.ts";
import { maxReplies, type ReplyTable } from "../../sdk/core/reply-table.ts";
import type { Request } from "../../sdk/core/request.ts";
import type { Recorder } from "../measure/recorder.ts";
import type { Client, ClientHost } from "./client.ts";
import type { OpenLoop } from "./open-loop.ts";

export interface BatchHost extends Required<
  Pick<ClientHost, "reachable" | "clearTimer" | "began" | "completedPart" | "delay">
> {
  readonly clients: readonly Client[];
  readonly openLoop: OpenLoop | null;
  /** This is false if `completedPart` only looks at whether an operation has succeeded. */
  readonly needsValues: boolean;
  indexOf(client: number): number;
  siteOf(index: number): number;
  /** Sends the first attempts of these clients, which are at one site, and sets their timers. */
  sendAll(to: ReplicaId, requests: readonly Request[], indexes: Int32Array): void;
}

interface Rows {
  readonly host: BatchHost;
  readonly now: Micros;
  count: number;
  readonly clients: Client[];
  readonly requests: Request[];
}

/** These clients have drawn an operation, and have not yet sent it. */
interface Drawn extends Rows {
  readonly operations: Operation[];
}

/** These clients have accepted a reply of the table. */
interface Answered extends Rows {
  readonly from: ReplicaId;
  readonly table: ReplyTable;
  readonly recorder: Recorder;
  readonly next: Drawn;
}

// oxlint-disable-next-line unicorn/no-new-array -- A list that is reused would be old, so each entry would cost a write barrier.
const listOf = <T>(length: number): T[] => new Array<T>(length);

const noneDrawn = (host: BatchHost, now: Micros, room: number): Drawn => ({
  host,
  now,
  count: 0,
  clients: listOf(room),
  requests: listOf(room),
  operations: listOf(room),
});

export class ClientBatch {
  readonly #host: BatchHost;
  readonly #recorder: Recorder;
  #arrived: Drawn | null = null;

  constructor(host: BatchHost, recorder: Recorder) {
    this.#host = host;
    this.#recorder = recorder;
  }

  /** Passes the rows to their clients, and sends the requests that follow. Returns how many were accepted. */
  reply(from: ReplicaId, table: ReplyTable, now: Micros): number {
    const host = this.#host;
    const next = noneDrawn(host, now, table.count);
    // A client's row among those that draw is never after its row here, so they can share lists.
    const answered = {
      host,
      now,
      count: 0,
      clients: next.clients,
      requests: next.requests,
      from,
      table,
      recorder: this.#recorder,
      next,
    };
    takeSteps(replySteps, answered);
    takeSteps(sendSteps, next);
    return answered.count;
  }

  /** Lets an idle client draw the operation that was due at that time. `sendArrived` must follow before any other input. */
  arrive(client: Client, now: Micros, due: Micros): void {
    const drawn = (this.#arrived ??= noneDrawn(this.#host, now, maxReplies));
    draw(drawn, client, due);
    if (drawn.count === maxReplies) this.sendArrived();
  }

  sendArrived(): void {
    if (this.#arrived !== null) takeSteps(sendSteps, this.#arrived);
    this.#arrived = null;
  }
}

/** V8 inlines only so much into one function. Steps that are called from a list each have that budget to themselves. */
const takeSteps = <T>(steps: readonly ((rows: T) => void)[], rows: T): void => {
  for (const step of steps) step(rows);
};

// --- From the reply to the next operation. ---

/** This holds the table's row for each client that was answered. */
const tableRows = new Int32Array(maxReplies);

const findClients = ({ host, table: { count, clients: numbers, sequences }, clients }: Answered): void => {
  for (let row = 0; row < count; row++) clients[row] = host.clients[host.indexOf(numbers[row]!)]!;
  for (let row = 0; row < count; row++) tableRows[row] = clients[row]?.awaits(sequences[row]!) === true ? row : -1;
};

const accept = (answered: Answered): void => {
  const { table, clients, requests } = answered;
  let accepted = 0;
  for (let row = 0; row < table.count; row++) {
    const client = clients[row]!;
    // A table may have two replies to one request.
    const request = tableRows[row] === row ? client.accept(table.sequences[row]!) : null;
    if (request === null) continue;
    client.answered++;
    clients[accepted] = client;
    requests[accepted] = request;
    tableRows[accepted++] = row;
  }
  answered.count = accepted;
};

const updateSessions = ({ count, clients, requests, table }: Answered): void => {
  for (let i = 0; i < count; i++) clients[i]!.onReply(requests[i]!, done, table.headerOf(tableRows[i]!));
};

const updateRoutes = ({ from, now, count, clients, requests }: Answered): void => {
  for (let i = 0; i < count; i++) clients[i]!.updateRoute(requests[i]!, from, now);
};

const noteResults = ({ host, count, clients, requests, table }: Answered): void => {
  const { needsValues } = host;
  for (let i = 0; i < count; i++)
    host.completedPart(requests[i]!, table.resultOf(tableRows[i]!, needsValues), clients[i]!.index);
};

const recordLatencies = ({ host, now, count, clients, recorder }: Answered): void => {
  for (let first = 0, end = 0; first < count; first = end) {
    const { due, index } = clients[first]!;
    const site = host.siteOf(index);
    let shared = 0;
    let reads = 0;
    for (; end < count; end++) {
      const client = clients[end]!;
      if (client.due !== due || host.siteOf(client.index) !== site) break;
      if (client.shared) shared++;
      if (client.isRead) reads++;
      if (client.neededRepeat) recorder.completedAfterRepeat(site, now - due, now);
      if (client.kind !== undefined) recorder.completedKind(site, now - due, now, client.kind);
    }
    recorder.completedAll(site, now - due, now, end - first, shared, reads);
  }
};

const continueLoops = ({ host, now, count, clients, recorder, next }: Answered): void => {
  for (let i = 0; i < count; i++) {
    const client = clients[i]!;
    if (client.continuesAtOnce && host.delay() === 0) draw(next, client, now);
    else {
      const { index, sent } = client;
      host.clearTimer(index);
      if (host.openLoop?.release(index) === true) recorder.coordinated(host.siteOf(index), now - sent, now);
      client.continueLoop(now);
    }
  }
};

const draw = (drawn: Drawn, client: Client, due: Micros): void => {
  drawn.operations[drawn.count] = client.draw(drawn.now, due);
  drawn.clients[drawn.count++] = client;
};

const replySteps = [findClients, accept, updateSessions, updateRoutes, noteResults, recordLatencies, continueLoops];

// --- From the operation to the first attempt. ---

/** A target combines a client's site and the replica that it asks. */
const [targets, replicaBits, noTarget] = [new Int32Array(maxReplies), 5, -1];
const senders = new Int32Array(maxReplies);

const noteCalls = ({ host, count, clients, operations }: Drawn): void => {
  for (let i = 0; i < count; i++) host.began(operations[i]!, clients[i]!.index);
};

const openRequests = ({ count, clients, operations, requests }: Drawn): void => {
  for (let i = 0; i < count; i++) requests[i] = clients[i]!.openRequest(operations[i]!);
};

const chooseReplicas = ({ host, now, count, clients }: Drawn): void => {
  for (let i = 0; i < count; i++) {
    const client = clients[i]!;
    const replica = client.askUsual(now);
    targets[i] = replica < 0 ? noTarget : (host.siteOf(client.index) << replicaBits) | replica;
    if (replica < 0) client.sendFirst(now);
  }
};

const sendByTarget = ({ host, now, count, clients, requests }: Drawn): void => {
  for (let first = 0; first < count; first++) {
    const target = targets[first]!;
    if (target === noTarget) continue;
    const alike = listOf<Request>(count - first);
    let length = 0;
    for (let i = first; i < count; i++) {
      if (targets[i] !== target) continue;
      targets[i] = noTarget;
      senders[length] = clients[i]!.index;
      alike[length++] = requests[i]!;
    }
    const replica = target % (1 << replicaBits);
    if (host.reachable(replica, senders[0]!, 0))
      host.sendAll(replica, length < alike.length ? alike.slice(0, length) : alike, senders);
    else for (let i = 0; i < length; i++) host.clients[senders[i]!]!.askAnother(now);
  }
};

const sendSteps = [noteCalls, openRequests, chooseReplicas, sendByTarget];
