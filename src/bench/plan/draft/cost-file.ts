/** Cost profiles, which say how much CPU time each kind of work takes in a simulation. See docs/inputs.md. */
import { noCosts, rareKinds, type Costs } from "../../../hosts/sim/costs.ts";
import type { MachineSettings } from "../../../hosts/sim/shared-machine.ts";
import type { Durability } from "../../../hosts/runtime/node/settings.ts";
import type { CostsUsed } from "../../result/result.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

export interface CostFile {
  readonly name: string;
  /** Where the numbers come from. */
  readonly source: string;
  /** This is true if the numbers describe another implementation than ours. */
  readonly borrowed?: boolean;
  /** This is true if `calibrate` wrote the file. It has then measured exactly the entries of `protocols`. */
  readonly calibrated?: true;
  /** See `CostsUsed.implied`. */
  readonly implied?: true;
  /** See `CostsUsed.offBy`. */
  readonly offBy?: number;
  /** The costs of every protocol. A kind of work that is not listed is free. */
  readonly costs: Partial<Costs>;
  /** Overrides for single protocols. */
  readonly protocols: Readonly<Record<string, Partial<Costs>>>;
  /** The costs of the clients' node and of the checker. They apply if those share cores with the replicas. */
  readonly load: Partial<Costs>;
  readonly judge: Partial<Costs>;
}

type CostKind = Exclude<keyof Costs, "inputs">;

/** The costs in µs that `calibrate` prints, and all that a file may name. */
export const usualCostKinds = [...Object.keys(noCosts).filter((kind) => kind !== "inputs"), ...rareKinds] as CostKind[];
export const costKinds: readonly CostKind[] = [...usualCostKinds, "query", "update"];

export type CostedProtocol = Pick<SystemUnderTest, "name" | "aliasOf" | "baseName">;

/** Looks a protocol up by its alias, and then by its own name. */
const ownCostsOf = (
  { protocols }: Pick<CostFile, "protocols">,
  { name, aliasOf = name }: CostedProtocol,
): Partial<Costs> | undefined => protocols[name] ?? protocols[aliasOf];

/** A layer without an entry is charged that of its base, which leaves out only the layer's own work. */
export const costEntryOf = (file: Pick<CostFile, "protocols">, protocol: CostedProtocol): Partial<Costs> | undefined =>
  ownCostsOf(file, protocol) ?? (protocol.baseName === undefined ? undefined : file.protocols[protocol.baseName]);

/** Without durability, journal work is free. */
export const costsOf = (file: CostFile, protocol: CostedProtocol, durability: Durability): Costs => ({
  ...noCosts,
  ...file.costs,
  ...costEntryOf(file, protocol),
  ...(durability === "none" ? { record: 0, sync: 0 } : {}),
});

export const costsUsed = (file: CostFile, protocol: CostedProtocol, durability: Durability): CostsUsed => ({
  name: file.name,
  source: file.source,
  micros: costsOf(file, protocol, durability),
  ...(file.offBy !== undefined && { offBy: file.offBy }),
  ...(file.implied && { implied: true }),
  ...(file.borrowed && { borrowed: true }),
  ...(file.calibrated && ownCostsOf(file, protocol) === undefined && { unmeasured: true }),
});

/**
 * Puts replicas, clients and checker on one machine. With 0 cores, each replica has its own and the others cost
 * nothing.
 */
export const sharedMachineOf = ({ load, judge: checker }: CostFile, cores: number): MachineSettings | null =>
  cores === 0 ? null : { cores, load: { ...noCosts, ...load }, checker: { ...noCosts, ...checker } };
