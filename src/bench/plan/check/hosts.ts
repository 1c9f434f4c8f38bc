/** Says which host a run gets, and what each host cannot do. `bench/run/host.ts` starts them. */
import { UsageError } from "../../../sdk/core/errors.ts";
import { millisecond } from "../../../sdk/core/ids.ts";
import { kindsThat } from "../../../cluster/faults/kinds.ts";
import type { Fault, Scenario } from "../../../cluster/faults/scenario.ts";
import type { Conflict } from "./conflicts.ts";
import type { HarnessOptions } from "../state/harness-options.ts";
import type { Plan } from "../planned.ts";
import { isProtocol, type SystemUnderTest } from "../draft/system-under-test.ts";

export type HostKind = "sim" | "threads" | "processes" | "cluster" | "external" | "exec";

type Feature = "topology" | "sites" | "machine" | "partitions" | "transactions";

export interface HostLimits {
  /** Error messages use this name for the host. */
  readonly name: string;
  /** The host can inject these faults. */
  readonly faults: readonly Fault["type"][] | "all";
  /** These features do not apply. Each has the reason that an error message gives after the subject's name. */
  readonly refuses: Readonly<Partial<Record<Feature, string>>>;
  /** If this is set, only these options of the harness have an effect. */
  readonly harness?: readonly (keyof HarnessOptions)[];
}

const faultsOn = (host: HostKind) => kindsThat(({ hosts }) => hosts.some((each) => each === host));

const needEngine = {
  machine: "an external system has its own state",
  partitions: "is an external system",
  transactions: "is an external system",
};
const noDelays = "is external, so paxbench cannot delay its messages";
const ofClients = ["requestTimeout", "think", "shift", "arrivals", "outstanding", "tuning"] as const;

export const hostLimits: Readonly<Record<HostKind, HostLimits>> = {
  sim: { name: "sim", faults: "all", refuses: {} },
  threads: { name: "inproc", faults: faultsOn("threads"), refuses: {} },
  processes: { name: "tcp", faults: faultsOn("processes"), refuses: {} },
  cluster: { name: "a running cluster", faults: [], refuses: {} },
  external: {
    name: "an external system",
    faults: faultsOn("external"),
    refuses: { ...needEngine, topology: noDelays, sites: noDelays },
    harness: ofClients,
  },
  exec: {
    name: "a node of exec:",
    faults: faultsOn("exec"),
    refuses: needEngine,
    harness: [...ofClients, "packetLoss"],
  },
};

type Where = Pick<Plan, "transport" | "cluster">;

const byTransport = { sim: "sim", inproc: "threads", tcp: "processes" } as const;

export const hostKindOf = ({ transport, cluster }: Where, { external }: SystemUnderTest): HostKind => {
  if (external !== null) return external.command === undefined ? "external" : "exec";
  return cluster === null ? byTransport[transport] : "cluster";
};

export const limitsOf = (where: Where, subject: SystemUnderTest): HostLimits => hostLimits[hostKindOf(where, subject)];

export interface Refusal {
  /** This is the subject's name. */
  readonly name: string;
  readonly reason: string;
}

/** Returns the first subject whose host refuses the feature. */
export const refusalOf = (plan: Where & Pick<Plan, "protocols">, feature: Feature): Refusal | undefined =>
  plan.protocols.flatMap((subject) => {
    const reason = limitsOf(plan, subject).refuses[feature];
    return reason === undefined ? [] : { name: subject.name, reason };
  })[0];

/** Returns a conflict that names the first step that some host cannot perform, and says what is allowed. */
export const faultConflict = (plan: Where & Pick<Plan, "protocols" | "durability">, scenario: Scenario): Conflict => {
  // Systems come first, because no other flag lifts their limits. They keep their data whatever `--durability` says.
  for (const subject of plan.protocols.toSorted((a, b) => Number(isProtocol(a)) - Number(isProtocol(b)))) {
    const limits = limitsOf(plan, subject);
    const step = refusedStep(scenario, limits, !isProtocol(subject) || plan.durability !== "none");
    if (step === null) continue;
    const lifting = refusedStep(scenario, limits, true) === null ? "durability" : "transport";
    return new UsageError(`--scenario ${scenario.name}: ${step}`).about(
      "scenario",
      isProtocol(subject) ? lifting : "protocol",
    );
  }
  return undefined;
};

/** Returns the first step that the host cannot perform, and why, or null. */
export const refusedStep = (
  { steps }: Scenario,
  { name: where, faults: allowed }: HostLimits,
  journal: boolean,
): string | null => {
  if (allowed === "all") return null;
  for (const [index, { at, fault }] of steps.entries()) {
    const reason = !allowed.includes(fault.type)
      ? `${where} cannot do that; it can ${allowed.join(", ")}`
      : fault.type === "restart" && !journal
        ? "a replica comes back on its journal; allowed with --durability wal or fsync"
        : fault.type === "damage" && !journal
          ? "no replica keeps a journal; allowed with --durability wal or fsync"
          : fault.type === "crash" && fault.unsynced !== undefined && !allowed.includes("damage")
            ? "paxbench cannot choose what a killed process leaves on disk; allowed without unsynced"
            : namesAsked(fault)
              ? "only the simulator knows which replica was asked last; allowed: leader, follower, a number"
              : null;
    if (reason !== null) return `step ${index + 1}, ${fault.type} at ${at / millisecond}ms: ${reason}`;
  }
  return null;
};

const namesAsked = (fault: Fault): boolean => Object.values(fault).flat(2).includes("asked");
