/**
 * Compares the execution algorithm (§4.3.2) with its definition on random graphs, and runs it on graphs too deep for
 * the call stack. One replica receives instances of other leaders, pre-accepted or committed, in some order.
 */
import {
  ballotOf,
  conflicts,
  createRandom,
  everyKey,
  noop,
  noReplicas,
  type Command,
  type Random,
  type ReplicaId,
} from "paxbench";
import { describe, expect, test } from "vitest";
import { Execution } from "../../../src/sdk/kit/instances/execution.ts";
import { sameDeps } from "../../../src/sdk/kit/instances/instance.ts";
import { Interference } from "../../../src/sdk/kit/instances/interference.ts";
import { LogCompaction } from "../../../src/sdk/kit/instances/log-compaction.ts";
import { InstanceLog } from "../../../src/sdk/kit/instances/log.ts";
import type { JournalRecord, Output, RecordOf } from "../../../src/sdk/kit/instances/messages.ts";
import { State } from "../../../src/sdk/kit/instances/state.ts";
import {
  commitAt,
  depsOf,
  inject,
  namesOf,
  newCluster,
  preAcceptAt,
  readOf,
  replicaWithSlowDisk,
  writeOf,
  type EPaxosCluster,
  type Known,
} from "./support.ts";
import { seedGroups } from "../../support/seeds.ts";
import { simulation } from "../../support/kinds.ts";
import { sampled } from "../../support/wide.ts";

interface Node {
  readonly leader: ReplicaId;
  readonly number: number;
  readonly command: Command;
  readonly seq: number;
  readonly deps: number[];
}

const nameOf = ({ leader, number }: Node): string => `${leader}.${number}`;
const interfere = (a: Node, b: Node): boolean => a !== b && conflicts(a.command, b.command);
const dependsOn = (a: Node, b: Node): boolean => b.number <= a.deps[b.leader]! && interfere(a, b);

/** The order within a component. */
const before = (a: Node, b: Node): boolean => (a.seq - b.seq || a.leader - b.leader || a.number - b.number) < 0;

// --- The reference model, which looks at the whole graph and keeps no state between steps. ---

type Rule = "prune" | "hold";
const rules: Rule[] = ["prune", "hold"];

type Edges = (node: Node) => Node[];

/** All nodes to which a path leads from `start`, itself included. */
const reachable = (start: Node, edgesOf: Edges): Set<Node> => {
  const reached = new Set([start]);
  for (const node of reached) for (const other of edgesOf(node)) reached.add(other);
  return reached;
};

const precedes = (a: Node, b: Node): boolean => a.leader === b.leader && a.number < b.number && interfere(a, b);
const isScan = ({ command }: Node): boolean => command.keys.includes(everyKey);

/** These are rules 1 to 3 of "Execution" in src/sdk/kit/instances/README.md. */
const prunedEdges = (node: Node, open: readonly Node[]): Node[] => {
  const isOldest = (other: Node): boolean =>
    (isScan(node) || isScan(other)
      ? [everyKey]
      : other.command.keys.filter((key) => node.command.keys.includes(key))
    ).some(
      (key) =>
        !open.some((write) => precedes(write, other) && !write.command.readOnly && write.command.keys.includes(key)),
    );
  const own = open.filter((other) => precedes(other, node));
  if (own.length > 0) return own.filter(isOldest);
  return open
    .filter((other) => other.leader !== node.leader && dependsOn(node, other) && isOldest(other))
    .filter((other) => !(dependsOn(other, node) && before(node, other)));
};

/** Returns all that can be executed, in one valid order. */
const executable = (rule: Rule, known: ReadonlyMap<string, Node>, committed: ReadonlySet<string>): Node[] => {
  let open = [...known.values()].sort((a, b) => (before(a, b) ? -1 : 1));
  const isReady = (node: Node): boolean =>
    committed.has(nameOf(node)) &&
    node.deps.every((last, leader) => {
      const length = rule === "prune" && leader === node.leader ? Math.max(last, node.number) : last;
      return Array.from({ length }, (_, i) => known.get(`${leader}.${i + 1}`)).every(
        (other) => other !== undefined && (committed.has(nameOf(other)) || !interfere(node, other)),
      );
    });
  const ready = new Set(open.filter(isReady));
  for (const order: Node[] = []; ; open = open.filter((node) => !order.includes(node))) {
    const edges = new Map(
      open
        .filter((node) => ready.has(node))
        .map((node) => [
          node,
          rule === "prune" ? prunedEdges(node, open) : open.filter((other) => dependsOn(node, other)),
        ]),
    );
    const from = (node: Node) => reachable(node, (each) => edges.get(each) ?? []);
    const root = open.find(
      (node) => from(node).isSubsetOf(ready) && [...from(node)].every((other) => from(other).has(node)),
    );
    if (root === undefined) return order;
    const component = open.filter((node) => from(root).has(node));
    if (rule === "hold") order.push(...component);
    else order.push(component.find((node) => !open.some((other) => precedes(other, node)))!);
  }
};

