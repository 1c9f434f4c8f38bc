/** A machine for tests, and its variants with planted mistakes. */
import { CommandError, defineMachine } from "paxbench/machine";

const bank = defineMachine({
  name: "bank",
  create: () => ({ balances: {}, stamps: {} }),
  keys: ({ type, from, to }) => (type === "balance" ? { reads: [from] } : { writes: [from, to] }),
  apply({ balances, stamps }, { type, from, to, amount }, { now, random }) {
    if (type === "balance") return [balances[from] ?? 10, stamps[from] ?? null];
    if ((balances[from] ?? 10) < amount) throw new CommandError("too poor");
    balances[from] = (balances[from] ?? 10) - amount;
    if (amount === 7) throw new Error("halfway");
    balances[to] = (balances[to] ?? 10) + amount;
    stamps[from] = [now, random()];
    return null;
  },
  snapshot: (state) => state,
  restore: (state) => state,
  workload: {
    next({ random }) {
      const [from, to] = [`a${random.below(6)}`, `a${random.below(6)}`];
      return random.below(3) === 0
        ? { type: "balance", from }
        : { type: "transfer", from, to, amount: 1 + random.below(8) };
    },
  },
});

export default bank;

const alsoDoing = (more) => ({
  ...bank,
  apply: (state, command, context) => (more(state, command), bank.apply(state, command, context)),
});
let applied = 0;

export const mistaken = {
  clock: {
    ...bank,
    apply: (state, command, { random }) => bank.apply(state, command, { now: new Date().getFullYear(), random }),
  },
  deadline: {
    ...bank,
    apply: (state, command, context) => [bank.apply(state, command, context), Date.now() > context.now],
  },
  promise: { ...bank, apply: async (state, command, context) => bank.apply(state, command, context) },
  result: { ...bank, apply: (state, command, context) => bank.apply(state, command, context) ?? new Set() },
  typo: { ...bank, apply: (state) => state.balance.a },
  chance: { ...bank, apply: (state, command, { now }) => bank.apply(state, command, { now, random: Math.random }) },
  variable: alsoDoing((state, { type, from }) => type === "transfer" && (state.stamps[`last ${from}`] = ++applied)),
  snapshot: { ...bank, snapshot: ({ balances }) => ({ balances, stamps: {} }) },
  read: alsoDoing((state, { type, from }) => type === "balance" && (state.stamps[from] = "seen")),
  failure: alsoDoing(
    (state, { type, from, amount }) =>
      type === "transfer" && (state.balances[from] ?? 10) < amount && (state.stamps[from] = "refused"),
  ),
  write: { ...bank, keys: ({ type, from }) => (type === "balance" ? { reads: [from] } : { writes: [from] }) },
  lookup: { ...bank, keys: (command) => (command.type === "balance" ? { reads: ["elsewhere"] } : bank.keys(command)) },
};
