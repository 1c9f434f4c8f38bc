/** The options of MultiPaxos, which `--set` changes. */
import {
  flag,
  leadershipTransferOptions,
  milliseconds,
  quorumOptions,
  readOptions,
  retentionOptions,
  snapshotOptions,
  ThriftyQuorum,
  type LeaderServiceOptions,
} from "paxbench";

export const options = {
  heartbeat: milliseconds(100, 1, 60_000, "interval of the leader's heartbeats, ms"),
  electionTimeout: milliseconds(
    1000,
    2,
    600_000,
    "minimum election timeout, ms; each timeout is random, up to twice this value",
  ),
  preVote: { ...flag(true, "PreVote: ask whether an election could be won before raising the ballot"), tries: [false] },
  checkQuorum: {
    ...flag(
      true,
      "a leader steps down without replies from a phase-2 quorum; its followers promise no other candidate",
    ),
    tries: [false],
  },
  phase2Quorum: { ...quorumOptions.phase2Quorum, tries: [1, 2, 3] },
  tellAll: {
    ...flag(false, "2b to all: acceptors send their votes to every replica, which then need not wait for the leader"),
    tries: [true],
  },
  ...retentionOptions,
  ...snapshotOptions,
  ...readOptions,
  ...leadershipTransferOptions,
  ...ThriftyQuorum.options,
};

export interface Options extends LeaderServiceOptions {
  readonly heartbeat: number;
  readonly electionTimeout: number;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  readonly phase2Quorum: number;
  readonly tellAll: boolean;
  readonly thrifty: boolean;
}