// --- Random histories. ---

/** Instances as a commit protocol may leave them: of two that interfere, at least one depends on the other. */
const randomNodes = (random: Random, leaders: number): Node[] => {
  const nodes: Node[] = [];
  for (let leader = 0; leader < leaders; leader++) {
    const length = 1 + random.below(8);
    for (let number = 1; number <= length; number++) {
      const id = nodes.length + 1;
      const keys = random.below(5) === 0 ? [everyKey] : [0, 1, 2].filter(() => random.below(2) === 0);
      const command = random.below(8) === 0 ? noop : random.below(3) === 0 ? readOf(id, ...keys) : writeOf(id, ...keys);
      nodes.push({
        leader,
        number,
        command,
        seq: 1 + random.below(4),
        deps: Array.from({ length: leaders + 1 }, () => 0),
      });
    }
  }
  const rarity = [6, 40, 1000][random.below(3)]!;
  const depend = (from: Node, on: Node): void =>
    void (from.deps[on.leader] = Math.max(from.deps[on.leader]!, on.number));
  // Instances are proposed at about these times. Only close ones can miss each other, which makes long cycles frequent.
  const timeOf = ({ number }: Node): number => number + 3 * random.unit();
  for (const a of nodes) {
    for (const b of nodes) {
      if (!interfere(a, b)) continue;
      // After a recovery, even an instance of the same leader may depend on a later one instead of the reverse.
      if (random.below(rarity) === 0) depend(a, b);
      if (dependsOn(a, b) || dependsOn(b, a)) continue;
      if (timeOf(a) > timeOf(b)) depend(a, b);
      else depend(b, a);
    }
  }
  return nodes;
};

interface Event {
  readonly type: "preAccept" | "commit";
  readonly node: Node;
}

/** Any order in which an instance is not pre-accepted after it is committed. Some are never pre-accepted here. */
const randomEvents = (random: Random, nodes: readonly Node[]): Event[] => {
  const at = new Map<Event, number>();
  for (const node of nodes) {
    const commit = random.unit();
    at.set({ type: "commit", node }, commit);
    if (random.below(2) === 0) at.set({ type: "preAccept", node: preAcceptedAs(random, node) }, commit * random.unit());
  }
  return [...at].toSorted(([, a], [, b]) => a - b).map(([event]) => event);
};

/** The same instance with attributes that are not final, and with the command that a no-op came to replace. */
const preAcceptedAs = (random: Random, node: Node): Node => ({
  ...node,
  command:
    node.command === noop
      ? writeOf(1000 + node.leader * 100 + node.number, random.below(4) === 0 ? everyKey : random.below(3))
      : node.command,
  seq: random.below(node.seq),
  deps: node.deps.map((number) => random.below(number + 1)),
});

/** The replica under test, which leads none of the instances. */
const observerOf = (cluster: EPaxosCluster): ReplicaId => cluster.incarnations.length - 1;

const tellObserver = (cluster: EPaxosCluster, { type, node }: Event): void => {
  inject(cluster, node.leader, observerOf(cluster), {
    type,
    ballot: ballotOf(0, node.leader),
    quorum: noReplicas,
    ...node,
  });
  cluster.drop();
};

const describeEvent = ({ type, node }: Event): string =>
  `${type} ${nameOf(node)} ${node.command.readOnly ? "read" : "write"} [${node.command.keys.join()}] seq ${node.seq} deps ${node.deps.join()}`;

