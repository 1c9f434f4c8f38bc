/** A prototype of a log with a fast path around its leader, for runs without faults. README.md explains it. */
import {
  bool,
  command,
  conflicts,
  defineProtocol,
  majorityOf,
  originOf,
  uint,
  union,
  type Command,
  type Effects,
  type Env,
  type Infer,
  type Replica,
  type ReplicaId,
} from "paxbench";

const messages = union({
  /** The replica that received the command sends it to all. */
  propose: { command },
  /** `free` means that the sender has no conflicting command of another origin in progress. */
  answer: { id: uint, free: bool },
  /** The leader's order. */
  accept: { slot: uint, command },
  accepted: { slot: uint },
  /** The slots below `upTo` are decided. */
  decide: { upTo: uint },
});
type Message = Infer<typeof messages>;
type MessageOf<T extends Message["type"]> = Extract<Message, { type: T }>;

/** The prototype writes no journal. */
const records = union({ nothing: { of: uint } });
type JournalRecord = Infer<typeof records>;

/** A command of this replica's clients that is not executed yet. */
interface Open {
  readonly command: Command;
  free: number;
  freeAtLeader: boolean;
}

class FastPathLog implements Replica<Message, JournalRecord, never> {
  readonly #env: Env;
  readonly #effects: Effects<Message, JournalRecord, never>;
  readonly #leader: ReplicaId;
  readonly #fastQuorum: number;
  readonly #log: Command[] = [];
  /** The number of slots that are executed here. */
  #executed = 0;
  /** The leader counts the slots that it has ordered, and how many of them each replica has accepted. */
  #ordered = 0;
  readonly #accepted: number[];
  /** The known commands that the log has not executed yet. A new command may conflict with them. */
  readonly #underWay = new Map<number, Command>();
  readonly #open = new Map<number, Open>();
  /** The commands that were executed before their slot. */
  readonly #early = new Set<number>();

  constructor(env: Env, effects: Effects<Message, JournalRecord, never>) {
    this.#env = env;
    this.#effects = effects;
    this.#leader = env.initialLeader;
    this.#fastQuorum = Math.ceil((3 * env.replicas) / 4);
    this.#accepted = Array.from({ length: env.replicas }, () => 0);
  }

  restore(): void {}

  start(): void {
    if (this.#env.self === this.#leader) this.#effects.note("leader", 1);
  }

  onTimer(): void {}

  onRequest(asked: Command): void {
    this.#open.set(asked.id, { command: asked, free: 0, freeAtLeader: false });
    this.#effects.broadcast(this.#env.everyone, { type: "propose", command: asked });
  }

  onMessage(from: ReplicaId, message: Message): void {
    switch (message.type) {
      case "propose":
        return this.#onPropose(from, message);
      case "answer":
        return this.#onAnswer(from, message);
      case "accept":
        return this.#onAccept(message);
      case "accepted":
        return this.#onAccepted(from, message);
      case "decide":
        return this.#execute(message.upTo);
    }
  }

  #onPropose(from: ReplicaId, { command: proposed }: MessageOf<"propose">): void {
    const leads = this.#env.self === this.#leader;
    const free = ![...this.#underWay.values()].some(
      (other) => originOf(other.id) !== from && conflicts(other, proposed),
    );
    // A follower that found a conflict need not remember the command. The leader orders it in either case.
    if (free || leads) this.#underWay.set(proposed.id, proposed);
    if (leads)
      this.#effects.broadcast(this.#env.everyone, { type: "accept", slot: this.#ordered++, command: proposed });
    this.#effects.send(from, { type: "answer", id: proposed.id, free });
  }

  /**
   * If the leader found no conflict, every conflicting command that it ordered earlier is decided. That decision came
   * over the same link before this reply, so those commands are already executed here. Earlier conflicting commands of
   * this replica must be executed, too.
   */
  #onAnswer(from: ReplicaId, { id, free }: MessageOf<"answer">): void {
    const open = this.#open.get(id);
    if (open === undefined || !free) return;
    open.free++;
    if (from === this.#leader) open.freeAtLeader = true;
    if (open.free < this.#fastQuorum || !open.freeAtLeader) return;
    if ([...this.#open.values()].some((other) => other.command.id < id && conflicts(other.command, open.command)))
      return;
    this.#open.delete(id);
    this.#early.add(id);
    this.#effects.note("fast");
    this.#effects.execute(open.command);
  }

  #onAccept({ slot, command: ordered }: MessageOf<"accept">): void {
    this.#log[slot] = ordered;
    this.#effects.send(this.#leader, { type: "accepted", slot });
  }

  /** Links keep order, so a replica that has accepted a slot has accepted all earlier ones. */
  #onAccepted(from: ReplicaId, { slot }: MessageOf<"accepted">): void {
    this.#accepted[from] = slot + 1;
    const upTo = this.#accepted.toSorted((a, b) => b - a)[majorityOf(this.#env.replicas) - 1]!;
    if (upTo <= this.#executed) return;
    this.#effects.broadcast(this.#env.others, { type: "decide", upTo });
    this.#execute(upTo);
  }

  #execute(upTo: number): void {
    for (; this.#executed < upTo; this.#executed++) {
      const next = this.#log[this.#executed]!;
      this.#underWay.delete(next.id);
      if (this.#early.delete(next.id)) continue;
      if (this.#open.delete(next.id)) this.#effects.note("slow");
      this.#effects.execute(next);
    }
  }

  status(): { readonly executed: number } {
    return { executed: this.#executed };
  }
}

export default defineProtocol({
  name: "fast-path-log",
  title: "Fast-path log",
  summary: "a prototype without a journal or fault tolerance, in which commuting commands bypass the leader's log",
  papers: ["Park, Ousterhout: Exploiting Commutativity For Practical Fast Replication, NSDI 2019"],
  messages,
  records,
  timers: [],
  commutative: true,
  needsAll: () => true,
  options: {},
  create: (env, effects) => new FastPathLog(env, effects),
});
