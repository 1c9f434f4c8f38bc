/** The words and exit codes that the verdicts of `paxbench check` share. */

const checkFailed = 1;
const undecided = 3;

/** This format is paxbench's own, so it is not mentioned in the output. */
export const plainest = "JSON; in the order of lines";

export const reached = { time: "the time is up (--timeout)", memory: "the memory is used up (--memory)" } as const;

export const caveat = (vacuous: string | null): string =>
  vacuous === null ? "" : `; this proves nothing, because ${vacuous}`;

export const exitCodeOf = (holds: boolean | "unknown"): number =>
  holds === "unknown" ? undecided : holds ? 0 : checkFailed;

export const counted = (count: number, noun: string): string =>
  `${count.toLocaleString("en-US")} ${noun}${count === 1 ? "" : "s"}`;
