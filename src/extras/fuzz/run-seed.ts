/** Runs a seed in the mode that its limits name. */
import type { SimulationHooks } from "../../hosts/sim/world.ts";
import { isWalked, type CaseLimits, type FuzzCase } from "./case.ts";
import { runCase, type CaseOutcome, type Subject } from "./run-case.ts";
import { timedCaseOf } from "./timed.ts";
import { walkSeed } from "./walked.ts";

/** Only a case with gateways gives a promise. Their code is loaded when the first one needs it. */
export const runTimed = (
  subject: Subject,
  fuzzCase: FuzzCase,
  hooks: SimulationHooks = {},
): CaseOutcome | Promise<CaseOutcome> =>
  fuzzCase.gateways === undefined
    ? runCase(subject, fuzzCase, hooks)
    : import("./gateways/run.ts").then(({ runWithGateways }) => runWithGateways(subject, fuzzCase, hooks));

export const runSeed = (
  subject: Subject,
  seed: number,
  limits: CaseLimits,
  onWalk?: () => void,
): CaseOutcome | Promise<CaseOutcome> =>
  isWalked(limits.mode)
    ? walkSeed(subject, seed, limits, onWalk)
    : runTimed(subject, timedCaseOf(subject, seed, limits));
