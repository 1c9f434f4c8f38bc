/** Feeds what the replicas of one group report during a live run to that group's checkers, and asks for their verdict. */
import type { Status } from "../../../sdk/core/protocol.ts";
import type { Ledger } from "../../../check/ledger.ts";
import type { Evidence, Violation } from "../../../check/violation.ts";
import { hasReplica, type ReplicaId } from "../../../sdk/core/ids.ts";
import { GroupChecks, treasonOf, type GroupState, type Treason } from "../../../cluster/group/checks.ts";
import type { PartitionOf } from "../../../cluster/group/ledgers.ts";
import { replicaOn, type NodeId } from "../../../cluster/group/spec.ts";
import { ExecutionReader } from "../node/executions.ts";
import type { GroupReport, ShardReport } from "../node/reports.ts";
import type { GroupSettings } from "../node/settings.ts";
import { ExecutionBacklog } from "./execution-backlog.ts";
import { Membership } from "./membership.ts";

/** Describes what a monitor needs to know of the run. */
export interface MonitoredRun {
  /** This is true if a replica may execute everything again from the start. */
  readonly restarts: boolean;
  /** This is true if the cluster also serves clients that are not the run's. */
  readonly isShared: boolean;
  /** Returns whether the node is running, or is being restarted. */
  isUp(node: NodeId): boolean;
  hasStarted(node: NodeId): boolean;
}

export interface RunEnd {
  readonly interrupted: boolean;
  /** The requests that were rejected for good, and those that are still open. */
  readonly failed: number;
  readonly unknown: number;
  /** Without a quorum, the replicas need not catch up with each other. The default is true. */
  readonly hasQuorum?: boolean;
}

export class GroupMonitor {
  readonly members: Membership;
  /** The number of commands that each replica had executed when it last reported its state. */
  readonly executedCommands: number[];
  readonly chosenOptions: (Status | undefined)[] = [];
  readonly #group: GroupSettings;
  readonly #run: MonitoredRun;
  readonly #checks: GroupChecks;
  /** The reader of each replica's present incarnation, for each ledger. */
  readonly #executions: Map<Ledger, ExecutionReader>[];
  readonly #backlog = new ExecutionBacklog();
  /** How often each replica was restarted. */
  readonly #incarnations: number[];
  /** The latest digest of each replica that is settling. */
  readonly #digests = new Map<ReplicaId, string>();
  /** The state in which all members agreed at the end of the run. */
  #agreed: GroupState | undefined;

