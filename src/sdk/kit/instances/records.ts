/** Turns the instances of a log into journal records, for journal compaction and snapshots. */
import { instanceOfKey, type Instance } from "./instance.ts";
import type { InstanceLog } from "./log.ts";
import type { JournalRecord, Span } from "./messages.ts";

/**
 * Yields the records that restore a log: for each instance its last vote or its commit, and any higher ballot joined
 * since. They are sorted by number across all leaders, so that a restored command finds its dependencies.
 */
export const recordsOf = function* (log: InstanceLog): Generator<JournalRecord> {
  for (const instance of log.all()) {
    const { leader, number, ballot, votedBallot } = instance;
    yield recordOf(instance);
    if (ballot > votedBallot) yield { type: "joined", leader, number, ballot };
  }
  for (const [key, ballot] of log.joined) yield { type: "joined", ...instanceOfKey(key), ballot };
};

export const recordOf = ({
  status,
  isCommitted,
  leader,
  number,
  votedBallot: ballot,
  command,
  seq,
  deps,
  quorum,
}: Instance): JournalRecord => {
  if (isCommitted) return { type: "committed", leader, number, ballot, command, seq, deps };
  if (status === "accepted") return { type: "accepted", leader, number, ballot, command, seq, deps };
  return { type: "preAccepted", leader, number, ballot, command, seq, deps, quorum };
};

/** Returns the instances that satisfy `isOne`, as ranges of numbers sorted by leader. */
export const spansOf = (log: InstanceLog, isOne: (instance: Instance) => boolean): Span[] => {
  const spans: { leader: number; first: number; last: number }[] = [];
  for (const [leader, trimmed] of log.trimmed.entries()) {
    for (const instance of log.between(leader, trimmed + 1)) {
      if (!isOne(instance)) continue;
      const { number } = instance;
      const span = spans.at(-1);
      if (span?.leader === leader && span.last === number - 1) span.last = number;
      else spans.push({ leader, first: number, last: number });
    }
  }
  return spans;
};