/** Returns what goes wrong with the graph of this seed and how, or null. */
const failureOf = (rule: Rule, seed: number): string | null => {
  const random = createRandom(seed, "graph");
  const leaders = 2 + random.below(4);
  const nodes = randomNodes(random, leaders);
  const byCommand = new Map(nodes.map((node) => [node.command.id, node]));
  for (let order = 1; order <= 3; order++) {
    const events = randomEvents(random, nodes);
    const cluster = newCluster(leaders + 1, { execution: rule });
    const { executed } = cluster.incarnations[leaders]!;
    const known = new Map<string, Node>();
    const committed = new Set<string>();
    const told: string[] = [];
    const failure = (what: string): string =>
      `seed ${seed}, order ${order}, ${leaders} leaders: ${what} after\n${told.join("\n")}`;
    for (const event of events) {
      known.set(nameOf(event.node), event.node);
      if (event.type === "commit") committed.add(nameOf(event.node));
      told.push(describeEvent(event));
      tellObserver(cluster, event);
      const actual = executed
        .map(({ id }) => nameOf(byCommand.get(id)!))
        .toSorted()
        .join(" ");
      const expected = executable(rule, known, committed)
        .filter(({ command }) => command !== noop)
        .map(nameOf)
        .toSorted()
        .join(" ");
      if (actual !== expected) return failure(`executed ${actual}, not ${expected}`);
    }
    const expected = executable(rule, known, committed);
    if (expected.length < nodes.length) return failure("the model is stuck");
    const live = [...executed];
    // A restarted replica finds all commits at once, and in the order of their numbers.
    cluster.crash(leaders);
    cluster.restart(leaders);
    const restored = cluster.incarnations[leaders]!.executed;
    if (restored.length !== live.length) return failure(`${restored.length} commands were restored`);
    for (const executed of [live, restored])
      for (const [i, command] of executed.entries()) {
        for (const later of executed.slice(i + 1)) {
          const [a, b] = [byCommand.get(command.id)!, byCommand.get(later.id)!];
          if (interfere(a, b) && expected.indexOf(a) > expected.indexOf(b))
            return failure(`${nameOf(a)} executed before ${nameOf(b)}`);
        }
      }
  }
  return null;
};

// --- Trimming, restarts and snapshots. ---

/** Restores the parts of a replica that store and execute instances. Its state lists the executed nodes by index. */
const storeOf = (rule: Rule, nodes: readonly Node[], journal: JournalRecord[] = []) => {
  const replicas = nodes[0]!.deps.length;
  const { env } = replicaWithSlowDisk(replicas - 1, replicas);
  const applied: number[] = [];
  const used: Partial<Output> = {
    persist: (record) => void journal.push(record),
    execute: (command) => void (command !== noop && applied.push(nodes.findIndex((node) => node.command === command))),
    snapshot: () => Uint8Array.from(applied),
    install: (snapshot) => void applied.splice(0, Infinity, ...snapshot),
    commit: () => {},
    broadcast: () => {},
  };
  const effects = used as Output;
  const log = new InstanceLog(env.replicas);
  const interference = new Interference(log);
  const execution = new Execution(log, interference, (instance) => state.execute(instance), rule === "prune");
  const compaction = new LogCompaction(env, effects, log, { trim: 1000, keep: 1000 }, () => 0);
  const state: State = new State(env.self, effects, log, interference, execution, compaction);
  state.restore(journal);
  const tell = (type: Event["type"] | "acceptNoop", node: Node): void => {
    if (log.isCommitted(node.leader, node.number)) return;
    const vote = { ...node, ballot: ballotOf(0, node.leader) };
    if (type === "preAccept") return void state.preAccept(vote, noReplicas);
    if (type === "acceptNoop") return state.accept({ ...vote, command: noop, seq: 0, deps: depsOf(env.replicas) });
    state.persistCommit(vote);
    state.commit(vote);
  };
  return { log, state, execution, journal, applied, tell };
};
type Store = ReturnType<typeof storeOf>;

const sendSnapshot = (from: Store, to: Store): void => {
  const [snapshot, ...commits] = from.state.executed();
  to.execution.hold();
  for (const commit of commits) to.tell("commit", commit as Node);
  to.state.install(snapshot as RecordOf<"snapshot">);
  to.execution.resume();
};

