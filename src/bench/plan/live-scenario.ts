/** Lists the faults that each live host can inject, and refuses scenarios that need others. */
import { UsageError } from "../../sdk/core/errors.ts";
import { millisecond } from "../../sdk/core/ids.ts";
import { traitorSteps, type Fault, type Scenario } from "../../cluster/faults/scenario.ts";

const links: readonly Fault["type"][] = [
  "cut",
  "loss",
  "duplicate",
  "reorder",
  "delay",
  "isolate",
  "only",
  "partition",
];
const members: readonly Fault["type"][] = ["members", "add", "remove", "replace"];
const possible = {
  inproc: ["pause", ...links, ...traitorSteps, ...members, "transfer", "snapshot", "move", "heal"],
  tcp: [
    "crash",
    "damage",
    "restart",
    "pause",
    ...links,
    ...traitorSteps,
    ...members,
    "transfer",
    "snapshot",
    "move",
    "heal",
  ],
  "a node of exec:": ["crash", "restart", "wipe", "pause", ...links, "heal"],
  "an external system": ["crash", "restart", "pause", "transfer", "heal"],
} as const satisfies Readonly<Record<string, readonly Fault["type"][]>>;

/** Throws a `UsageError` that names the first step that this host cannot perform, and says what is allowed. */
export const refuseUnlessLive = ({ name, steps }: Scenario, where: keyof typeof possible, journal: boolean): void => {
  const allowed: readonly Fault["type"][] = possible[where];
  for (const [index, { at, fault }] of steps.entries()) {
    const reason = !allowed.includes(fault.type)
      ? `${where} cannot do that; it can ${allowed.join(", ")}`
      : fault.type === "restart" && !journal
        ? "a replica comes back on its journal; allowed with --durability wal or fsync"
        : fault.type === "damage" && !journal
          ? "no replica keeps a journal; allowed with --durability wal or fsync"
          : fault.type === "crash" && fault.unsynced !== undefined && where !== "tcp"
            ? "what a kill leaves is not ours to choose; allowed without unsynced"
            : namesAsked(fault)
              ? "who was asked last, only the simulator knows; allowed: leader, follower, a number"
              : null;
    if (reason !== null)
      throw new UsageError(`--scenario ${name}: step ${index + 1}, ${fault.type} at ${at / millisecond}ms: ${reason}`);
  }
};

const namesAsked = (fault: Fault): boolean => Object.values(fault).flat(2).includes("asked");
