/** The fields from which a script learns what an answer says of a run. They come from the functions that the answer calls. */
import { rankedLatencyOf } from "../result/metric.ts";
import type { RunResult } from "../result/result.ts";
import { isStopped } from "./served.ts";

export const answerFieldsOf = (run: RunResult): Required<Pick<RunResult, "siteMean" | "stopped">> => ({
  siteMean: { mean: rankedLatencyOf("mean")(run), p50: rankedLatencyOf("p50")(run) },
  stopped: isStopped(run),
});
