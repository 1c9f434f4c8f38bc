/** Says what each option of the harness needs to have an effect, and finds one that has none. */
import { isReadOnly } from "../../../sdk/core/operation.ts";
import { settingName, settingValue, withoutOwner } from "../../../sdk/core/setting.ts";
import { firstOperationsOf } from "../../../hosts/plugins/demand.ts";
import { loadWorkload } from "../../../hosts/plugins/modules.ts";
import { withFiles } from "../../../hosts/plugins/option-files.ts";
import { UnusedSetting } from "../check/conflicts.ts";
import type { ImpliedFlags } from "../state/flags.ts";
import { harnessOptions, type HarnessOptions } from "../state/harness-options.ts";
import { limitsOf } from "../check/hosts.ts";
import { askOf, perProtocol } from "../state/per-protocol.ts";
import { clientsOf, type Plan } from "../planned.ts";
import { reachesHarness } from "../state/precedence.ts";
import { isProtocol, type SystemUnderTest } from "../draft/system-under-test.ts";

type Name = keyof HarnessOptions;

interface Need {
  readonly isMet: (plan: Plan, subject: SystemUnderTest) => boolean;
  /** The rest of the refusal: why the option has no effect, and what is allowed. */
  readonly reason: string;
  /** The flags and options that could meet the need. */
  readonly keys: readonly string[];
  /** These flags meet it. They are chosen unless the user has typed others. */
  readonly implies?: ImpliedFlags;
}

const need = (isMet: Need["isMet"], reason: string, meeting: ImpliedFlags | string[]): Need =>
  Array.isArray(meeting) ? { isMet, reason, keys: meeting } : { isMet, reason, keys: [], implies: meeting };

const noCluster = need(
  ({ cluster }) => cluster === null,
  "a running cluster has its own machines and links; allowed without --cluster",
  ["cluster"],
);

const simulator = (what: string, isMet: Need["isMet"] = ({ transport }) => transport === "sim"): Need[] => [
  noCluster,
  need(isMet, `only the simulator models ${what}, and this run is live; allowed with --transport sim`, {
    transport: "sim",
  }),
];

const liveRun = need(
  ({ transport }) => transport !== "sim",
  "a simulation has no processes or threads; allowed in run, sweep and saturate with --transport inproc or tcp",
  ["transport"],
);

const closedLoop = need(
  ({ openLoop }) => openLoop === null,
  "--rate determines when requests are sent; allowed without it",
  ["rate"],
);

const openLoop = need((plan) => plan.openLoop !== null, "this is an option of the open loop; allowed with --rate", [
  "rate",
]);

const snapshotReads = need(
  ({ readBy }) => readBy === "snapshot",
  "this is an option of snapshot reads; allowed with --read-by snapshot and a workload that reads",
  { "read-by": "snapshot" },
);

/** With any of these, some requests of a protocol that multicasts may still go to a single replica. */
const multicastsAll = ({ readBy, partitioning, transactions, scenario }: Plan, subject: SystemUnderTest): boolean =>
  subject.multicast === true && (subject.readBy ?? readBy) === "log" && !(partitioning ?? transactions ?? scenario);

