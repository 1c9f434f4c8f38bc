import { invariant } from "../../core/assert.ts";
import type { ReplicaId } from "../../core/ids.ts";
import { instanceKey, zeros, type Instance, type Waiting } from "./instance.ts";
import type { Interference } from "./interference.ts";
import type { InstanceLog } from "./log.ts";
import { bySeq, PrunedGraph, withPredecessors } from "./pruning.ts";

/** One level of the depth-first search. */
interface Frame {
  readonly instance: Instance;
  readonly dependencies: readonly Instance[];
  /** The number of executions before `dependencies` was collected. */
  readonly executions: number;
  next: number;
}

/**
 * Executes commands in dependency order (§4.3.2). The strongly connected components of the dependency graph are
 * executed in inverse topological order, and the commands of a component by seq, then leader, then number. The search
 * is R. Tarjan's (1972), with an explicit stack, because a chain of dependencies can be deeper than the call stack.
 *
 * An instance is *ready* once it is committed and all instances 1 … deps[q] of each replica q are known, since any of
 * them may interfere. A search starts at a ready instance, and stops when it meets one that is not ready, the
 * *blocker*. Every instance that it visited and could not execute leads to the blocker, so they all wait for it, and a
 * later search stops as soon as it meets one of them. Thus a ready instance is either executed or waits for exactly one
 * blocker, and it is searched again only when that blocker is ready.
 *
 * With pruning, the search follows the edges of a `PrunedGraph`, and executes one instance of a component at a time. An
 * instance is then ready only when its dependencies are committed too. One that is not free starts no search until
 * its predecessor is executed, because a backlog would otherwise be searched again after each execution.
 */
export class Execution {
  readonly #log: InstanceLog;
  readonly #interference: Interference;
  readonly #execute: (instance: Instance) => void;
  readonly #pruned: PrunedGraph | null;
  /** The instances that wait, by the key of their blocker. */
  readonly #waiting = new Map<number, Waiting>();
  /** Committed instances that are not ready, by the key of a dependency that is uncommitted or lies beyond a gap. */
  readonly #unready = new Map<number, Instance[]>();
  /** Ready instances that are not free, by the key of their predecessor. They move to `#woken` when that is executed. */
  readonly #successors = new Map<number, Instance[]>();
  readonly #woken: Instance[] = [];
  /** The value of `log.known` when this class last read it. */
  readonly #known: number[];
  /** `#tryReady` reuses this array, because it runs for each instance at each replica. */
  readonly #deps: number[];
  /** Each slow path leaves a gap outside its quorum, so the many instances behind one are only marked. This has each leader's last. */
  readonly #lastBehindGap: number[];
  #isHeld = false;
  #searches = 0;
  #visited = 0;
  #executions = 0;
  /** Tarjan's stack: the instances visited and not executed. Each leads to the last instance of the current path. */
  readonly #passed: Instance[] = [];
  readonly #path: Frame[] = [];

  constructor(log: InstanceLog, interference: Interference, execute: (instance: Instance) => void, prunes = false) {
    this.#pruned = prunes ? new PrunedGraph(log, interference) : null;
    this.#log = log;
    this.#interference = interference;
    this.#execute = execute;
    this.#known = [...log.known];
    this.#lastBehindGap = zeros(log.known.length);
    this.#deps = zeros(log.known.length);
  }

