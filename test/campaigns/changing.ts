/**
 * Changes of members under load, of every kind there is among 1 to 7 replicas, each with a crash between two messages:
 * what must hold of such a run. In virtual time.
 */
import { createRandom, millisecond, second, type Micros, type Option, type ReplicaId } from "paxbench";
import { evenTopology } from "paxbench/testing";
import { RecordedHistory } from "../../src/check/recorded-history.ts";
import { historyFindings } from "../../src/extras/fuzz/run-case.ts";
import { listPlugins, loadProtocol, resolvePlugin } from "../../src/hosts/plugins/modules.ts";
import { simulate } from "../../src/hosts/sim/simulation.ts";
import { Trace } from "../../src/hosts/sim/trace.ts";
import type { SimulationHooks } from "../../src/hosts/sim/world.ts";
import { settingsFor, type AnyProtocol } from "../../src/extras/testing/simulation.ts";

/** How many replicas leave, stay and join. */
export interface Kind {
  readonly leave: number;
  readonly stay: number;
  readonly join: number;
}

const upTo7 = [0, 1, 2, 3, 4, 5, 6, 7];

/**
 * All 98 among at most 7 replicas, those that join included. Left out is what is no change, and what has no members
 * before it or after it. It is one if nobody stays.
 */
export const kinds: readonly Kind[] = upTo7.flatMap((leave) =>
  upTo7.flatMap((stay) =>
    upTo7
      .map((join) => ({ leave, stay, join }))
      .filter(() => leave + stay > 0)
      .filter(({ join }) => stay + join > 0 && leave + join > 0 && leave + stay + join <= 7),
  ),
);

export const nameOf = ({ leave, stay, join }: Kind): string => `${leave}-${stay}-${join}`;

/** Who leads when the change is asked for. */
export const leaders = ["stays", "leaves"] as const;
/** Who crashes: the leader, or another replica. */
export const victims = ["leader", "stays", "leaves", "joins"] as const;
export type Victim = (typeof victims)[number];

/** Those of the given protocols, by name or path, whose members change. */
export const changingProtocols = async (
  specs: readonly string[] = listPlugins("protocol"),
): Promise<{ readonly spec: string; readonly protocol: AnyProtocol }[]> => {
  const all = await Promise.all(
    specs.map(async (spec) => ({ spec, protocol: await loadProtocol(resolvePlugin("protocol", spec, ".")) })),
  );
  return all.filter(({ protocol }) => protocol.changesMembers === true);
};

export interface Change {
  readonly protocol: AnyProtocol;
  readonly kind: Kind;
  readonly leader: (typeof leaders)[number];
  readonly seed: number;
  /** As after `--set`. */
  readonly set: Readonly<Record<string, string>>;
}

/** With options as they are by default for seed 1, and else drawn from those that their authors would try. */
export const changeOf = (
  protocol: AnyProtocol,
  kind: Kind,
  leader: Change["leader"],
  seed: number,
  set: Readonly<Record<string, string>> = {},
): Change => {
  const random = createRandom(seed, `${nameOf(kind)} ${leader}`);
  const drawn = Object.entries<Option>(protocol.options).flatMap(([name, { tries = [], default: usual }]) => {
    const value = [usual, ...tries][random.below(1 + tries.length)]!;
    return seed === 1 || value === usual ? [] : [[name, String(value)] as const];
  });
  return { protocol, kind, leader, seed, set: { ...Object.fromEntries(drawn), ...set } };
};

/** Null: this kind has no such leader. The first replicas stay, the next ones leave, and the last ones join. */
const leaderOf = ({ kind: { leave, stay }, leader }: Change): ReplicaId | null => {
  if (leader === "stays") return stay > 0 ? 0 : null;
  return leave > 0 ? stay : null;
};

export const exists = (change: Change): boolean => leaderOf(change) !== null;

/** The last of its group that does not lead; null: there is none. */
const victimOf = (change: Change, victim: Victim): ReplicaId | null => {
  const { leave, stay, join } = change.kind;
  const leader = leaderOf(change);
  if (victim === "leader") return leader;
  const [first, end] = { stays: [0, stay], leaves: [stay, stay + leave], joins: [stay + leave, stay + leave + join] }[
    victim
  ] as [number, number];
  const last = end - 1 === leader ? end - 2 : end - 1;
  return last < first ? null : last;
};