/** The first need that is not met explains the refusal. An option without any has an effect on every protocol of paxbench. */
const needs: Readonly<Record<Name, readonly Need[]>> = {
  batch: [
    need(
      (plan, subject) => plan.harness.batch === 1 || subject.byzantine === true || !multicastsAll(plan, subject),
      "a request that its client sends to all replicas is a command of its own; allowed with another protocol",
      ["protocol"],
    ),
  ],
  requestTimeout: [],
  timeoutScale: [],
  think: [closedLoop],
  shift: [
    closedLoop,
    need((plan) => new Set(clientsOf(plan).sites).size > 1, "only one site has clients; allowed with more", [
      "total-clients",
      "replicas",
      "topology",
    ]),
  ],
  ask: [
    need(
      (plan, subject) => askOf(plan.harness, subject) !== "leader" || !multicastsAll(plan, subject),
      "the clients send each request to all replicas; allowed with another protocol",
      ["protocol"],
    ),
  ],
  arrivals: [openLoop],
  outstanding: [openLoop],
  packetLoss: [
    noCluster,
    need(
      ({ topology }) => topology !== null,
      "a loss costs a round trip between sites, and this run has none; allowed with --topology or --sites",
      [],
    ),
    need(({ sites }) => sites.length > 1, "only packets between sites are lost; allowed with more than one site", [
      "replicas",
    ]),
  ],
  // With 0, a live run can have a topology that has cards.
  nicMbps: simulator("network cards", ({ transport, harness }) => transport === "sim" || harness.nicMbps === 0),
  jitter: simulator("jitter"),
  diskSync: [
    ...simulator("disks"),
    need(
      ({ durability }) => durability === "fsync",
      "no replica of this run syncs a disk; allowed with --durability fsync",
      { durability: "fsync" },
    ),
  ],
  syncBlocks: [
    ...simulator("disks"),
    need(
      ({ durability, scenario }) =>
        durability === "fsync" || scenario?.steps.some(({ fault }) => fault.type === "slowDisk") === true,
      "no replica of this run syncs a disk; allowed with --durability fsync, or a scenario with the step slowDisk",
      { durability: "fsync" },
    ),
  ],
  cores: [
    ...simulator("shared cores"),
    need(({ costs }) => costs !== null, "without costs, work uses no cores; allowed with --costs other than none", [
      "costs",
    ]),
  ],
  generators: [noCluster, liveRun],
  tuning: [liveRun],
  transactions: [],
  epsilon: [],
  staleness: [snapshotReads],
  versions: [snapshotReads],
  split: [
    need(
      (_, { commutative }) => commutative === true,
      "only protocols that order commands by their keys split batches; allowed with one of those",
      ["protocol"],
    ),
    need(({ harness }) => harness.batch > 1, "with batch=1 there are no batches to split; allowed with more", [
      "batch",
      "protocol",
    ]),
  ],
  connections: [
    need(
      ({ transport }) => transport === "tcp",
      "threads and simulations have no connections; allowed in run, sweep and saturate with --transport tcp",
      { transport: "tcp" },
    ),
  ],
};

/** Returns the subjects for which `--set key=…` sets an option of the harness. There are none if the option is a plug-in's. */
export const systemsSetBy = ({ protocols, workload }: Plan, key: string): readonly SystemUnderTest[] =>
  reachesHarness(key, protocols, workload)
    ? protocols
    : protocols.filter((use) => perProtocol.some((name) => key === `${use.name}.${name}` && use[name] !== undefined));

function unmetNeed(plan: Plan, subject: SystemUnderTest, name: Name): Omit<Need, "isMet"> | undefined {
  if (limitsOf(plan, subject).harness?.includes(name) === false)
    return { reason: `${subject.name} is another program; allowed with protocols of paxbench`, keys: ["protocol"] };
  return needs[name].find(({ isMet }) => !isMet(plan, subject));
}

/** Returns whether `--set key=…` sets an option of the harness that has no effect on the runs of this subject. */
export const isUnusedBy = (plan: Plan, subject: SystemUnderTest, key: string): boolean =>
  systemsSetBy(plan, key).some(({ name }) => name === subject.name) &&
  unmetNeed(plan, subject, withoutOwner(key) as Name) !== undefined;

/** Returns whether a setting of the harness only leaves off what is off by default, as `jitter=0` does. Every run obeys that. */
export function asksNothing(setting: string): boolean {
  const name = withoutOwner(settingName(setting)) as Name;
  const option = harnessOptions[name];
  const isOff = !option.default || name === "ask" || name === "timeoutScale";
  return isOff && option.parse(settingValue(setting)) === option.default;
}

/** Returns what the setting lacks, if it has no effect on any run of the plan. */
export function needOf(plan: Plan, setting: string): Omit<Need, "isMet"> | undefined {
  const key = settingName(setting);
  // Flags may help a protocol, but not another program.
  const subjects = systemsSetBy(plan, key).toSorted((a, b) => Number(isProtocol(b)) - Number(isProtocol(a)));
  const unmet = subjects.map((subject) => unmetNeed(plan, subject, withoutOwner(key) as Name));
  return unmet[0] === undefined || unmet.includes(undefined) || asksNothing(setting) ? undefined : unmet[0];
}

export const unusedSettingsOf = (plan: Plan): UnusedSetting[] =>
  plan.typed.set.flatMap((setting) => {
    const unmet = needOf(plan, setting);
    if (unmet === undefined) return [];
    const key = settingName(setting);
    const lacking = needs[withoutOwner(key) as Name].filter(({ isMet }) => !isMet(plan, plan.protocols[0]!));
    const flags = lacking.flatMap(({ implies = {} }) => Object.keys(implies));
    return new UnusedSetting(setting, unmet.reason, [key, ...unmet.keys, ...flags]);
  });

export async function hasReads({ workload: { url, options } }: Plan): Promise<boolean> {
  const workload = await loadWorkload(url);
  return [...firstOperationsOf(workload, withFiles(workload, options))].some(isReadOnly);
}
