/** The messages and journal records of PBFT, and the statements that replicas sign. A slot is the paper's sequence number. */
import { bool, bytes, digest, list, nullable, replica, snapshotMessages, struct, uint, union } from "paxbench";
import type { Effects, Infer } from "paxbench";

/** A client's request. `id` is the hash that `onMulticast` gets with it. */
const request = struct({ id: uint, payload: bytes });
export type Request = Infer<typeof request>;

/** The requests of one slot. An empty batch is the paper's null request. */
export const batch = list(request);
export type Batch = Infer<typeof batch>;

/** The signatures of a quorum under one statement. */
const certificate = list(struct({ signer: replica, signature: bytes }));
export type Certificate = Infer<typeof certificate>;

/** A checkpoint with its proof (§4.3). That of slot 0 needs none. */
const stable = struct({ slot: uint, digest, certificate });
export type Stable = Infer<typeof stable>;

const proposal = { view: uint, slot: uint, digest };
const prePrepared = struct(proposal);
export type Proposal = Infer<typeof prePrepared>;

/** Without the option `signatures` the certificate is empty, as is every signature of a pre-prepare or prepare. */
const prepared = struct({ ...proposal, certificate });
export type Prepared = Infer<typeof prepared>;

/** `prepared` is the paper's P, in the order of slots. Without certificates, `prePrepared` (Q) stands in for them. */
const report = struct({ view: uint, stable, prepared: list(prepared), prePrepared: list(prePrepared) });
export type Report = Infer<typeof report>;

const viewChange = struct({ signer: replica, report, signature: bytes });
export type ViewChange = Infer<typeof viewChange>;

/** `viewChanges` is the paper's V. `prePrepares` is O, and begins after the latest stable checkpoint in V. */
const newView = { view: uint, viewChanges: list(viewChange), prePrepares: list(struct({ digest, signature: bytes })) };

/** What the digest of a checkpoint covers: the latest snapshot, and a hash chain of the batches since; see history.ts. */
const summary = struct({ snapshotSlot: uint, snapshot: digest, batches: digest });
export type Summary = Infer<typeof summary>;

/** The latest snapshot at a stable checkpoint. */
const certifiedState = { stable, summary, state: bytes };
export const transferredState = struct(certifiedState);

/** A replica vouches for a batch that it has executed. */
const claim = struct({ digest, size: uint });
export type Claim = Infer<typeof claim>;

/** Everything that is signed or hashed, except for batches and states. The tags keep one kind from passing for another. */
export const statements = union({
  /** The primary signs this for its pre-prepare, and a backup for its prepare. */
  prepare: proposal,
  checkpoint: { slot: uint, digest },
  viewChange: { report },
  summary: { summary },
  chain: { previous: digest, batches: list(digest) },
});
export type Statement = Infer<typeof statements>;

export const messages = union({
  // The normal case (§4.2).

  /** The primary sends this to itself, so that all requests that arrive together share a batch. */
  order: {},
  prePrepare: { view: uint, slot: uint, batch, signature: bytes },
  prepare: { ...proposal, signature: bytes },
  commit: proposal,
  /** This goes to a client, with a tentative result (§5.1). */
  tentative: { view: uint, slot: uint },

  // Checkpoints (§4.3) and view changes (§4.4).

  checkpoint: { slot: uint, digest, signature: bytes },
  viewChange: { report, signature: bytes },
  newView,

  // Catching up.

  status: {
    /** These fields hold the number of this status, and of the latest one that the sender has from the receiver. */
    round: uint,
    echo: uint,
    view: uint,
    isActive: bool,
    /** The sender would move to this view. */
    wanted: uint,
    stable: uint,
    /** It can send the state after the slot `base`, and the batches after `trimmed` up to `executed`. */
    base: uint,
    baseBytes: uint,
    trimmed: uint,
    executed: uint,
    /** It needs no claims up to this slot. */
    known: uint,
    /** These are the last slots of this view for which it has sent a prepare and a commit. A pre-prepare counts as a prepare. */
    highest: uint,
    prepared: uint,
    /** These are the slots in which it has missed the receiver's votes. */
    lostPrepares: list(uint),
    lostCommits: list(uint),
  },
  stable: { stable },
  /** The sender has executed these batches, from the slot `first` on. */
  executed: { first: uint, claims: list(claim) },
  fetchBatches: { slots: list(uint) },
  batches: { batches: list(struct({ slot: uint, batch })) },
  fetchState: { executed: uint },
  /** A snapshot is a `transferredState`. */
  ...snapshotMessages,
});
export type Message = Infer<typeof messages>;
export type MessageOf<T extends Message["type"]> = Extract<Message, { type: T }>;

export const records = union({
  /** This comes first. It has the cluster's first view, and the options on which the meaning of the journal depends. */
  created: { view: uint, checkpoint: uint, signatures: bool },
  /** The signature is the primary's. */
  prePrepared: { ...proposal, batch: nullable(batch), signature: bytes },
  prepared: { prepared },
  stable: { stable },
  /** The replica has left all earlier views. */
  viewChange: { view: uint },
  newView,
  /** The next slot is executed. Its batch is left out if a `prePrepared` record has it. */
  executed: { digest, batch: nullable(batch) },
  installed: certifiedState,
});
export type JournalRecord = Infer<typeof records>;
export type RecordOf<T extends JournalRecord["type"]> = Extract<JournalRecord, { type: T }>;

export const timers = ["status"] as const;
export type Timer = (typeof timers)[number];

export type Output = Required<Effects<Message, JournalRecord, Timer>>;
