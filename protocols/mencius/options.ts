/** The options of Mencius. */
import {
  flag,
  milliseconds,
  retentionOptions,
  snapshotOptions,
  type RetentionOptions,
  type SnapshotOptions,
} from "paxbench";

export const options = {
  outOfOrder: {
    ...flag(false, "execute a command before earlier undecided ones if it commutes with them"),
    tries: [true],
  },
  suspect: milliseconds(1000, 10, 600_000, "timeout after which a silent replica's slots are revoked, ms"),
  skipDelay: {
    ...milliseconds(
      5,
      1,
      600_000,
      "how long a replica that skips its turn waits for another message to carry that news, ms",
    ),
    scales: false,
  },
  ...retentionOptions,
  ...snapshotOptions,
};

export interface Options extends RetentionOptions, SnapshotOptions {
  readonly outOfOrder: boolean;
  readonly suspect: number;
  readonly skipDelay: number;
}
