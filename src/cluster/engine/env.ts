/** The settings that a host gives an engine, and the `Env` that the engine's protocol sees. */
import type { Crypto } from "../../sdk/core/crypto.ts";
import { firstReplicas, withoutReplica, type Micros, type ReplicaId, type ReplicaSet } from "../../sdk/core/ids.ts";
import type { Env } from "../../sdk/core/protocol.ts";
import type { Random } from "../../sdk/core/random.ts";
import type { StateMachine } from "./machine.ts";
import type { RangeSettings } from "./range-router.ts";
import { EngineTurn } from "./turn.ts";
import type { Split } from "./split.ts";

export interface EngineSettings {
  readonly self: ReplicaId;
  readonly replicas: number;
  /** Creates the empty state machine of this incarnation, or its copy for `Effects.speculate`, which no checker may watch. */
  readonly machine: (isSpeculative?: boolean) => StateMachine;
  /** If this is set, the group is a partition, and `machine` creates the state of one range. */
  readonly ranges?: RangeSettings | undefined;
  /** The members of a new cluster. By default all replicas are members. */
  readonly members?: ReplicaSet;
  /** All replicas, sorted by their round-trip time from this one, which comes first. */
  readonly nearest: readonly ReplicaId[];
  readonly initialLeader: ReplicaId;
  readonly random: Random;
  /** See `Env.crypto`. */
  readonly crypto?: Crypto | undefined;
  /** The number of earlier starts of this replica on the same journal. */
  readonly incarnation: number;
  /** The largest number of requests in one command. */
  readonly batch: number;
  /** The default is `always`. */
  readonly split?: Split | undefined;
  /** See `Env.batch`. The default is `batch`. A host without turns sets that to 1, but requests can still queue in a protocol. */
  readonly protocolBatch?: number | undefined;
  /** If this is false, the protocol gets no `Env.turn`. */
  readonly sharesTurns?: boolean | undefined;
  /** See `Env.probe`. */
  readonly probe?: ((state: string) => void) | undefined;
}

/** An incarnation can create this many commands before their ids reach those of the next one. */
const commandsPerIncarnation = 2 ** 30;

export const firstCounterOf = ({ incarnation }: EngineSettings): number => incarnation * commandsPerIncarnation + 1;

/** The engine sets `now` before each step. */
export class MutableEnv implements Env {
  now: Micros = 0;
  declare readonly everyone: ReplicaSet;
  declare readonly others: ReplicaSet;
  declare readonly self: ReplicaId;
  declare readonly replicas: number;
  declare readonly members: ReplicaSet;
  declare readonly nearest: readonly ReplicaId[];
  declare readonly initialLeader: ReplicaId;
  declare readonly random: Random;
  declare readonly batch: number;
  declare readonly turn?: EngineTurn;
  declare copyPending?: NonNullable<Env["copyPending"]>;
  declare isPending?: NonNullable<Env["isPending"]>;
  declare readonly crypto?: Crypto;
  declare readonly probe?: (state: string) => void;

  constructor(settings: EngineSettings) {
    this.self = settings.self;
    this.replicas = settings.replicas;
    this.everyone = firstReplicas(settings.replicas);
    this.others = withoutReplica(this.everyone, settings.self);
    this.members = settings.members ?? this.everyone;
    this.nearest = settings.nearest;
    this.initialLeader = settings.initialLeader;
    this.random = settings.random;
    this.batch = settings.protocolBatch ?? settings.batch;
    if (settings.batch > 1 && settings.sharesTurns !== false)
      this.turn = new EngineTurn(settings.self, firstCounterOf(settings));
    if (settings.crypto !== undefined) this.crypto = settings.crypto;
    if (settings.probe !== undefined) this.probe = settings.probe;
  }
}
