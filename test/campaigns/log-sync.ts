/**
 * How long a new Omni-Paxos leader takes that lacks a log of some size, and how many bytes it is sent: with the whole
 * log in each promise, and with parts from several followers at once. Five replicas in virtual time; the old leader is
 * gone, the new one has nothing, the others have all. Values are not copied, so that a gigabyte takes no memory.
 *
 *     node test/campaigns/log-sync.ts [--mb 1,10,100,1000] [--mbps 1000] [--rtt 20] [--value 65536] [--decided]
 *         [--timeout 600000]
 *
 * `--decided`: the others know that it is decided. `--timeout`: `electionTimeout`, ms.
 */
import { parseArgs } from "node:util";
import {
  ballotOf,
  commandIdOf,
  createRandom,
  firstReplicas,
  membersOf,
  millisecond,
  parseOptions,
  second,
  sliceOf,
  withoutReplica,
  type Command,
  type Env,
  type Micros,
  type Outbox,
  type ReplicaId,
} from "paxbench";
import omnipaxos from "../../protocols/omnipaxos/index.ts";
import type { JournalRecord, Message, Output, Timer } from "../../protocols/omnipaxos/messages.ts";
import { Writer } from "../../src/sdk/core/bytes.ts";
import { Path } from "../../src/cluster/network/path.ts";
import { EventQueue, type Actor } from "../../src/hosts/sim/event-queue.ts";

const { values } = parseArgs({
  options: {
    mb: { type: "string", default: "1,10,100,1000" },
    mbps: { type: "string", default: "1000" },
    rtt: { type: "string", default: "20" },
    value: { type: "string", default: "65536" },
    decided: { type: "boolean", default: false },
    timeout: { type: "string", default: "600000" },
  },
});
const megabyte = 1e6;
const nothing = sliceOf(new Uint8Array(0));

const replicas = 5;
const oldLeader = 0;
/** Of equal candidates the highest wins. */
const newLeader = replicas - 1;

const writer = new Writer();
/** Of a message on the wire. */
const lengthOf = (message: Message): number => {
  let length = 0;
  const withoutValue = (command: Command): Command => {
    length += command.payload.end - command.payload.start;
    return { ...command, payload: nothing };
  };
  let short = message;
  if ("suffix" in message) short = { ...message, suffix: message.suffix.map(withoutValue) };
  if ("commands" in message) short = { ...message, commands: message.commands.map(withoutValue) };
  omnipaxos.messages.write(writer.reset(), short);
  return length + writer.length;
};

const event = { message: 0, timer: 1, request: 2 };
/** After which a client tries again. */
const retryDelay = second / 10;

interface Run {
  readonly queue: EventQueue;
  readonly hosts: Host[];
  readonly options: Parameters<typeof omnipaxos.create>[2];
  /** What a client asks the new leader for once it is elected. */
  readonly request: Command;
  elected: Micros | null;
  /** By the new leader since. */
  received: number;
  decided: { readonly by: ReplicaId; readonly at: Micros } | null;
}

/** A replica with its links, without a disk or a store. */
class Host implements Actor {
  readonly #run: Run;
  readonly #self: ReplicaId;
  readonly #paths: readonly Path[];
  readonly #replica: ReturnType<typeof omnipaxos.create>;
  #timer = 0;

