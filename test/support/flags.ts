import type { RunFlags } from "../../src/bench/plan/state/flags.ts";
import { runDefaults } from "../../src/bench/plan/state/flags.ts";

/** As the command line fills them in; simulated, where nothing else is given. */
export const flagsOf = (given: Partial<RunFlags> = {}): RunFlags => ({
  ...runDefaults,
  protocol: ["raft"],
  transport: "sim",
  set: [],
  ...given,
});
