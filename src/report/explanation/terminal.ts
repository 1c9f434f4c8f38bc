/** Prints the two explained requests at each protocol's site with the highest p99, on one screen for each protocol. */
import type { RunResult } from "../../bench/result/result.ts";
import { timeParts } from "../../hosts/sim/explain/steps.ts";
import { figure } from "../terminal/table.ts";
import { prose } from "../terminal/terminal.ts";
import { number } from "../text.ts";
import {
  type Chain,
  chainsOf,
  headingAbove,
  longestSteps,
  partTitles,
  requestTitle,
  runTitle,
  slowestRequests,
  slowestRun,
  stepText,
} from "./words.ts";

const screenLines = 22;

/** Of several runs of a protocol, it shows the one with the slowest request. */
export function explanations(runs: readonly RunResult[]): string[] {
  const explained = runs.filter(({ explanation }) => explanation?.measured);
  return Array.from(
    Map.groupBy(explained, ({ protocol }) => protocol),
    ([name, own]) => screenOf(name, slowestRun(own)),
  );
}

function screenOf(name: string, run: RunResult, count = screenLines): string {
  const { meanMs } = run.explanation!;
  const parts = timeParts
    .filter((part) => meanMs[part] > 0)
    .map((part) => `${partTitles[part]} ${number(meanMs[part])}`);
  const text = [
    `${runTitle(name, run)}: where the time goes, in ms`,
    `mean over all requests, not over sites: ${parts.join(" · ")}`,
    ...chainsOf(slowestRequests(run)).flatMap((request) => linesOf(request, count)),
  ].join("\n");
  return count > 1 && prose(text, 80).split("\n").length > screenLines ? screenOf(name, run, count - 1) : prose(text);
}

const line = (ms: number, text: string): string => `${figure(ms).padStart(8)}  ${text}`;

function linesOf(request: Chain, count: number): string[] {
  const { kept, rest } = longestSteps(request.steps, count);
  const steps = kept.flatMap((step, index) => {
    const heading = headingAbove(kept, index);
    return [...(heading ? [`  ${heading}`] : []), line(step.ms, stepText(step))];
  });
  return [
    `${requestTitle(request)} (the site with the highest p99):`,
    ...steps,
    ...rest.map(([ms, text]) => line(ms, text)),
  ];
}
