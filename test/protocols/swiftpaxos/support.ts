/** Scripted clusters of SwiftPaxos replicas, and a client that counts their votes. */
import { commandName, second, type Command, type ReplicaId } from "paxbench";
import swiftpaxos from "../../../protocols/swiftpaxos/index.ts";
import { learn } from "../../../protocols/swiftpaxos/client.ts";
import { Reader } from "../../../src/sdk/core/bytes.ts";
import { done } from "../../../src/sdk/core/operation.ts";
import { outside, Stage, type Held } from "../stage.ts";

export const key = 7;

/** Replica 0 leads, and its fixed fast quorum is the first majority. */
export const newCluster = (replicas: number, options: Readonly<Record<string, string>> = {}) =>
  new Stage(swiftpaxos, replicas, options);
export type Cluster = ReturnType<typeof newCluster>;

const requestOf = ({ payload: { bytes, start, end } }: Command): number =>
  new Reader(bytes.subarray(start, end)).uint();

/** Returns the requests that a replica has executed, in order. */
export const executedBy = (cluster: Cluster, replica: ReplicaId): number[] =>
  cluster.incarnations[replica]!.executed.map(requestOf);

/** Returns the path on which a client learns its result from the votes so far, and the requests that the result has seen. */
export const learned = ({ incarnations }: Cluster, request: number): [path: string, seen: number[]] | null => {
  const replies = incarnations.flatMap(({ votes }, from) =>
    votes
      .filter(({ command }) => requestOf(command) === request)
      .map(({ vote, seen }) => ({ from, vote, seen, result: seen && done })),
  );
  const outcome = learn(replies, incarnations.length);
  if (outcome === null) return null;
  const commands = incarnations.flatMap(({ journal, executed }) => [
    ...executed,
    ...journal.flatMap((record) => ("entries" in record ? record.entries.map(({ command }) => command) : [])),
  ]);
  const named = (name: string): number => requestOf(commands.find(({ id }) => commandName(id) === name)!);
  return [outcome.path!, replies.find((reply) => reply === outcome.reply)!.seen!.map(named)];
};

/** The first of these replicas begins a ballot. All messages in flight are lost, and so are those with other replicas. */
export const elect = (cluster: Cluster, quorum: readonly ReplicaId[], ...lost: readonly Held[]): void => {
  cluster.drop();
  cluster.pass(3 * second);
  cluster.fire(quorum[0]!, "election");
  cluster.settleLosing(outside(...quorum), ...lost);
};

/** Is like `elect`, but also lets the new leader commit its log. Returns the requests that it has executed. */
export const recoverWith = (cluster: Cluster, ...quorum: readonly ReplicaId[]): number[] => {
  elect(cluster, quorum);
  cluster.run(25, outside(...quorum));
  return executedBy(cluster, quorum[0]!);
};