  constructor(group: GroupSettings, run: MonitoredRun, partition?: PartitionOf) {
    const { nodes, witnesses, orders } = group;
    this.#group = group;
    this.#run = run;
    this.#checks = new GroupChecks({
      replicas: nodes.length,
      witnesses,
      restarts: run.restarts,
      converges: orders,
      partition,
      allowsDrops: true,
    });
    this.members = new Membership(group, this.#checks.ledgers, run.restarts);
    this.#executions = nodes.map(() => new Map());
    this.#incarnations = nodes.map(() => 0);
    this.executedCommands = nodes.map(() => 0);
  }

  // --- What happens during the run. ---

  onReport(node: NodeId, report: GroupReport): void {
    const replica = replicaOn(this.#group, node);
    if (this.isTraitor(node)) return;
    if (report.type !== "executed") this.#backlog.flush();
    switch (report.type) {
      case "executed":
      case "installed":
      case "received":
      case "released":
        return this.members.follows(replica) ? this.#onShardReport(replica, report) : undefined;
      case "members":
        return this.members.onReport(report);
      case "led":
        if (report.ballot !== undefined) this.#checks.leaders.led(replica, this.#incarnations[replica]!, report.ballot);
        return;
      case "violated":
        return this.violated({ check: report.check, detail: `replica ${replica}: ${report.detail}` });
      case "dropped":
        return this.#dropped(replica, report);
      case "settled":
        this.#digests.set(replica, report.digest);
        this.executedCommands[replica] = report.executedCommands;
        this.chosenOptions[replica] = report.chosenOptions;
        return this.#releaseExecutions();
    }
  }

  /** The group, which is no partition, has acknowledged this many requests of each client. */
  acknowledged(requestsByClient: ReadonlyMap<number, number>): void {
    for (const [client, requests] of requestsByClient) this.#checks.ledgers.own.acknowledged(client, requests);
  }

  violated(violation: Violation): void {
    this.#checks.reported.push(violation);
  }

  readsExamined(count: number): void {
    this.#checks.reportedReads += count;
  }

  /** See `GroupChecks.recordsLost`. */
  recordsLost(): void {
    this.#backlog.flush();
    this.#checks.recordsLost();
  }

  /** From now on no checker looks at the node's replica, and the run does not wait for it. */
  betrayed(node: NodeId): void {
    const replica = replicaOn(this.#group, node);
    if (replica < 0) return;
    this.#backlog.flush();
    this.#checks.betrayed(replica);
    this.#executions[replica]!.clear();
    this.#digests.delete(replica);
  }

  isTraitor(node: NodeId): boolean {
    return hasReplica(this.#checks.traitors, replicaOn(this.#group, node));
  }

  get treason(): Treason {
    return treasonOf(this.#checks);
  }

  /** The members that are no traitors. */
  get correctMembers(): ReplicaId[] {
    return this.members.all.filter((member) => !hasReplica(this.#checks.traitors, member));
  }

  killed(node: NodeId): void {
    const replica = replicaOn(this.#group, node);
    if (replica < 0) return;
    this.#backlog.flush();
    this.#checks.ledgers.markDown(replica);
    this.#digests.delete(replica);
  }

  restarted(node: NodeId): void {
    const replica = replicaOn(this.#group, node);
    if (replica < 0 || this.isTraitor(node)) return;
    this.#backlog.flush();
    this.#incarnations[replica]!++;
    this.#checks.ledgers.restart(replica);
    this.#executions[replica]!.clear();
  }

  // --- The end of the run. ---

  get isSettled(): boolean {
    this.#backlog.flush();
    return this.#haveAllReported && this.#checks.isSettled(this.#state);
  }

  /** See `GroupChecks.beforeCommand`. */
  beforeCommand(): ReplicaId | undefined {
    return this.#checks.beforeCommand(this.#state);
  }

  /** Makes the present members the final ones, and keeps the state in which they agree. */
  agreed(): void {
    this.members.freeze();
    this.#agreed = this.#state;
  }

  /** `lagging` says that the states differ because a replica was still at work, which is no violation. */
  verdict({ interrupted, failed, unknown, hasQuorum = true }: RunEnd): Evidence & { readonly lagging: boolean } {
    this.#backlog.flush();
    const checks = this.#checks;
    // A late command, such as the last step of a move, may have reached only some replicas before they stopped.
    const counts = new Set(this.#state.states.values().map(({ executedCommands }) => executedCommands));
    const state = (counts.size > 1 ? this.#agreed : undefined) ?? this.#state;
    const wasRestarted = this.#incarnations.some((incarnation) => incarnation > 0);
    const lagging =
      checks.divergences(state).length > 0 &&
      (unknown > 0 || (wasRestarted && checks.missingRequests(state).length > 0));
    const isFinal = !interrupted && hasQuorum && this.#haveAllReported && !lagging;
    const ending = { ...state, copies: this.members.all.length, unanswered: failed + unknown, isFinal };
    const verdict = checks.verdict(ending);
    if (!checks.hasLostRecords || interrupted) return { lagging, ...verdict };
    // A replica that has lost records does not lag: it would have caught up while the run waited.
    return { lagging: false, ...checks.blameLostRecords(verdict, ending, "wal") };
  }

  /** Only members count, because any other replica may be in any state. */
  get #state(): GroupState {
    const reporting = [...this.#digests].filter(([replica]) => this.members.has(replica)).sort(([a], [b]) => a - b);
    // Counts differ if the protocol does not order commands, or if other clients keep the cluster busy.
    const haveSameCount = this.#group.orders && !this.#run.isShared;
    return {
      states: new Map(
        reporting.map(([replica, digest]) => [
          replica,
          { digest, executedCommands: haveSameCount ? this.executedCommands[replica] : undefined },
        ]),
      ),
      followed: reporting.map(([replica]) => replica).filter((replica) => this.members.follows(replica)),
    };
  }

  /** This is true if every member that is up has reported its state. */
  get #haveAllReported(): boolean {
    const { size } = this.#state.states;
    return (
      size > 0 && size === this.correctMembers.filter((member) => this.#run.isUp(this.#group.nodes[member]!)).length
    );
  }

  /** A former member may still report the executions that a new member's snapshot covers. */
  #releaseExecutions(): void {
    const isSilent = (node: NodeId, replica: ReplicaId): boolean =>
      this.#run.hasStarted(node) && this.#run.isUp(node) && !this.isTraitor(node) && !this.#digests.has(replica);
    const nothingMore = this.#haveAllReported && !this.#group.nodes.some(isSilent);
    for (const readers of this.#executions) for (const reader of readers.values()) reader.release(nothingMore);
  }

  #dropped(replica: ReplicaId, { from, reason, messages }: Extract<GroupReport, { type: "dropped" }>): void {
    const peer = replicaOn(this.#group, from);
    if (peer >= 0) return this.#checks.dropped(replica, peer, reason, messages);
    this.#checks.droppedMessages += messages;
    this.#checks.unexplainedDrop ??= `replica ${replica} dropped a frame of node ${from}, of another group: ${reason}`;
  }

  #onShardReport(replica: ReplicaId, report: ShardReport): void {
    const { ledgers } = this.#checks;
    const ledger = ledgers.of(report.tenure ?? null);
    if (report.type === "released") return ledgers.released(replica, report.tenure, imageName(report));
    if (report.type === "received") {
      ledgers.received(replica, report.tenure, imageName(report));
      return ledger.installed(replica, report.executed);
    }
    const readers = this.#executions[replica]!;
    if (!readers.has(ledger)) readers.set(ledger, new ExecutionReader(ledger, replica));
    if (report.type === "executed") this.#backlog.add(readers.get(ledger)!, report.chunk);
    else readers.get(ledger)!.take(report.executed);
  }
}

const imageName = ({ checksum }: { readonly checksum: number }): string =>
  `an image with the checksum ${checksum.toString(16)}`;
