/** Reports a load's progress in filling the store to the coordinator. */
import type { Preparing } from "../../../cluster/client/preparing.ts";
import type { NodeRuntime } from "./runtime.ts";

/**
 * Returns a function that reports at most once for each percent. `preparing` is null if there is nothing to prepare.
 */
export const preparationReporter = (
  preparing: Preparing | null,
  runtime: Pick<NodeRuntime, "report">,
): (() => void) => {
  let reported = -1;
  return () => {
    const { done, count } = preparing ?? { done: 0, count: 0 };
    const hundredths = count === 0 ? 100 : Math.floor((done / count) * 100);
    if (hundredths === reported) return;
    reported = hundredths;
    runtime.report({ type: "prepared", done, count });
  };
};