/** A crash so many µs after the request. */
export interface Crash {
  readonly victim: Victim;
  readonly at: Micros;
}

/** The time before the request. Any protocol has its first leader by then. */
const warmup = second / 2;
/** Long enough that the others go on without the one that crashed. */
const down = 2.5 * second;
const rest = second;

/** What is wrong with the run: nothing, if all is well. Without `crash` all replicas stay up. */
export const complaintsOf = (change: Change, crash: Crash | null, hooks: SimulationHooks = {}): string[] => {
  const { protocol, kind, seed, set } = change;
  const { leave, stay, join } = kind;
  const replicas = leave + stay + join;
  const wanted = [...Array(stay).keys(), ...Array.from({ length: join }, (_, i) => stay + leave + i)];
  const history = new RecordedHistory();
  const settings = settingsFor(protocol, {
    options: set,
    mixed: {},
    replicas,
    spares: join,
    initialLeader: leaderOf(change)!,
    // Clients beside a replica that stays and one that leaves.
    topology: { ...evenTopology(replicas, 20), clients: [...new Set([0, stay + leave - 1])] },
    clientsPerSite: 1,
    think: 20 * millisecond,
    requestTimeout: second / 2,
    // No two messages arrive at once.
    jitter: 4 * millisecond,
    sync: 300,
    compacts: true,
    seed,
    warmup,
    duration: (crash?.at ?? 0) + down + rest,
    measured: false,
    scenario: {
      name: nameOf(kind),
      steps: [
        { at: 0, fault: { type: "members", members: wanted } },
        ...(crash === null
          ? []
          : ([
              { at: crash.at, fault: { type: "crash", replica: victimOf(change, crash.victim)! } },
              { at: crash.at + down, fault: { type: "restart", replica: "all" } },
            ] as const)),
      ],
    },
  });
  const { violations, failed, unknown, settledAfter, executedCommands, statuses } = simulate(settings, {
    ...hooks,
    history,
  });
  const members = [...executedCommands.keys()].filter((replica) => executedCommands[replica] !== null);
  return [
    ...violations.map(({ check, detail }) => `${check}: ${detail}`),
    ...historyFindings({ workload: {} }, history, undefined, {}).findings.map(
      ({ kind, detail }) => `${kind}: ${detail}`,
    ),
    ...(failed + unknown > 0 ? [`liveness: ${failed + unknown} requests stayed open`] : []),
    ...(settledAfter === null ? [`liveness: not settled: ${JSON.stringify(statuses)}`] : []),
    ...(members.join() === wanted.join() ? [] : [`the members are ${members.join()}, wanted were ${wanted.join()}`]),
  ];
};

/** What is wrong without a crash, and where one may come: at each boundary between two messages. */
export interface Quiet {
  readonly complaints: readonly string[];
  readonly crashes: readonly Crash[];
}

/**
 * A crash shows only by what its replica has taken in, so its boundaries are those between two messages that reach it:
 * right behind the one, when its disk has not synced what came of it, and right before the other. They go from the request
 * until each new member has carried it out, and one leads that stays.
 */
export const quietRun = (change: Change): Quiet => {
  const trace = new Trace(change.protocol, change.kind.leave + change.kind.stay + change.kind.join);
  let end = 0;
  const told = (now: Micros): void => void (end = Math.max(end, now - warmup));
  const complaints = complaintsOf(change, null, { trace, led: told, changed: told });
  const crashes = victims.flatMap((victim) => {
    const replica = victimOf(change, victim);
    if (replica === null) return [];
    const times = trace.events
      .filter(({ type, lane }) => type === "delivered" && lane === replica)
      .map(({ at }) => at - warmup)
      .filter((at) => at >= 0 && at <= end);
    const boundaries = new Set([0, ...times.flatMap((at) => [at, at + 1]), end + 1]);
    return [...boundaries].sort((a, b) => a - b).map((at): Crash => ({ victim, at }));
  });
  return { complaints, crashes };
};