/** Two replicas learn a graph in different orders, and are interrupted at random. Returns what goes wrong, or null. */
const interruptedFailureOf = (rule: Rule, seed: number): string | null => {
  const random = createRandom(seed, "interrupted graph");
  const nodes = randomNodes(random, 2 + random.below(4));
  const expected = executable(rule, new Map(nodes.map((node) => [nameOf(node), node])), new Set(nodes.map(nameOf)));
  const stores = [storeOf(rule, nodes), storeOf(rule, nodes)];
  // Low numbers tend to arrive first, because otherwise little is executed before the last commit.
  const events = stores
    .flatMap((_, replica) => randomEvents(random, nodes).map((event) => ({ ...event, replica })))
    .map((event) => ({ ...event, at: event.node.number + 3 * random.unit() + event.replica }))
    .toSorted((a, b) => a.at - b.at);
  for (const { type, node, replica } of events) {
    const [store, peer] = [stores[replica]!, stores[1 - replica]!];
    if (random.below(8) === 0) store.tell("acceptNoop", nodes[random.below(nodes.length)]!);
    const { length } = store.applied;
    store.tell(type, node);
    if (store.applied.length > length) {
      const leader = random.below(node.deps.length - 1);
      store.log.trim(leader, store.log.executed[leader]!);
      if (random.below(2) === 0 && peer.applied.every((index) => store.applied.includes(index)))
        sendSnapshot(store, peer);
      if (random.below(2) === 0) stores[replica] = storeOf(rule, nodes, [...store.state.compacted()]);
    } else if (random.below(16) === 0) stores[replica] = storeOf(rule, nodes, store.journal);
    for (const { applied, log } of stores) {
      const done = new Set<Node>();
      for (const next of applied.map((index) => nodes[index]!)) {
        const first = expected.find((other) => other === next || (!done.has(other) && interfere(next, other)))!;
        if (first !== next) return `${nameOf(next)} is executed before ${nameOf(first)}`;
        // TryPreAccept relies on this.
        const open = nodes.find((other) => !log.isCommitted(other.leader, other.number) && dependsOn(next, other));
        if (open !== undefined) return `${nameOf(next)} is executed, but ${nameOf(open)} is not committed`;
        done.add(next);
      }
    }
  }
  const { length } = nodes.filter(({ command }) => command !== noop);
  return stores.every(({ applied }) => applied.length === length) ? null : "not every command is executed once";
};

describe.each(rules)(
  "%s: random graphs with reads, commands on several keys and on all, no-ops, any order of arrival",
  (rule) => {
    sampled(test, seedGroups(100, 300))("are executed as the definition says, with $name", simulation, ({ seeds }) => {
      for (const seed of seeds) expect(failureOf(rule, seed)).toBeNull();
    });

    sampled(test, seedGroups(300, 1000))(
      "keep their order through proposed no-ops, trimming, restarts and snapshots, with $name",
      simulation,
      ({ seeds }) => {
        for (const seed of seeds) expect(interruptedFailureOf(rule, seed), `seed ${seed}`).toBeNull();
      },
    );
  },
);

/** Sends these commits to replica 4 in this order, and returns the commands that it executes. */
const executedOf = (...commits: readonly Known[]): string[] => {
  const cluster = newCluster(5);
  for (const commit of commits) commitAt(cluster, [4], commit);
  return cluster.executed(4);
};

