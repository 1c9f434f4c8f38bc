export default {
  name: "dice",
  create: () => [],
  keys: (command) => (command === "list" ? { reads: ["rolls"] } : { writes: ["rolls"] }),
  apply(rolls, command, { now, random }) {
    if (command !== "list") rolls.push({ now, numbers: Array.from({ length: command }, () => random()) });
    return rolls;
  },
  snapshot: (rolls) => rolls,
  restore: (rolls) => rolls,
  workload: { next: ({ random }) => random.below(3) || "list" },
};
