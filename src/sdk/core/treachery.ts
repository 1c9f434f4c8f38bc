import { noReplicas, type ReplicaSet } from "./ids.ts";

/** Describes how a traitor misbehaves at present. It is plain data, so it can be sent to threads and processes. */
export interface Treachery {
  /** If the replica has a twin, these peers are linked to it, and all others to the original. */
  readonly twin: ReplicaSet | null;
  /** The replicas that have twins. Among them, twins are linked to twins and originals to originals. */
  readonly twinned: ReplicaSet;
  readonly silentTo: ReplicaSet;
  /** The replica corrupts this share of its messages to these peers. */
  readonly corruptsTo: ReplicaSet;
  readonly corrupts: number;
  /** This share of its replies to clients has a wrong result. */
  readonly lies: number;
}

export const noTreachery: Treachery = {
  twin: null,
  twinned: noReplicas,
  silentTo: noReplicas,
  corruptsTo: noReplicas,
  corrupts: 0,
  lies: 0,
};
