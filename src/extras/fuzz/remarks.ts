/** Decides when a lack of progress in the modes `narrow` and `progress` is a failure, and when it is only a remark. */
import { isBuiltIn } from "../../hosts/plugins/modules.ts";
import { numericOptionsOf } from "./steady.ts";
import type { SubjectSpec } from "./task.ts";

/**
 * Only built-in code promises progress there, because a correct protocol need not pace its messages. It does so with its
 * default timeouts and limits, for which the links of those modes are sized.
 */
export const promisesProgress = ({ protocol, workload, options, workloadOptions, typed = [] }: SubjectSpec): boolean =>
  isBuiltIn(protocol) &&
  isBuiltIn(workload) &&
  !numericOptionsOf({ ...options, ...workloadOptions }).some((name) => typed.includes(name));
