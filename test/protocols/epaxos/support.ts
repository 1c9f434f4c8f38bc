/** Builds scripted clusters of EPaxos replicas, and inspects what they send and record. */
import {
  ballotOf,
  commandIdOf,
  commandName,
  conflicts,
  createRandom,
  firstReplicas,
  membersOf,
  noop,
  replicaSetOf,
  withoutReplica,
  type Ballot,
  type Command,
  type Effects,
  type Key,
  type Note,
  type ReplicaId,
  type ReplicaSet,
} from "paxbench";
import epaxos from "../../../protocols/epaxos/index.ts";
import type { Committed } from "../../../src/sdk/kit/instances/messages.ts";
import type { JournalRecord, Message, MessageOf, Output, Timer } from "../../../protocols/epaxos/messages.ts";
import type { Options } from "../../../protocols/epaxos/options.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";
import { ScriptedCluster } from "paxbench/testing";

export type EPaxosCluster = ScriptedCluster<Message, JournalRecord, Timer, Options>;

/** Returns replicas that have started and caught up. The peers nearest to replica r are r+1, r+2, … */
export const newCluster = (replicas: number, options: Readonly<Record<string, string>> = {}): EPaxosCluster => {
  const cluster = new ScriptedCluster(epaxos, replicas, options);
  cluster.deliverAll();
  return cluster;
};

export const writeOf = (id: number, ...keys: readonly Key[]): Command => ({
  id: commandIdOf(1_000_000 + id, 0),
  readOnly: false,
  keys,
  payload: noop.payload,
});

export const readOf = (id: number, ...keys: readonly Key[]): Command => ({ ...writeOf(id, ...keys), readOnly: true });

/** Returns deps that are 0, except for the given replicas. */
export const depsOf = (replicas: number, given: Readonly<Record<ReplicaId, number>> = {}): number[] =>
  Array.from({ length: replicas }, (_, q) => given[q] ?? 0);

/** A reply that shows only that a peer hears the replica. It belongs to no open request. */
export const emptyReply: Message = {
  type: "learned",
  question: 0,
  commits: [],
  committed: [],
  known: [],
  forgotten: [],
  last: true,
};

/** Delivers `message` as if it came from `from`. The messages that it causes stay in flight. */
export const inject = (cluster: EPaxosCluster, from: ReplicaId, to: ReplicaId, message: Message): void => {
  cluster.inFlight.unshift({ from, to, message });
  cluster.deliver({ from, to, type: message.type });
};

export interface Known {
  readonly leader: ReplicaId;
  readonly number: number;
  readonly command: Command;
  readonly seq?: number;
  readonly deps?: Readonly<Record<ReplicaId, number>>;
  readonly ballot?: Ballot;
  /** The quorum in the PreAccept. It defaults to the leader's choice when all links are up. */
  readonly quorum?: ReplicaSet;
}

/** Returns the fast quorum of a leader whose links are all up. */
export const fastQuorumOf = (replicas: number, leader: ReplicaId): ReplicaSet => {
  const tolerated = Math.floor((replicas - 1) / 2);
  const size = Math.floor(replicas / 2) + Math.max(1, Math.floor((tolerated + 1) / 2));
  return replicaSetOf(Array.from({ length: size }, (_, i) => (leader + i) % replicas));
};

/** Makes these replicas pre-accept an instance, and drops their replies. */
export const preAcceptAt = (cluster: EPaxosCluster, replicas: readonly ReplicaId[], known: Known): void =>
  deliverTo(cluster, replicas, "preAccept", known);

/** Makes these replicas commit an instance. */
export const commitAt = (cluster: EPaxosCluster, replicas: readonly ReplicaId[], known: Known): void =>
  deliverTo(cluster, replicas, "commit", known);

