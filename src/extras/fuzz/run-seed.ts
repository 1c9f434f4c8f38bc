/** Runs a seed in the mode that its limits name. */
import type { CaseLimits } from "./case.ts";
import { runCase, type CaseOutcome, type Subject } from "./run-case.ts";
import { timedCaseOf } from "./timed.ts";
import { walkSeed } from "./walked.ts";

export const runSeed = (subject: Subject, seed: number, limits: CaseLimits): CaseOutcome =>
  limits.mode === "steps" ? walkSeed(subject, seed, limits) : runCase(subject, timedCaseOf(subject, seed, limits));
