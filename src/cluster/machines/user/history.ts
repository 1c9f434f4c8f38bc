/**
 * Checks a history against the machine itself. A search over the machine's states would take exponential time, but each reply says how
 * often its keys had been written. That leaves one order of conflicting commands. It must agree with real time, and a fresh copy of
 * the machine must give the same results in it.
 */
import type { MachineChecker } from "../../../check/check-history.ts";
import { lineSpan, type HistoryOperation } from "../../../check/history.ts";
import { excerpt } from "../../../sdk/core/spelling.ts";
import { audit } from "./audit.ts";
import { canonical, commandText, footprintOf, replyIn, type Call, type Footprint, type Reply } from "./calls.ts";
import type { Machine } from "./index.ts";
import { Instance } from "./instance.ts";

export interface MachineVerdict {
  /** `mistake` is the machine's own, and makes the history meaningless. */
  readonly finding: { readonly kind: "mistake" | "order"; readonly detail: string } | null;
  /** This says why there is no verdict, or is null. */
  readonly undecided: string | null;
  /** This describes the commands that have thrown anything but a `CommandError`, or is null. */
  readonly exceptions: string | null;
}

interface Answered extends Footprint {
  readonly operation: HistoryOperation;
  readonly call: string;
  readonly reply: Reply;
}

const callOf = ({ value }: HistoryOperation): string => value as string;
const footprintIn = (machine: Machine, call: string): Footprint => footprintOf(machine, (JSON.parse(call) as Call)[2]);
const describe = (operation: HistoryOperation): string =>
  `line ${lineSpan(operation)}, process ${operation.client}: ${commandText(callOf(operation))}`;

/** Returns the machine's mistake that the history's commands show, or null. */
export const mistakeIn = (machine: Machine, operations: readonly HistoryOperation[], seed: number): string | null =>
  audit(machine, operations.map(callOf), seed);

/** A mistake of the machine itself is a violation of `invariants`. */
export const checkerOf =
  (machine: Machine, seed: number): MachineChecker =>
  (operations, inRealTime) => {
    const { finding, undecided, exceptions } = checkMachine(machine, operations, inRealTime, seed);
    if (finding === null) return { violations: [], provesNothing: undecided, exceptions };
    const check = finding.kind === "mistake" ? "invariants" : inRealTime ? "linearizable" : "reads";
    return { violations: [{ check, detail: finding.detail }] };
  };

/** Without `inRealTime`, only the commands of each client must keep their order, which is sequential consistency. */
export const checkMachine = (
  machine: Machine,
  operations: readonly HistoryOperation[],
  inRealTime: boolean,
  seed: number,
): MachineVerdict => {
  const none = { finding: null, undecided: null, exceptions: null };
  const mistake = mistakeIn(machine, operations, seed);
  if (mistake !== null) return { ...none, finding: { kind: "mistake", detail: mistake } };
  const refuted = (detail: string): MachineVerdict => ({ ...none, finding: { kind: "order", detail } });

  const answered: Answered[] = [];
  const mayBeWritten = new Set<string>();
  for (const operation of operations.toSorted((a, b) => a.called - b.called)) {
    const call = callOf(operation);
    const footprint = footprintIn(machine, call);
    const reply = replyIn(operation.result as string);
    if (operation.returned === Infinity) for (const key of footprint.writes) mayBeWritten.add(key);
    else if (reply?.[0].length === footprint.writes.length + footprint.reads.length)
      answered.push({ operation, call, reply, ...footprint });
    else
      return refuted(
        `${describe(operation)} returned ${excerpt(JSON.stringify(operation.result), 100)}, which no replica of the machine would`,
      );
  }
  const graph = new Precedence(answered);
  const conflict = graph.addVersions(mayBeWritten);
  if (conflict !== null) return refuted(conflict);
  if (inRealTime) graph.addRealTime();
  else graph.addClientOrder();
  const order = graph.order();
  if ("cycle" in order)
    return refuted(
      `each of these must come before the next, by time or by the versions of its keys, and the last before the first:\n${order.cycle.map((each) => `  ${describe(each.operation)}`).join("\n")}`,
    );

  const instance = new Instance(machine);
  // The keys whose values depend on a command without a reply.
  const unknown = new Set<string>();
  let skipped = 0;
  for (const each of order) {
    const { operation, call, reply, reads, writes } = each;
    if (graph.afterGap.has(each) || (unknown.size > 0 && [...reads, ...writes].some((key) => unknown.has(key)))) {
      for (const key of writes) unknown.add(key);
      skipped++;
      continue;
    }
    const [expected, found] = [instance.apply(call, writes.length === 0), canonical(reply[1])];
    if (expected !== found)
      return refuted(
        `${describe(operation)} returned ${excerpt(found, 200)}, but in the order that the replies show, machine ${machine.name} returns ${excerpt(expected, 200)}. If that happens with every protocol, the machine is at fault`,
      );
  }
  const thrown = answered.filter(({ reply }) => "unexpected" in reply[1]);
  const [first] = thrown;
  return {
    finding: null,
    undecided:
      answered.length === 0
        ? "no command got a reply"
        : skipped > 0
          ? `${skipped} commands came after one that got no reply`
          : null,
    exceptions: first
      ? `${thrown.length} of ${answered.length} commands threw, the first ${commandText(first.call)}: ${(first.reply[1] as { readonly error: string }).error}`
      : null,
  };
};