const deliverTo = (
  cluster: EPaxosCluster,
  replicas: readonly ReplicaId[],
  type: "preAccept" | "commit",
  known: Known,
): void => {
  const { leader, number, command, seq = 1, deps = {}, ballot = ballotOf(0, leader) } = known;
  const { length } = cluster.incarnations;
  const { quorum = fastQuorumOf(length, leader) } = known;
  for (const replica of replicas) {
    inject(cluster, leader, replica, {
      type,
      leader,
      number,
      ballot,
      command,
      seq,
      deps: depsOf(length, deps),
      quorum,
    });
    cluster.drop({ from: replica, to: leader, type: "preAcceptOk" });
  }
};

/** Delivers the PreAccepts of replica 0, and their replies. */
export const runPhase1 = (cluster: EPaxosCluster): void => {
  cluster.deliverAll({ from: 0, type: "preAccept" });
  cluster.deliverAll({ to: 0, type: "preAcceptOk" });
};

export const messagesOf = <T extends Message["type"]>(cluster: EPaxosCluster, type: T): MessageOf<T>[] =>
  cluster.inFlight.flatMap(({ message }) => (message.type === type ? [message as MessageOf<T>] : []));

/** Returns the receivers of the messages of this type that are in flight. */
export const receivers = (cluster: EPaxosCluster, type: Message["type"]): ReplicaId[] =>
  cluster.inFlight.filter(({ message }) => message.type === type).map(({ to }) => to);

export const notesOf = (cluster: EPaxosCluster, replica: ReplicaId): Note[] =>
  cluster.incarnations[replica]!.notes.map(({ note }) => note);

export const namesOf = (...commands: readonly Command[]): string[] => commands.map(({ id }) => commandName(id));

export const committed = (cluster: EPaxosCluster, replica: ReplicaId): string[] =>
  namesOf(...cluster.incarnations[replica]!.committed);

/** Lets `retry` pass, and runs the replica's sweep. */
export const sweep = (cluster: EPaxosCluster, replica: ReplicaId): void => {
  cluster.pass(1_000_000);
  cluster.fire(replica, "sweep");
};

const dropPrepares = (cluster: EPaxosCluster, which: (message: MessageOf<"prepare">) => boolean): void => {
  const kept = cluster.inFlight.filter(({ message }) => message.type !== "prepare" || !which(message));
  cluster.inFlight.splice(0, Infinity, ...kept);
};

/** Runs sweeps at `replica` alone until it recovers the instance. Its execution must be waiting for that instance. */
export const recoverBy = (
  cluster: EPaxosCluster,
  replica: ReplicaId,
  leader: ReplicaId,
  number: number,
): MessageOf<"prepare"> => {
  for (let sweeps = 0; sweeps < 50; sweeps++) {
    // The peers reply, so they stay reachable.
    for (const peer of cluster.incarnations.keys()) {
      if (peer !== replica) inject(cluster, peer, replica, emptyReply);
    }
    sweep(cluster, replica);
    cluster.drop({ from: replica, type: "learn" });
    const prepare = messagesOf(cluster, "prepare").find(
      (message) => message.leader === leader && message.number === number,
    );
    // Other instances are overdue too, and their Prepares are dropped.
    dropPrepares(cluster, (message) => message.leader !== leader || message.number !== number);
    if (prepare !== undefined) return prepare;
  }
  throw new Error(`replica ${replica} does not recover ${leader}.${number}: ${cluster.describe()}`);
};

/** Runs without faults: every message arrives, and the live replicas sweep in turn. */
export const settle = (cluster: EPaxosCluster, rounds = 80): void => {
  for (let round = 0; round < rounds; round++) {
    cluster.deliverAll();
    for (const [replica, { up }] of cluster.incarnations.entries()) {
      if (!up) continue;
      sweep(cluster, replica);
      cluster.deliverAll();
    }
  }
};

/** The records of instances in a replica's journal. */
export const recordsOf = (cluster: EPaxosCluster, replica: ReplicaId) =>
  cluster.incarnations[replica]!.journal.filter(
    ({ type }) => type !== "executedByAll" && type !== "snapshot",
  ) as Exclude<JournalRecord, { type: "executedByAll" | "snapshot" }>[];

/**
 * Returns the commits in a journal with their commands, which a record omits if the instance's previous record has it.
 */
