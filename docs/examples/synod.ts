import {
  ballot,
  command,
  defineProtocol,
  hasReplica,
  list,
  majorityOf,
  millisecond,
  milliseconds,
  nextBallot,
  noBallot,
  noReplicas,
  nullable,
  sizeOf,
  struct,
  uint,
  union,
  withReplica,
  type Ballot,
  type Command,
  type Effects,
  type Env,
  type Infer,
  type Replica,
  type ReplicaId,
} from "paxbench";

const slot = uint;
const vote = struct({ ballot, command });
const messages = union({
  prepare: { slot, ballot }, // proposer → all
  promise: { slot, ballot, accepted: nullable(vote) }, // → proposer
  accept: { slot, ballot, command }, // proposer → all
  accepted: { slot, ballot, command }, // → proposer
  decided: { slot, commands: list(command) }, // from this slot on
});
const records = union({ promised: { slot, ballot }, accepted: { slot, ballot, command }, decided: { slot, command } });

type Vote = Infer<typeof vote>;
type Entry = Infer<typeof records>;
type Message = Infer<typeof messages>;
type MessageOf<T extends Message["type"]> = Extract<Message, { type: T }>;

export default defineProtocol({
  name: "synod",
  title: "Synod",
  summary: "Paxos for each slot, without a leader",
  papers: ["L. Lamport: Paxos Made Simple, ACM SIGACT News 32(4), 2001"],
  messages,
  records,
  timers: ["again"],
  options: { timeout: milliseconds(500, 1, 60_000, "shortest silence before a replica proposes, ms") },
  create: (env, effects, { timeout }: { timeout: number }) => synod(env, effects, timeout * millisecond),
});

const synod = (
  env: Env,
  effects: Effects<Message, Entry, "again">,
  timeout: number,
): Replica<Message, Entry, "again"> => {
  const majority = majorityOf(env.replicas);
  const promised: Ballot[] = []; // by slot
  const accepted: Vote[] = [];
  const decided: Command[] = [];
  let next = 0; // the first undecided slot
  const queue: Command[] = []; // to be proposed
  let current = noBallot; // our ballot in slot `next`
  let promises = noReplicas;
  let highest: Vote | null = null; // reported in the promises
  let votes = noReplicas;

  const wait = (): void => effects.setTimer("again", timeout * (1 + 2 * env.random.unit()));

  const propose = (): void => {
    current = nextBallot(promised[next] ?? noBallot, env.self);
    promises = votes = noReplicas;
    highest = null;
    promise(next, current);
    effects.broadcast(env.everyone, { type: "prepare", slot: next, ballot: current });
  };

  const promise = (slot: number, ballot: Ballot): void => {
    promised[slot] = ballot;
    effects.persist({ type: "promised", slot, ballot });
    if (slot === next) wait(); // another replica is proposing
  };

  const onPrepare = (from: ReplicaId, { slot, ballot }: MessageOf<"prepare">): void => {
    if (isLate(from, slot, ballot)) return;
    if (ballot !== promised[slot]) promise(slot, ballot);
    effects.send(from, { type: "promise", slot, ballot, accepted: accepted[slot] ?? null });
  };

  /** Replies with the decision if there is one, and ignores ballots older than the promised one. */
  const isLate = (from: ReplicaId, slot: number, ballot: Ballot): boolean => {
    if (slot < next)
      effects.send(from, { type: "decided", slot, commands: decided.slice(slot, Math.min(next, slot + 100)) });
    return slot < next || ballot < (promised[slot] ?? noBallot);
  };

  const onPromise = (from: ReplicaId, { slot, ballot, accepted }: MessageOf<"promise">): void => {
    if (slot !== next || ballot !== current || hasReplica(promises, from)) return;
    promises = withReplica(promises, from);
    if (accepted !== null && accepted.ballot > (highest?.ballot ?? noBallot)) highest = accepted;
    if (sizeOf(promises) !== majority) return;
    const command = highest?.command ?? queue[0];
    if (command === undefined) current = noBallot; // nothing to do
    else effects.broadcast(env.everyone, { type: "accept", slot, ballot, command });
  };

  const onAccept = (from: ReplicaId, { slot, ballot, command }: MessageOf<"accept">): void => {
    if (isLate(from, slot, ballot)) return;
    promised[slot] = ballot;
    accepted[slot] = { ballot, command };
    effects.persist({ type: "accepted", slot, ballot, command });
    effects.send(from, { type: "accepted", slot, ballot, command });
  };

  const onAccepted = (from: ReplicaId, { slot, ballot, command }: MessageOf<"accepted">): void => {
    if (slot !== next || ballot !== current) return;
    votes = withReplica(votes, from);
    if (sizeOf(votes) < majority) return;
    effects.broadcast(env.others, { type: "decided", slot, commands: [command] });
    learn(slot, command);
  };

  const learn = (slot: number, command: Command): void => {
    if (decided[slot] !== undefined) return;
    decided[slot] = command;
    effects.persist({ type: "decided", slot, command });
    execute();
    if (current === noBallot && queue.length > 0) propose();
  };

  const execute = (): void => {
    for (let command; (command = decided[next]) !== undefined; next++) {
      effects.commit(next, command);
      effects.execute(command);
      if (command.id === queue[0]?.id) queue.shift();
      current = noBallot;
    }
  };

  return {
    restore(journal) {
      for (const record of journal) {
        if (record.type === "decided") decided[record.slot] = record.command;
        else promised[record.slot] = record.ballot;
        if (record.type === "accepted") accepted[record.slot] = record;
      }
    },
    start() {
      execute();
      wait();
    },
    onRequest(command) {
      queue.push(command);
      if (current === noBallot) propose();
    },
    onMessage(from, message) {
      switch (message.type) {
        case "prepare":
          return onPrepare(from, message);
        case "promise":
          return onPromise(from, message);
        case "accept":
          return onAccept(from, message);
        case "accepted":
          return onAccepted(from, message);
        case "decided":
          message.commands.forEach((command, place) => learn(message.slot + place, command));
      }
    },
    onTimer: propose,
    status: () => ({ next, queue: queue.length }),
  };
};
