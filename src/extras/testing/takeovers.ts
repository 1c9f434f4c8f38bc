/**
 * Crashes a new leader after each of its first messages to a replica that lags. If a part of the new leader's log counts as all
 * of it, the next election loses commands. These messages leave together, so no fault at a drawn time falls between them.
 */
import { millisecond, second, type ReplicaId } from "../../sdk/core/ids.ts";
import type { Fault, Step } from "../../cluster/faults/scenario.ts";
import type { SimulationHooks } from "../../hosts/sim/world.ts";
import { steadyWorkload } from "../fuzz/steady.ts";
import {
  checkedRun,
  firstFailing,
  sampleOf,
  stepsAt,
  timeoutOf,
  type Case,
  type Complaint,
  type Tested,
} from "./case.ts";

interface Takeover {
  /** With three replicas, the old leader returns when the new one dies. With five it stays down, with what only it knows. */
  readonly size: 3 | 5;
  /** This replica misses writes. If it is the first leader, it also has entries that no other replica has. */
  readonly laggard: ReplicaId;
  /** So many messages of the new leader arrive on a link. */
  readonly messages: number;
  readonly clientsPerSite: number;
  readonly valueBytes: number;
  /** If this is true, the laggard misses only writes whose decision no follower has learned. */
  readonly lagsBriefly?: boolean;
}

/** A protocol may split its log by bytes or by entries. The costly loads get fewer schedules. */
const takeovers: readonly Takeover[] = (
  [
    { size: 3, clientsPerSite: 2, valueBytes: 10_000, cuts: [1, 2, 3, 4, 5, 6] },
    { size: 5, clientsPerSite: 1, valueBytes: 10_000, cuts: [1, 2, 3, 4] },
    { size: 3, clientsPerSite: 70, valueBytes: 100, cuts: [1, 2, 1000] },
    { size: 3, clientsPerSite: 4, valueBytes: 200_000, cuts: [1], lagsBriefly: true },
  ] as const
).flatMap(({ cuts, ...load }) =>
  cuts.flatMap((messages) => [1, 2, 0].map((laggard) => ({ laggard, messages, ...load }))),
);

export const takeoverCases = (tested: Tested, sizes: readonly number[], share: number): Case[] => {
  if (tested.replicas < 3) return [];
  const [some, count] = sampleOf(
    takeovers.filter(({ size }) => size === 3 || sizes.includes(size)),
    share,
  );
  const name = `a new leader that dies while it updates a follower, ${count} schedules`;
  return [{ name, failures: () => firstFailing(runsOf(tested, some)) }];
};

const restart: Fault = { type: "restart", replica: "all" };
/** A leader lives this long after its last message, so that it acts on the replies without telling the others. */
const mutedFor = 200 * millisecond;

const deathOf = (replica: ReplicaId | "leader", at: number): Step[] => [
  ...stepsAt(at, { type: "cut", from: replica, to: "all" }),
  ...stepsAt(at + mutedFor, { type: "crash", replica }, { type: "heal" }),
];

function* runsOf(tested: Tested, some: readonly Takeover[]): Generator<[string, Iterable<Complaint>]> {
  const timeout = timeoutOf(tested);
  // Clients write only at these times, which keeps the backlog at its size and the run cheap.
  const [lags, dies, resumes] = [timeout, 5 * timeout, 12 * timeout];
  for (const { size, laggard, messages, clientsPerSite, valueBytes, lagsBriefly = false } of some) {
    const writes = lagsBriefly ? [0, dies, resumes] : [0, lags, dies, resumes];
    const replicas = Math.max(size, tested.replicas);
    let hasLeaders = false;
    let successor: ReplicaId | null = null;
    let isDying = false;
    const arrived = new Map<ReplicaId, number>();
    const hooks: SimulationHooks = {
      led(now, replica) {
        hasLeaders = true;
        if (now < dies + mutedFor) return;
        successor = replica;
        arrived.clear();
      },
      arriving(now, from, to) {
        if (from !== successor || isDying || now >= resumes) return [];
        arrived.set(to, (arrived.get(to) ?? 0) + 1);
        isDying = arrived.get(to)! > messages;
        if (!isDying) return [];
        return [...(size === 3 ? stepsAt(now + mutedFor, restart) : []), ...deathOf(from, now)];
      },
    };
    const run = {
      replicas,
      workload: steadyWorkload({ valueBytes, interval: timeout }),
      clientsPerSite,
      pauses: writes.map((at, index) => [at + millisecond, writes[index + 1] ?? 2 * resumes] as const),
      requestTimeout: 10 * second,
      warmup: 0,
      measured: false,
      duration: resumes + timeout,
      steps: [
        ...stepsAt(lags - millisecond, { type: "isolate", replica: laggard }),
        // The forwarded writes are on their way by then, so only the votes are late.
        ...stepsAt(dies + 5 * millisecond, { type: "delay", from: "all", to: "leader", extra: mutedFor / 2 }),
        ...deathOf("leader", dies + mutedFor / 4),
        ...stepsAt(resumes + timeout / 2, restart),
      ],
    };
    const what = `when replica ${laggard} of ${replicas} misses writes of ${valueBytes} bytes, the leader dies, and the next dies after its message ${messages}`;
    yield [what, checkedRun(tested, run, hooks)];
    // Without leaders the other schedules would add nothing.
    if (!hasLeaders) return;
  }
}