describe("strongly connected components", () => {
  const key = 7;
  const [a, b, c] = [1, 2, 3].map((id) => writeOf(id, key)) as [Command, Command, Command];

  test.each([
    { what: "by seq", seqs: [3, 1, 2], order: [b, c, a] },
    { what: "equal seqs by command leader", seqs: [1, 1, 1], order: [a, b, c] },
    { what: "by seq before command leader", seqs: [2, 2, 1], order: [c, a, b] },
  ])("commands that depend on each other are executed $what, whichever is committed last", ({ seqs, order }) => {
    const deps = { 0: 1, 1: 1, 2: 1 };
    const commits = [a, b, c].map((command, leader): Known => ({
      leader,
      number: 1,
      command,
      seq: seqs[leader]!,
      deps,
    }));
    for (const last of [0, 1, 2]) {
      const sequence = [...commits.filter(({ leader }) => leader !== last), commits[last]!];
      expect(executedOf(...sequence)).toEqual(namesOf(...order));
    }
  });

  test("what another one depends on comes first, whatever the seqs", () => {
    const first: Known = { leader: 1, number: 1, command: a, seq: 9 };
    const second: Known = { leader: 0, number: 1, command: b, seq: 1, deps: { 1: 1 } };
    expect(executedOf(first, second)).toEqual(namesOf(a, b));
    expect(executedOf(second)).toEqual([]);
    expect(executedOf(second, first)).toEqual(namesOf(a, b));
  });

  test("§4.5 a dependency stands for all interfering instances up to it, also where interference is not transitive", () => {
    // Two reads do not interfere: the second says nothing of the first.
    const reads = [1, 2].map((number): Known => ({ leader: 0, number, command: readOf(number, key) }));
    const write: Known = { leader: 1, number: 1, command: a, seq: 2, deps: { 0: 2 } };
    expect(executedOf(reads[1]!, write)).not.toContain(namesOf(a)[0]);
    expect(executedOf(reads[1]!, write, reads[0]!)).toEqual(namesOf(reads[1]!.command, reads[0]!.command, a));
  });

  test("two instances of one leader that depend on each other do not hide what comes before both", () => {
    const first: Known = { leader: 0, number: 1, command: a };
    const pair: Known[] = [
      { leader: 0, number: 2, command: b, seq: 2, deps: { 0: 3 } },
      { leader: 0, number: 3, command: c, seq: 3, deps: { 0: 2 } },
    ];
    const cluster = newCluster(5);
    preAcceptAt(cluster, [4], first);
    for (const commit of pair) commitAt(cluster, [4], commit);
    expect(cluster.executed(4)).toEqual([]);
    commitAt(cluster, [4], first);
    expect(cluster.executed(4)).toEqual(namesOf(a, b, c));
  });

  test.each([1, 2, 3, 4, 5])(
    "a command waits for the commit of dependency %i, although it has no edge to it",
    (late) => {
      const cluster = newCluster(5);
      preAcceptAt(cluster, [4], { leader: 0, number: 1, command: writeOf(9, key + 1) });
      for (let i = 1; i <= 5; i++) {
        const known = { leader: 0, number: i + 1, command: writeOf(10 + i, key), seq: 2, deps: { 0: i, 1: 1 } };
        (i === late ? preAcceptAt : commitAt)(cluster, [4], known);
      }
      commitAt(cluster, [4], { leader: 1, number: 1, command: a, deps: { 0: 6 } });
      expect(cluster.executed(4)).toEqual([]);
    },
  );

  test("a command waits for an instance that is not known, for it may interfere; not for one that turns out not to", () => {
    const cluster = newCluster(5);
    commitAt(cluster, [4], { leader: 0, number: 2, command: a, deps: { 0: 1 } });
    commitAt(cluster, [4], { leader: 1, number: 1, command: b, seq: 2, deps: { 0: 2 } });
    expect(cluster.executed(4)).toEqual([]);
    expect(cluster.incarnations[4]!.replica.status()["waitsFor"]).toBe("0.1,0.2");
    preAcceptAt(cluster, [4], { leader: 0, number: 1, command: writeOf(9, key + 1) });
    expect(cluster.executed(4)).toEqual(namesOf(a, b));
  });
});

const shuffled = (nodes: readonly Node[]): Node[] => {
  const random = createRandom(1, "shuffle");
  return nodes
    .map((node) => ({ node, at: random.unit() }))
    .toSorted((a, b) => a.at - b.at)
    .map(({ node }) => node);
};

