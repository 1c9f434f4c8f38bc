/** Plans commands without running them, and describes each outcome, so that two versions of planning can be compared. */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { parse } from "@oclif/core/parser";

/** Each value takes another path through planning. Built-in plans have the usual ones already. */
export const flags = [
  "-p raft",
  "-p all",
  "-p leaderless",
  "-p raft,craq",
  "-p exec:/bin/cat",
  "--workload ycsb",
  "--workload list-append",
  "--conflict 0.3",
  "--replicas 1",
  "--replicas 3",
  "--replicas 7",
  "--spares 1",
  "--partitions 2",
  "--spread",
  "--manager-replicas 1",
  "--clients 3",
  "--total-clients 1",
  "--rate 500",
  "--transport sim",
  "--transport inproc",
  "--transport tcp",
  "--replica-cpu auto",
  "--replica-cpu 1",
  "--topology lan",
  "--topology even-900ms",
  "--topology lan-10gbps",
  "--topology even-20ms@E",
  "--sites us-east-1,eu-west-1,ap-northeast-1",
  "--leader worst",
  "--duration 1s",
  "--repeat 1",
  "--paired",
  "--explain",
  "--history",
  "--scenario leader-crash",
  "--scenario leader-isolated",
  "--scenario leader-busy",
  "--scenario leader-slow-clock",
  "--scenario replace-one",
  "--scenario ring",
  "--scenario manager-crash",
  "--costs even",
  "--durability none",
  "--durability wal",
  "--read-by lease",
  "--read-by local",
  "--read-by snapshot",
  "--set reads=0.5",
  "--set batch=1",
  "--set think=1ms",
  "--set ask=own",
  "--set jitter=100",
  "--set diskSync=1ms",
  "--set cores=2",
  "--set generators=2",
  "--set staleness=10ms",
  "--set connections=per-client",
  "--set timeoutScale=2",
  "--set phase2Quorum=2",
];

/** Returns `run` with each flag and each pair of flags, and each plan alone and with each flag. */
export const commandsFor = (plans: readonly string[]): string[] => [
  ...flags.flatMap((flag, index) => ["", ...flags.slice(index + 1)].map((other) => `run ${flag} ${other}`.trim())),
  ...plans.flatMap((plan) => ["", ...flags].map((flag) => `sweep --plan ${plan} ${flag}`.trim())),
];

export interface Outcome {
  readonly refusal?: string;
  /** A digest of all that the runs depend on. */
  readonly experiment?: string;
  /** The main settings, which show how two experiments differ. */
  readonly summary?: string;
  readonly notices: readonly string[];
}

/** Returns a function that plans a command with the code of `checkout`. */
export async function plannerIn(checkout: string): Promise<(command: string) => Promise<Outcome>> {
  const load = (path: string) => import(join(checkout, "src", path));
  const [{ planRun }, { planSweep }] = [await load("cli/run/plan.ts"), await load("bench/sweep/plan.ts")];
  const [{ typedIn }, { onNotice }] = [await load("cli/run-flags.ts"), await load("sdk/text/notices.ts")];
  const planned = async ([name, ...argv]: string[]) => {
    const parsed = await parse(argv, { flags: (await load(`cli/commands/${name}.ts`)).default.flags });
    const { vary, plan, ...rest } = parsed.flags;
    const typed = typedIn(parsed.flags, parsed.metadata);
    if (name === "run") return { points: [{ plan: await planRun(rest, typed) }] };
    return planSweep({ flags: rest, typed, vary, plan }, process.cwd());
  };
  const portable = (text: string): string => text.replaceAll(checkout, "");
  return async (command) => {
    const notices: string[] = [];
    onNotice((text: string) => notices.push(portable(text)));
    try {
      const sweep = await planned(command.split(" "));
      const digest = createHash("sha256").update(portable(JSON.stringify(sweep, comparable)));
      return { experiment: digest.digest("hex").slice(0, 12), summary: summaryOf(sweep), notices };
    } catch (error) {
      if (!(error instanceof Error) || !(error.name === "UsageError" || "oclif" in error)) throw error;
      return { refusal: portable(error.message), notices: [] };
    }
  };
}

/** Sorts the fields, and leaves out the digests of code. The order of the implied flags and of the absent protocols means nothing. */
function comparable(key, value) {
  if (key === "source") return undefined;
  if (key === "chosen") return value?.split(/ (?=--)/).sort();
  if (key === "leftOut") return value?.toSorted();
  if (value?.constructor !== Object) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function summaryOf({ points, axes, asked }): string {
  const { protocols, transport, durability, replicas, typed } = points.at(-1).plan;
  return [
    `${protocols.length} protocols, ${transport}, ${durability}, ${replicas} replicas`,
    typed.chosen && `implied ${typed.chosen}`,
    ...(axes ?? []).map(({ key, texts }) => `${texts.length} × ${key}`),
    asked?.question && "a question",
  ]
    .filter(Boolean)
    .join("; ");
}
