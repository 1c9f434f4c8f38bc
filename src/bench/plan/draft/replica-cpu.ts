/** Plans `--replica-cpu`, which slows each replica down until all of them fit into the machine's cores. */
import type { Scenario } from "../../../cluster/faults/scenario.ts";
import { physicalCores, usableCores } from "../../../hosts/runtime/coordinator/machine.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { parseNumber, punctuationHint, spelled } from "../../../sdk/core/spelling.ts";
import { notice } from "../../../sdk/text/notices.ts";
import type { Conflict } from "../check/conflicts.ts";
import type { RunFlags } from "../state/flags.ts";
import type { Transport } from "../planned.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

export const smallestShare = 0.01;

export const isAutomatic = (text = ""): boolean => spelled(text, ["auto"]) !== undefined;

/** Parses 0.125, 12.5% or 1/8. */
const parseShare = (text: string): number => {
  const [dividend, divisor = 1, ...rest] = text
    .replace(/%\s*$/, "/100")
    .split("/")
    .map((part) => parseNumber(part) ?? NaN);
  // Rounding down keeps a share such as 2/3 within the cores.
  return rest.length > 0 ? NaN : roundedDown(dividend! / divisor, 10_000);
};

const roundedDown = (share: number, steps: number): number => Math.floor(share * steps + 1e-9) / steps;

/** A generator has only one core on any machine, so it cannot keep up with replicas that have more than this share of one. */
const sharePerGenerator = 0.25;

/** Returns the share of `auto`, with which the replicas saturate before the load generators do. */
export const automaticShare = (nodes: number, generators: number, cores: number): number => {
  // The load and the checker together cost up to three busy replicas, and a fifth of the machine stays free for bursts.
  const fitting = (0.8 * cores) / (nodes + 3);
  // Further generators allow a larger share only while each of them, and the checker, keeps a core of its own.
  const besideGenerators = Math.max(sharePerGenerator, (cores - generators - 1) / nodes);
  const share = Math.min(1, fitting, sharePerGenerator * generators, besideGenerators);
  return Math.max(smallestShare, roundedDown(share, share < 0.2 ? 100 : 20));
};

/** Returns the share of each of the `nodes` that hold replicas. Throws a `UsageError`. */
export const replicaCpuOf = (
  text: string,
  nodes: number,
  generators: number,
  cores = physicalCores(),
  threads = usableCores(),
): number => {
  const flag = `--replica-cpu ${text}`;
  const share = isAutomatic(text) ? automaticShare(nodes, generators, cores) : parseShare(text);
  if (!(share >= smallestShare && share <= 1))
    throw new UsageError(
      `${flag}: allowed: auto, or a share of a core in ${smallestShare}..1, such as 0.125, 12.5% or 1/8${punctuationHint(text)}`,
    ).about("replica-cpu");
  if (share > cores / (nodes + 1) && shareConflict(text, share, nodes, threads) === undefined)
    notice(
      `${flag}: ${nodes} × ${share} cores and the load exceed this machine's ${cores}, so busy replicas share a core's hardware threads and slow each other down`,
    );
  return share;
};

/** Returns a conflict if the nodes and the load do not fit into the machine. The load needs at least as much as one replica. */
export const shareConflict = (text: string, share: number, nodes: number, threads = usableCores()): Conflict => {
  const most = roundedDown(threads / (nodes + 1), 10_000);
  if (share <= most) return undefined;
  return new UsageError(
    `--replica-cpu ${text}: ${nodes} × ${share} cores and the load do not fit into this machine's ${threads}; allowed: ${most < smallestShare ? "fewer replicas" : `auto, or at most ${most}`}`,
  ).about("replica-cpu");
};

/** Counts the nodes from the flags, because a plan has its layout only after the timeouts, which depend on the share. */
export const nodeCountOf = async (flags: RunFlags, members: number, spares: number): Promise<number> => {
  const groups = (await import("./partitions.ts")).partitionFlagsOf(flags, members);
  return (members + spares) * (groups?.spread ? groups.count : 1) + (groups?.managers ?? 0);
};

/** Returns a conflict unless each replica is a process of ours. */
export const slowingConflict = (text: string, transport: Transport, [system]: readonly SystemUnderTest[]): Conflict => {
  const reason = [
    system !== undefined && `${system.name} is another program; allowed with protocols of paxbench`,
    transport === "sim" && "with --transport sim, a replica's speed is set by --costs; allowed with --transport tcp",
    transport === "inproc" && "replicas in threads cannot be slowed; allowed with --transport tcp",
  ].find(Boolean);
  return reason ? new UsageError(`--replica-cpu ${text}: ${reason}`).about("replica-cpu", "transport") : undefined;
};

/**
 * Timeouts stretch with the work, so that slowness alone causes no elections or retries. But a scenario's steps come in real
 * time, and a crashed leader would be back before anyone missed it.
 */
export const timeoutScaleFor = (share: number, scenario: Scenario | null): number =>
  scenario?.steps.some(({ fault }) => fault.type !== "slow" && fault.type !== "heal")
    ? 1
    : Number((1 / share).toPrecision(2));
