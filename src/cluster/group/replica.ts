/** Creates the engine of one replica for any host, and starts one that has a journal to itself. */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import type { Crypto } from "../../sdk/core/crypto.ts";
import type { Micros, ReplicaId } from "../../sdk/core/ids.ts";
import { createRandom } from "../../sdk/core/random.ts";
import { Engine } from "../engine/engine.ts";
import type { EngineSettings } from "../engine/env.ts";
import type { EngineHost, Observer } from "../engine/host.ts";
import { TraitorEngine } from "../engine/traitor.ts";
import type { GroupId, GroupSpec } from "./spec.ts";

/** The replicas of one node share these settings. */
export interface NodeSettings extends Pick<EngineSettings, "split" | "protocolBatch" | "sharesTurns"> {
  readonly seed: number;
  /** The most requests in one command. */
  readonly batch: number;
  /** The replicas of the node's groups, by their distance from its own, which comes first. */
  readonly nearest: readonly ReplicaId[];
  /** How often the node was started before on the same journals. */
  readonly incarnation: number;
  /** See `Env.probe`. */
  readonly probe?: ((state: string) => void) | undefined;
  /** This is true if the run has traitors. Replicas of a Byzantine protocol can always become one. */
  readonly mayBetray?: boolean | undefined;
  /** Returns `Env.crypto`. It is called only for a Byzantine protocol. */
  readonly cryptoOf?: ((group: GroupId, self: ReplicaId) => Crypto) | undefined;
}

/** Returns a name for one incarnation of a replica, from which its random streams are derived. */
export const incarnationName = (group: GroupId, self: ReplicaId, incarnation: number): string =>
  `${self}.${incarnation}${group === 0 ? "" : ` of group ${group}`}`;

export const createEngine = (
  spec: GroupSpec,
  group: GroupId,
  self: ReplicaId,
  {
    seed,
    batch,
    split,
    protocolBatch,
    sharesTurns,
    nearest,
    incarnation,
    probe,
    mayBetray = false,
    cryptoOf,
  }: NodeSettings,
  host: EngineHost & Observer,
): Engine => {
  const { byzantine } = capabilitiesOf(spec.protocol);
  const settings = {
    self,
    replicas: spec.nodes.length,
    members: spec.members,
    nearest,
    initialLeader: spec.initialLeader,
    random: createRandom(seed, `replica ${incarnationName(group, self, incarnation)}`),
    incarnation,
    machine: (isSpeculative?: boolean) => {
      const machine = spec.machine(isSpeculative);
      machine.watchScans?.((records) => host.returned?.(records));
      return machine;
    },
    ranges: spec.ranges,
    batch,
    split,
    protocolBatch,
    sharesTurns,
    probe,
    crypto: byzantine ? cryptoOf!(group, self) : undefined,
  };
  return new (byzantine || mayBetray ? TraitorEngine : Engine)(spec.protocol, spec.options, settings, host, host);
};

/**
 * Restores a new engine from its journal's records, and starts it. In between, `replace` gets the compacted records that
 * may take the journal's place, if the protocol provides them.
 */
export const startEngine = (
  engine: Engine,
  records: Iterable<Uint8Array>,
  replace: ((compacted: Iterable<Uint8Array>) => void) | null,
  now: Micros,
): void => {
  engine.restore(records, now);
  const compacted = replace === null ? null : engine.compacted();
  if (compacted !== null) replace!(compacted);
  engine.start(now);
};