  constructor(run: Run, self: ReplicaId, journal: readonly JournalRecord[]) {
    const { queue } = run;
    const random = createRandom(1, `replica ${self}`);
    const trip = (Number(values.rtt) * millisecond) / 2;
    const everyone = firstReplicas(replicas);
    const env: Env = {
      self,
      replicas,
      everyone,
      others: withoutReplica(everyone, self),
      nearest: Array.from({ length: replicas }, (_, i) => (self + i) % replicas),
      initialLeader: oldLeader,
      random,
      get now() {
        return queue.now;
      },
    };
    this.#run = run;
    this.#self = self;
    this.#paths = env.nearest.map(() => new Path(trip, random, 0, 8 / Number(values.mbps)));
    const outbox: Outbox<Message> = {
      send: (to, message) => this.#send(to, message),
      broadcast: (to, message) => membersOf(to).forEach((replica) => this.#send(replica, message)),
    };
    let stored = 0;
    const effects: Output = {
      ...outbox,
      ahead: outbox,
      persist: () => undefined,
      read: () => undefined,
      setTimer: (_timer: Timer, delay) => queue.push(queue.now + delay, this, event.timer, ++this.#timer),
      clearTimer: () => undefined,
      forward: (to, command) => this.#request(to, command, trip),
      commit: () => undefined,
      execute: ({ id, payload }) => {
        stored += payload.end - payload.start;
        if (id === run.request.id) run.decided ??= { by: self, at: queue.now };
      },
      snapshot: () => new Uint8Array(stored),
      install: (state) => void (stored = state.length),
      reject: (command) => this.#request(self, command, retryDelay),
      note: () => undefined,
    };
    this.#replica = omnipaxos.create(env, effects, run.options);
    this.#replica.restore(journal);
  }

  start(): void {
    this.#replica.start();
  }

  handle(kind: number, from: number, bytes: number, payload: unknown): void {
    if (kind === event.message) {
      if (this.#self === newLeader && this.#run.elected !== null) this.#run.received += bytes;
      this.#replica.onMessage(from, payload as Message);
    } else if (kind === event.request) this.#replica.onRequest(payload as Command);
    else if (from === this.#timer) this.#replica.onTimer("round");
  }

  #request(to: ReplicaId, command: Command, delay: Micros): void {
    const { queue, hosts } = this.#run;
    queue.push(queue.now + delay, hosts[to]!, event.request, 0, 0, command);
  }

  #send(to: ReplicaId, message: Message): void {
    const { queue, hosts, request } = this.#run;
    if (to === oldLeader) return;
    const own = to === this.#self;
    const bytes = own ? 0 : lengthOf(message);
    const arrival = own ? queue.now : this.#paths[to]!.arrival(queue.now, bytes);
    queue.push(arrival, hosts[to]!, event.message, this.#self, bytes, message);
    if (message.type !== "prepare" || this.#self !== newLeader || this.#run.elected !== null) return;
    this.#run.elected = queue.now;
    this.#request(newLeader, request, 0);
  }
}

/** `promise`: KiB of log in one. */
const measure = (log: readonly Command[], promise: number): Run => {
  const set = { promise: String(promise), electionTimeout: values.timeout };
  const run: Run = {
    queue: new EventQueue(),
    hosts: [],
    options: parseOptions("omnipaxos", omnipaxos.options, new Map(Object.entries(set))),
    request: { id: commandIdOf(log.length + 1, newLeader), readOnly: false, keys: [1], payload: nothing },
    elected: null,
    received: 0,
    decided: null,
  };
  const ballot = ballotOf(2, oldLeader);
  const promised = { type: "promised", ballot } as const;
  const whole: JournalRecord[] = [
    promised,
    { type: "synchronized", ballot, from: 0, suffix: log },
    { type: "decided", upTo: values.decided ? log.length : 0, executedByAll: 0 },
  ];
  for (let self = 0; self < replicas; self++)
    run.hosts.push(new Host(run, self, self === newLeader ? [promised] : whole));
  for (const [self, host] of run.hosts.entries()) if (self !== oldLeader) host.start();
  while (run.decided === null && run.queue.run()); // until then
  return run;
};

const value = sliceOf(new Uint8Array(Number(values.value)));
const logOf = (bytes: number): Command[] =>
  Array.from({ length: Math.ceil(bytes / Number(values.value)) }, (_, i) => ({
    id: commandIdOf(i + 1, oldLeader),
    readOnly: false,
    keys: [i],
    payload: value,
  }));

/** Bytes, and the time until the first new decision. */
const cellsOf = ({ elected, received, decided }: Run): string[] => {
  const { by, at } = decided!;
  const time = ((at - elected!) / second).toFixed(2);
  return [(received / megabyte).toFixed(0), by === newLeader ? time : `${time}, under replica ${by}`];
};

/** A new log's bytes over this many links at once. */
const least = (bytes: number, links: number): string => ((8 * bytes) / Number(values.mbps) / 1e6 / links).toFixed(2);

console.log("| log, MB | in promises: MB received | s | links alone, s | in parts: MB received | s | links alone, s |");
console.log("| --- | --- | --- | --- | --- | --- | --- |");
for (const size of values.mb.split(",").map(Number)) {
  const bytes = size * megabyte;
  const log = logOf(bytes);
  const [whole, parts] = [cellsOf(measure(log, 1_048_576)), cellsOf(measure(log, 64))];
  console.log(`| ${[size, ...whole, least(bytes, 1), ...parts, least(bytes, replicas - 2)].join(" | ")} |`);
}