describe.each(rules)("%s, thousands of instances: no deep recursion, and work in proportion", (rule) => {
  const key = 7;
  const count = 10_000;

  /** Counts the replica's reads of the entries of deps. A search reads them for each instance that it visits. */
  let reads = 0;
  const counted = (deps: readonly number[]): number[] =>
    new Proxy([...deps], {
      get(target, property) {
        reads++;
        return Reflect.get(target, property) as unknown;
      },
    });

  /**
   * With `all` the first depends on the last. With `next` each depends on some later ones, as under constant load.
   */
  type Cycles = "none" | "all" | "next";

  /** Leaders that take turns: every instance depends on all before it, and on others if that makes cycles. */
  const chain = (leaders: number, cycles: Cycles): Node[] =>
    Array.from({ length: count }, (_, i) => {
      const last =
        cycles === "all" && i === 0 ? count - 1 : cycles === "next" ? Math.min(i + leaders - 1, count - 1) : i - 1;
      // Each depends on the latest instance of every leader up to `last`, and on the previous one of its own leader.
      const deps = depsOf(leaders + 1).map((_, q) => (q === leaders ? 0 : Math.floor((last - q + leaders) / leaders)));
      const leader = i % leaders;
      const number = Math.floor(i / leaders) + 1;
      if (cycles === "next") deps[leader] = number - 1;
      return { leader, number, command: writeOf(i, key), seq: i + 1, deps: counted(deps) };
    });

  const orders: Readonly<Record<string, (nodes: Node[]) => Node[]>> = {
    "in order": (nodes) => nodes,
    "in reverse order": (nodes) => nodes.toReversed(),
    "in random order": shuffled,
    "the first one last": ([first, ...rest]) => [...rest, first!],
  };
  const cases = [1, 3].flatMap((leaders) =>
    (["none", "all", "next"] as const).flatMap((cycles) =>
      Object.keys(orders).flatMap((order) => [false, true].map((known) => ({ leaders, cycles, order, known }))),
    ),
  );

  sampled(test, cases, (_, index) => index % 5 === 0)(
    "$leaders leaders, cycles: $cycles, committed $order, pre-accepted before: $known",
    simulation,
    ({ leaders, cycles, order, known }) => {
      reads = 0;
      const instances = chain(leaders, cycles);
      const cluster = newCluster(leaders + 1, { execution: rule });
      if (known) for (const instance of instances) tellObserver(cluster, { type: "preAccept", node: instance });
      for (const instance of orders[order]!(instances)) tellObserver(cluster, { type: "commit", node: instance });
      const executed = cluster.incarnations[leaders]!.executed.map(({ id }) => id);
      // The lists are compared as a whole, because a diff of 10,000 lines would be useless.
      expect(
        sameDeps(
          executed,
          instances.map(({ command }) => command.id),
        ),
        "executed by seq",
      ).toBe(true);
      expect(executed.length).toBe(count);
      expect(reads / count).toBeLessThan(200);
    },
  );

  test("a backlog of writes of every key is not listed again for each of them", () => {
    const length = 300;
    const nodes = Array.from({ length }, (_, i) => ({
      leader: 0,
      number: i + 1,
      command: { ...writeOf(i), keys: counted([everyKey]) },
      seq: i + 1,
      deps: [i, 0, 0],
    }));
    const { tell, applied } = storeOf(rule, nodes);
    reads = 0;
    tell("preAccept", nodes[0]!);
    for (const node of [...nodes.slice(1), nodes[0]!]) tell("commit", node);
    expect(applied).toEqual([...nodes.keys()]);
    expect(reads / length).toBeLessThan(50);
  });

  // With `hold`, each no-op still wakes the whole backlog.
  test.each(["commands", "commands of a third leader", ...(rule === "prune" ? ["no-ops"] : [])])(
    "a backlog is not searched again for each of the %s that it waits for",
    simulation,
    (what) => {
      const length = 1500;
      const row = (leader: ReplicaId, depsAt: (i: number) => number[]): Node[] =>
        Array.from({ length }, (_, i) => ({
          leader,
          number: i + 1,
          command: leader === 0 && what === "no-ops" ? noop : { ...writeOf(leader * length + i), keys: counted([key]) },
          seq: i + 1,
          deps: counted(depsAt(i)),
        }));
      const isIndirect = what === "commands of a third leader";
      // In the indirect case the backlog is ready, and each commit of leader 0 lets one instance of leader 1 execute.
      const failed = row(0, (i) => (isIndirect ? [i, i + 1, length, 0] : [i, 0, 0, 0]));
      const backlog = isIndirect
        ? [...row(1, (i) => [i + 1, i, 0, 0]).map((node) => ({ ...node, seq: 0 })), ...row(2, (i) => [0, length, i, 0])]
        : row(1, (i) => [length, i, 0, 0]);
      const { tell, log } = storeOf(rule, [...failed, ...backlog]);
      reads = 0;
      for (const node of failed) tell(what === "no-ops" ? "acceptNoop" : "preAccept", node);
      for (const node of [failed.at(-1)!, ...backlog, ...failed]) tell("commit", node);
      expect(log.executed).toEqual(log.known);
      expect(reads / (failed.length + backlog.length)).toBeLessThan(200);
    },
  );
});
