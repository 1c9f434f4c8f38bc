/** The entry point `"paxbench/check"`: checkers for what the clients of any system observed. */
export { checkLinearizability, type Verdict } from "./linearizability/check.ts";
export type { Limits } from "./linearizability/limits.ts";
export type { Placed, Witness } from "./linearizability/witness.ts";

// Models of your own objects.
export { defineModel, type Observed, type SequentialObject } from "./linearizability/define-model.ts";
export type { Interval, Model } from "./linearizability/model.ts";

// The model of a key-value store, and its histories.
export { kv } from "./linearizability/kv.ts";
export { readHistory, type HistoryEvent } from "./history-reader.ts";
export type { FieldMap } from "./foreign/names.ts";
export { whyVacuous } from "./vacuous.ts";
export type { HistoryOperation } from "./history.ts";
export { checkSequential, type SequentialVerdict, type SequentialWitness } from "./sequential/check.ts";

// The checker of watches and topics.
export { checkStreams, judgeStreams, type StreamEvent, type StreamViolation, type Subscription } from "./streams.ts";
