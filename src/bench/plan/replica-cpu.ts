/** Plans `--replica-cpu`, which slows each replica down until all of them fit into the machine's cores. */
import { usableCores } from "../../hosts/runtime/coordinator/machine.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import { parseNumber, punctuationHint, spelled } from "../../sdk/core/spelling.ts";

const smallestShare = 0.01;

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

/** The generator and the checker together cost up to three busy replicas, and a fifth of the machine stays free for bursts. */
const automaticShare = (nodes: number, generators: number, cores: number): number => {
  if (nodes + generators + 1 <= cores) return 1;
  const share = Math.min(1, (0.8 * cores) / (nodes + 3));
  return Math.max(smallestShare, roundedDown(share, share < 0.2 ? 100 : 20));
};

/** Returns the share of each of the `nodes` that hold replicas. Throws a `UsageError`. */
export const replicaCpuOf = (text: string, nodes: number, generators: number, cores = usableCores()): number => {
  const flag = `--replica-cpu ${text}`;
  const share = spelled(text, ["auto"]) ? automaticShare(nodes, generators, cores) : parseShare(text);
  if (!(share >= smallestShare && share <= 1))
    throw new UsageError(
      `${flag}: allowed: auto, or a share of a core in ${smallestShare}..1, such as 0.125, 12.5% or 1/8${punctuationHint(text)}`,
    );
  // The load needs at least as much as one replica.
  const most = roundedDown(cores / (nodes + 1), 10_000);
  if (share > most)
    throw new UsageError(
      `${flag}: ${nodes} × ${share} cores and the load do not fit into this machine's ${cores}; allowed: ${most < smallestShare ? "fewer replicas" : `auto, or at most ${most}`}`,
    );
  return share;
};
