/** Turns the replicas' reports into what the dashboard says: one state, each replica's condition, and a list of events. */
import { hasReplica, membersOf, type ReplicaId, type ReplicaSet } from "../../sdk/core/ids.ts";
import type { Quorums } from "../../cluster/faults/quorums.ts";
import { changesMembers, type Fault } from "../../cluster/faults/scenario.ts";
import { faultText } from "../../report/faults.ts";
import { areLinked, Availability, type Observation, type State, type Verdict } from "./availability.ts";

export const conditions = ["starting", "up", "no-quorum", "cut-off", "paused", "silent", "down", "ended"] as const;
export type Condition = (typeof conditions)[number];

export const eventKinds = ["fault", "repair", "leader", "outage", "serving", "info"] as const;

export interface ClusterEvent {
  /** The Unix time in seconds. */
  readonly time: number;
  readonly kind: (typeof eventKinds)[number];
  readonly text: string;
  /** A short label for the event's mark in the charts. An event without one has no mark. */
  readonly mark?: string;
  /** The time at which an outage began, which is before it was noticed. */
  readonly since?: number;
}

interface GroupEvent extends ClusterEvent {
  /** A membership change concerns one group, whereas other steps hit all groups on a node. */
  readonly changesMembers?: boolean;
}

export interface Seen {
  /** This is null if the replica's process is not under this program's control. */
  readonly process: "running" | "paused" | "down" | null;
  /** This is null if the replica has not reported recently. */
  readonly reaches: readonly ReplicaId[] | null;
  /** This is true if the replica has only just connected, so that its peers may not report it yet. */
  readonly isNew: boolean;
}

export interface Summary extends Omit<Verdict, "lasted"> {
  /** The Unix time in seconds at which the outage began, or null outside of one. */
  readonly outageSince: number | null;
}

const maxEvents = 100;
/** After the first report, the other replicas get this many ms before their absence is an outage. */
const startLimit = 5000;

const outages: Partial<Record<State, string>> = {
  "no-quorum": "no quorum",
  "no-leader": "no leader",
  stalled: "requests stall",
};

export const eventOf = (fault: Fault): ClusterEvent => {
  const text = faultText(fault);
  return {
    time: Date.now() / 1000,
    kind: fault.type === "heal" || fault.type === "restart" ? "repair" : "fault",
    text: "replica" in fault ? text.replace(/\b\d+/, "replica $&") : text,
    mark: text.replace(/ for .*/, ""),
  };
};

export class Overview {
  readonly availability: Availability;
  readonly events: GroupEvent[] = [];
  conditions: readonly Condition[] = [];
  summary: Summary = { state: "starting", hub: null, connected: [], members: 0, quorum: 0, outageSince: null };
  #firstReportAt = Infinity;
  #members: ReplicaSet | null = null;
  /** The replicas that a step has crashed. Their end needs no event of its own. */
  #crashed: Extract<Fault, { type: "crash" }>["replica"][] = [];
  /** The replicas that have been down, paused or silent, and have not taken part again since. */
  readonly #away = new Set<ReplicaId>();

  constructor(quorums: Quorums) {
    this.availability = new Availability(quorums);
  }

  note(kind: ClusterEvent["kind"], text: string, mark?: string): void {
    this.#add({ time: Date.now() / 1000, kind, text, ...(mark !== undefined && { mark }) });
  }

  /** Notes a step of this group, before its effects show. Its replicas are named by number. */
  injecting(fault: Fault): void {
    this.#add({ ...eventOf(fault), changesMembers: changesMembers(fault) });
    this.hitBy(fault);
  }

  /** Is like `injecting`, for a step whose event is listed elsewhere. */
  hitBy(fault: Fault): void {
    if (fault.type === "crash") this.#crashed.push(fault.replica);
    this.availability.changed(performance.now());
  }

  /** Freezes the overview, because replicas that stop from now on have not failed. */
  end(): void {
    this.summary = { ...this.summary, state: "ended", outageSince: null };
    this.conditions = this.conditions.map(() => "ended");
  }