/** A graph of what must precede what. The first nodes are the commands, and further ones stand for moments in time. */
class Precedence {
  /** These commands have seen a write that got no reply. */
  readonly afterGap = new Set<Answered>();
  readonly #commands: readonly Answered[];
  readonly #next: number[][];

  constructor(commands: readonly Answered[]) {
    this.#commands = commands;
    this.#next = commands.map(() => []);
  }

  /** Orders the commands on each key. Returns a description if their versions are impossible. */
  addVersions(mayBeWritten: ReadonlySet<string>): string | null {
    const uses = this.#commands.flatMap(({ writes, reads, reply: [versions] }, node) =>
      [...writes, ...reads].map((key, place) => ({
        key,
        node,
        version: versions[place]!,
        isWrite: place < writes.length,
      })),
    );
    for (const [key, own] of Map.groupBy(uses, (use) => use.key)) {
      let last: { readonly node: number; readonly version: number } = { node: -1, version: 0 };
      let readers: number[] = [];
      for (const use of own.sort((a, b) => a.version - b.version || Number(b.isWrite) - Number(a.isWrite))) {
        const { node, version, isWrite } = use;
        const command = this.#commands[node]!;
        const missing = version - last.version - Number(isWrite);
        if (missing < 0 || (missing > 0 && !mayBeWritten.has(key))) {
          const problem =
            missing > 0
              ? "no command has made the one before"
              : last.node < 0
                ? "versions begin at 1"
                : `so has ${describe(this.#commands[last.node]!.operation)}`;
          return `key ${JSON.stringify(key)}: ${describe(command.operation)} has ${isWrite ? "made" : "seen"} version ${version}, but ${problem}`;
        }
        if (missing > 0) this.afterGap.add(command);
        if (last.node >= 0) this.#next[last.node]!.push(node);
        if (!isWrite) readers.push(node);
        else {
          for (const reader of readers) this.#next[reader]!.push(node);
          [last, readers] = [use, []];
        }
      }
    }
    return null;
  }

  /** A chain of the returns needs only a linear number of edges. The commands must be in the order of their calls. */
  addRealTime(): void {
    const count = this.#commands.length;
    const returns = this.#commands
      .map(({ operation }, node) => ({ node, at: operation.returned }))
      .sort((a, b) => a.at - b.at);
    for (const [place, { node }] of returns.entries()) {
      this.#next[node]!.push(count + place);
      this.#next.push(place + 1 < count ? [count + place + 1] : []);
    }
    let before = 0;
    for (const [node, { operation }] of this.#commands.entries()) {
      while (returns[before]!.at < operation.called) before++;
      if (before > 0) this.#next[count + before - 1]!.push(node);
    }
  }

  addClientOrder(): void {
    const latest = new Map<number, number>();
    for (const [node, { operation }] of this.#commands.entries()) {
      this.#next[latest.get(operation.client) ?? -1]?.push(node);
      latest.set(operation.client, node);
    }
  }

  order(): Answered[] | { readonly cycle: Answered[] } {
    const waiting = this.#next.map(() => 0);
    for (const nodes of this.#next) for (const node of nodes) waiting[node]!++;
    const done = [...waiting.keys()].filter((node) => waiting[node] === 0);
    for (const node of done) for (const next of this.#next[node]!) if (--waiting[next]! === 0) done.push(next);
    const commandsAt = (nodes: readonly number[]): Answered[] => nodes.flatMap((node) => this.#commands[node] ?? []);
    if (done.length === waiting.length) return commandsAt(done);
    // Each node that is left has a predecessor that is left, so walking backwards ends in a cycle.
    const previous = new Map<number, number>();
    for (const [node, nodes] of this.#next.entries())
      if (waiting[node]! > 0) for (const next of nodes) if (!previous.has(next)) previous.set(next, node);
    const path = new Set<number>();
    let node = waiting.findIndex((count) => count > 0);
    for (; !path.has(node); node = previous.get(node)!) path.add(node);
    return { cycle: commandsAt([...path].slice([...path].indexOf(node)).toReversed()).slice(0, 20) };
  }
}