const commitsIn = (journal: readonly JournalRecord[]): Committed[] => {
  const commands = new Map<string, Command>();
  return journal.flatMap((record) => {
    if (record.type === "joined" || record.type === "executedByAll" || record.type === "snapshot") return [];
    const name = `${record.leader}.${record.number}`;
    const command = record.command ?? commands.get(name)!;
    commands.set(name, command);
    return record.type === "committed" ? [{ ...record, command }] : [];
  });
};

const describeCommit = ({ leader, number, command, seq, deps }: Committed): string =>
  `${leader}.${number}: ${commandName(command.id)} seq ${seq} deps ${deps.join()}`;

export type Journal = readonly JournalRecord[];

/** Removes the trailing commits from a replica's journal, as a crash may. Returns the journal as it was before. */
export const loseCommits = (cluster: EPaxosCluster, replica: ReplicaId): Journal => {
  const { journal } = cluster.incarnations[replica]!;
  const before = [...journal];
  while (journal.at(-1)?.type === "committed") journal.pop();
  return before;
};

/**
 * Returns the contradictions between journals. An instance is committed once (§4.2), and of two interfering commands
 * one depends on the other (§4.3.3).
 */
export const contradictionsOf = (cluster: EPaxosCluster, earlier: readonly Journal[] = []): string[] => {
  const contradictions: string[] = [];
  const instances = new Map<string, Committed>();
  for (const journal of [...earlier, ...cluster.incarnations.map(({ journal }) => journal)]) {
    for (const record of commitsIn(journal)) {
      const name = `${record.leader}.${record.number}`;
      const known = instances.get(name) ?? record;
      instances.set(name, known);
      if (describeCommit(known) !== describeCommit(record))
        contradictions.push(`${describeCommit(known)} and ${describeCommit(record)}`);
    }
  }
  const all = [...instances.values()];
  for (const [i, a] of all.entries()) {
    for (const b of all.slice(i + 1)) {
      if (!conflicts(a.command, b.command) || a.deps[b.leader]! >= b.number || b.deps[a.leader]! >= a.number) continue;
      contradictions.push(`${describeCommit(a)} beside ${describeCommit(b)}`);
    }
  }
  return contradictions;
};

const nothing = (): void => {};

/**
 * Returns a single replica whose disk never finishes a write. It lists, in order, what the replica persists, what waits
 * for the journal and what overtakes it, such as `persist accepted`, `send acceptOk 1` and `ahead commit 1`. `journal`
 * is restored first.
 */
export const replicaWithSlowDisk = (
  self: ReplicaId,
  replicas: number,
  options: Readonly<Record<string, string>> = {},
  journal: Journal = [],
) => {
  const caused: string[] = [];
  const everyone = firstReplicas(replicas);
  const env = {
    self,
    replicas,
    everyone,
    others: withoutReplica(everyone, self),
    nearest: [self, ...membersOf(withoutReplica(everyone, self))],
    initialLeader: 0,
    now: 0,
    random: createRandom(1, "slow disk"),
  };
  const outbox = (way: string): Effects<Message, JournalRecord, Timer>["ahead"] => ({
    send: (to, { type }) => void caused.push(`${way} ${type} ${to}`),
    broadcast: (to, { type }) => membersOf(to).forEach((replica) => caused.push(`${way} ${type} ${replica}`)),
  });
  const effects: Output = {
    ...outbox("send"),
    ahead: outbox("ahead"),
    read: () => void caused.push("read"),
    persist: ({ type }) => void caused.push(`persist ${type}`),
    execute: ({ id }) => void (id !== noop.id && caused.push(`execute ${commandName(id)}`)),
    setTimer: nothing,
    clearTimer: nothing,
    forward: nothing,
    commit: nothing,
    reject: nothing,
    note: nothing,
    snapshot: () => new Uint8Array(0),
    install: nothing,
  };
  const replica = epaxos.create(env, effects, parseOptions("epaxos", epaxos.options, new Map(Object.entries(options))));
  replica.restore(journal);
  replica.start();
  caused.length = 0;
  return { replica, env, takeCaused: () => caused.splice(0) };
};