  /**
   * The keys of the instances that execution waits for, to be known without gaps before them, committed or ready.
   */
  get blockers(): readonly number[] {
    const gaps = this.#lastBehindGap.flatMap((last, q) => (last > this.#known[q]! ? instanceKey(q, last - 1) : []));
    return [...this.#unready.keys(), ...gaps, ...this.#waiting.keys()];
  }

  get isHeld(): boolean {
    return this.#isHeld;
  }

  /** Suspends execution until `resume` is called. */
  hold(): void {
    this.#isHeld = true;
  }

  /** Checks all instances again, because a snapshot may have moved the start of the log in the meantime. */
  resume(): void {
    this.#isHeld = false;
    this.#unready.clear();
    this.#lastBehindGap.fill(0);
    this.#waiting.clear();
    this.#successors.clear();
    clear(this.#woken);
    for (const [leader, known] of this.#log.known.entries()) this.#known[leader] = known;
    const open = [...this.#log.all()].filter(({ status }) => status !== "executed");
    for (const instance of open) {
      instance.ready = instance.isBehindGap = false;
      instance.waiting = null;
    }
    for (const instance of open) if (instance.status === "committed") this.committed(instance);
  }

  /** Is called when an instance of `leader` has been added to the log. */
  known(leader: ReplicaId): void {
    if (this.#isHeld) return;
    while (this.#known[leader]! < this.#log.known[leader]!) {
      const number = ++this.#known[leader]!;
      const instance = this.#log.at(leader, number);
      if (instance?.isBehindGap === true) this.#tryReady(instance);
      if (this.#unready.size > 0) this.#resumePostponed(instanceKey(leader, number));
    }
  }

  committed(instance: Instance): void {
    if (this.#isHeld) return;
    this.#tryReady(instance);
    if (instance.isAwaited) this.#resumePostponed(instance.key);
  }

  /** Marks an instance as executed while execution is held, because a snapshot has its effects. */
  skip(instance: Instance): void {
    // The gap can outlast the snapshot, which has no uncommitted instances.
    instance.isBehindGap = false;
    this.#executeOne(instance);
  }

  #tryReady(instance: Instance): void {
    const { leader, number } = instance;
    instance.isBehindGap = this.#pruned !== null && number > this.#log.known[leader]!;
    if (instance.isBehindGap)
      return void (this.#lastBehindGap[leader] = Math.max(this.#lastBehindGap[leader]!, number));
    const deps = this.#pruned === null ? instance.deps : withPredecessors(instance, this.#deps);
    for (let q = 0; q < deps.length; q++) {
      if (deps[q]! > this.#log.known[q]!) return addTo(this.#unready, instanceKey(q, deps[q]!), instance);
    }
    const isFree = this.#areExecuted(deps) || this.#interference.isAlone(instance);
    const uncommitted = isFree ? undefined : this.#pruned?.uncommittedDependency(instance, deps);
    if (uncommitted !== undefined) {
      uncommitted.isAwaited = true;
      return addTo(this.#unready, uncommitted.key, instance);
    }
    instance.ready = true;
    const behind = this.#release(instance.key);
    if (behind === null && isFree) this.#executeOne(instance);
    else this.#advance(instance, behind);
    for (let i = 0; i < this.#woken.length; i++) this.#advance(this.#woken[i]!, null);
    clear(this.#woken);
  }

  /**
   * Returns whether each dependency and all instances before it are executed. That saves looking up the command's keys.
   */
  #areExecuted(deps: readonly number[]): boolean {
    const { executed } = this.#log;
    for (let q = 0; q < deps.length; q++) if (deps[q]! > executed[q]!) return false;
    return true;
  }

  #resumePostponed(key: number): void {
    const unready = this.#unready.get(key);
    if (unready === undefined) return;
    this.#unready.delete(key);
    for (const instance of unready) this.#tryReady(instance);
  }

  #release(blocker: number): Waiting | null {
    if (this.#waiting.size === 0) return null;
    const waiting = this.#waiting.get(blocker);
    if (waiting === undefined) return null;
    this.#waiting.delete(blocker);
    waiting.blocker = null;
    return waiting;
  }

  /**
   * Executes `instance` with its dependencies, and then tries `behind`, the instances that waited for it. If the search
   * is blocked, all of them wait for the new blocker.
   */
  #advance(instance: Instance, behind: Waiting | null): void {
    if (instance.status !== "committed" || isWaiting(instance)) return;
    const predecessor = behind === null ? this.#pruned?.predecessorOf(instance) : undefined;
    if (predecessor !== undefined) return addTo(this.#successors, predecessor.key, instance);
    const executions = this.#executions;
    const blocker = this.#search(instance);
    // In a pruned graph, an execution may have cut their paths to `instance`.
    const mayBeFree = blocker === null || (this.#pruned !== null && executions !== this.#executions);
    if (blocker !== null) {
      const waiting = this.#waitFor(blocker, behind === null || mayBeFree ? { blocker, members: [] } : behind);
      for (const passed of this.#passed) {
        if (passed.waiting === waiting) continue;
        passed.waiting = waiting;
        waiting.members.push(passed);
      }
    }
    if (behind !== null && mayBeFree) for (const member of behind.members) this.#advance(member, null);
  }

  /** Merges `more` with the instances that already wait for `blocker`. The smaller group is moved into the larger. */
  #waitFor(blocker: number, more: Waiting): Waiting {
    const there = this.#waiting.get(blocker) ?? more;
    const [larger, smaller] = there.members.length < more.members.length ? [more, there] : [there, more];
    if (larger !== smaller) {
      for (const member of smaller.members) {
        member.waiting = larger;
        larger.members.push(member);
      }
    }
    larger.blocker = blocker;
    this.#waiting.set(blocker, larger);
    return larger;
  }

  /**
   * Executes `root` with all its dependencies and returns null. If that is impossible, returns the blocker, and leaves
   * the instances that wait for it in `#passed`.
   */
  #search(root: Instance): number | null {
    this.#searches++;
    this.#visited = 0;
    const path = this.#path;
    clear(this.#passed);
    clear(path);
    let blocker = this.#enter(root, path);
    while (blocker === null && path.length > 0) {
      const frame = path[path.length - 1]!;
      const { instance } = frame;
      const dependency = frame.dependencies[frame.next++];
      if (dependency === undefined) {
        path.pop();
        if (path.length > 0) {
          const parent = path[path.length - 1]!.instance;
          parent.lowlink = Math.min(parent.lowlink, instance.lowlink);
        }
        if (instance.lowlink !== instance.index) continue;
        if (this.#pruned === null) this.#executeComponent(instance);
        else blocker = this.#executeFirst(frame, this.#pruned);
      } else if (dependency.search === this.#searches) {
        if (dependency.onStack) instance.lowlink = Math.min(instance.lowlink, dependency.index);
      } else if (dependency.status !== "executed") {
        blocker = this.#enter(dependency, path);
      }
    }
    return blocker;
  }

  /** Visits a ready instance. Returns the key of a blocker, or null if the instance was added to the path. */
  #enter(instance: Instance, path: Frame[]): number | null {
    instance.search = this.#searches;
    instance.index = instance.lowlink = ++this.#visited;
    instance.onStack = true;
    this.#passed.push(instance);
    const undecided = this.#pruned === null ? this.#interference.undecidedBefore(instance) : undefined;
    if (undecided !== undefined) return undecided.key;
    const dependencies = this.#pruned?.edgesOf(instance) ?? this.#interference.openDependencies(instance);
    // All dependencies are checked before one is entered, and the one with the highest seq is entered first. Under
    // constant load on one key, thousands of commands wait in one component. The blocker is then only a few steps away
    // along the highest seqs, while other paths lead through the whole component.
    let latest = 0;
    for (let i = 0; i < dependencies.length; i++) {
      const dependency = dependencies[i]!;
      if (!dependency.ready) return dependency.key;
      if (isWaiting(dependency)) return dependency.waiting!.blocker;
      if (dependency.seq > dependencies[latest]!.seq) latest = i;
    }
    if (latest > 0) [dependencies[0], dependencies[latest]] = [dependencies[latest]!, dependencies[0]!];
    path.push({ instance, dependencies, executions: this.#executions, next: 0 });
    return null;
  }

  #executeComponent(root: Instance): void {
    const passed = this.#passed;
    if (passed[passed.length - 1] === root) return this.#executeOne(passed.pop()!);
    const component = passed.splice(passed.lastIndexOf(root));
    component.sort(bySeq);
    for (const instance of component) this.#executeOne(instance);
  }

  /** Executes at most one instance of a component, and searches the rest again. Returns the key of a blocker, or null. */
  #executeFirst({ instance: root, executions }: Frame, graph: PrunedGraph): number | null {
    const component = this.#passed.splice(this.#passed.lastIndexOf(root));
    for (const instance of component) instance.search = 0;
    // An execution since the root was entered may have added edges that leave the component.
    if (executions === this.#executions) this.#executeOne(graph.firstOf(component));
    return root.status === "executed" ? null : this.#enter(root, this.#path);
  }

  #executeOne(instance: Instance): void {
    invariant(instance.status === "committed", "only committed instances are executed, each once");
    this.#executions++;
    instance.onStack = false;
    instance.waiting = null;
    instance.status = "executed";
    this.#log.countExecuted(instance.leader);
    this.#interference.executed(instance);
    this.#execute(instance);
    if (this.#successors.size === 0) return;
    for (const successor of this.#successors.get(instance.key) ?? []) this.#woken.push(successor);
    this.#successors.delete(instance.key);
  }
}

const addTo = (lists: Map<number, Instance[]>, key: number, instance: Instance): void => {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [instance]);
  else list.push(instance);
};

/** Setting the length would release the array's storage, so an empty array, the usual case, is left alone. */
const clear = (list: unknown[]): void => {
  if (list.length > 0) list.length = 0;
};

const isWaiting = ({ waiting }: Instance): boolean => waiting !== null && waiting.blocker !== null;