  update(seen: readonly Seen[], observation: Omit<Observation, "reaches">): void {
    const before = this.summary.state;
    if (before === "ended") return;
    const now = performance.now();
    if (seen.some(({ reaches }) => reaches !== null)) this.#firstReportAt = Math.min(this.#firstReportAt, now);
    const mayBeStarting = now - this.#firstReportAt < startLimit;
    const absences = seen.map((each, replica) => absenceOf(each, this.conditions[replica], mayBeStarting));
    const reaches = seen.map((each, replica) => (absences[replica] === null ? each.reaches : null));
    const verdict = this.availability.assess(now, { ...observation, reaches });
    const state = before === "starting" && verdict.state !== "serving" && mayBeStarting ? before : verdict.state;

    const isCutOff = (replica: ReplicaId): boolean => {
      const peers = [...reaches.keys()].filter((peer) => peer !== replica && reaches[peer] !== null);
      const wanted = state === "no-quorum" ? peers : verdict.connected;
      return wanted.length > 0 && !wanted.some((peer) => areLinked(reaches, replica, peer));
    };
    const current = absences.map((absence, replica): Condition => {
      if (absence !== null) return absence;
      if (isCutOff(replica)) return "cut-off";
      return state === "no-quorum" && hasReplica(observation.members, replica) ? state : "up";
    });
    this.#noteReplicas(current);
    this.#noteMembers(observation.members);
    this.#enter({ ...verdict, state });
  }

  #add(event: GroupEvent): void {
    this.events.push(event);
    if (this.events.length > maxEvents) this.events.shift();
  }

  #noteReplicas(current: readonly Condition[]): void {
    for (const [replica, is] of current.entries()) {
      if (is === this.conditions[replica]) continue;
      const isByStep = this.#crashed.includes(replica) || this.#crashed.includes("all");
      if (is === "down" && !isByStep) this.note("fault", `replica ${replica} has ended`, `${replica} down`);
      else if (is === "silent") this.note("fault", `replica ${replica} does not reply`, `${replica} silent`);
      if (is === "down" || is === "paused" || is === "silent") this.#away.add(replica);
      else if (is !== "starting" && this.#away.delete(replica)) this.note("repair", `replica ${replica} is back`);
    }
    this.#crashed = this.#crashed.filter((replica) =>
      replica === "all"
        ? current.some((is) => is !== "down" && is !== "starting")
        : current[Number(replica)] !== "down",
    );
    this.conditions = current;
  }

  #noteMembers(members: ReplicaSet): void {
    if (members !== (this.#members ?? members)) this.note("info", `the members are ${membersOf(members).join(", ")}`);
    this.#members = members;
  }

  #enter({ lasted, ...verdict }: Verdict): void {
    const { state, connected, members } = verdict;
    const { state: before, outageSince } = this.summary;
    const [time, outage] = [Date.now() / 1000, outages[state]];
    const since = outageSince ?? time - lasted / 1000;
    if (outage !== undefined && (outageSince === null || (state === "no-quorum" && before !== state))) {
      const text = state === "no-quorum" ? `${outage}, ${connected.length} of ${members} members` : outage;
      this.#add({ time, kind: "outage", text, since });
    }
    if (outage === undefined && outageSince !== null)
      this.note("serving", `serving again after ${(time - outageSince).toFixed(1)} s`);
    this.summary = { ...verdict, outageSince: outage === undefined ? null : since };
  }
}

/** Returns why a replica does not take part, or null if it does. `was` is its previous condition. */
const absenceOf = (
  { process, reaches, isNew }: Seen,
  was: Condition = "starting",
  mayBeStarting: boolean,
): Condition | null => {
  if (process === "down" || process === "paused") return process;
  if (reaches !== null) return !isNew ? null : was === "silent" ? was : "starting";
  if (process === null) return was === "starting" && mayBeStarting ? was : "silent";
  // A process that has just been started or resumed has not had the time to report.
  return was === "down" || was === "starting" ? "starting" : was === "paused" ? was : "silent";
};
