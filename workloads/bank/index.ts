/**
 * Transfers between accounts, and audits that read all accounts and check their total (Bernstein, Hadzilacos and Goodman,
 * Concurrency Control and Recovery in Database Systems, §1.1). A transfer is two transactions: one reads both accounts, and the
 * next writes them on the condition that they have not changed. An account that was never written has the opening balance.
 */
import {
  defineWorkload,
  drawRanges,
  keyInRange,
  rangeSplits,
  readOf,
  share,
  UsageError,
  wholeNumber,
  type ClientEnv,
  type Draw,
  type OperationResult,
  type OperationSource,
  type TxnResult,
} from "paxbench";

interface Settings {
  readonly accounts: number;
  readonly audits: number;
  readonly crossGroup: number;
}

type Value = Uint8Array | null;

const openingBalance = 100;
const maxAmount = 20;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** A value is a balance followed by its writer, so that no two are equal. */
const balanceOf = (value: Value): number =>
  value === null ? openingBalance : Number(decoder.decode(value).split(" ")[0]);

const valuesIn = (result: OperationResult): Value[] => (result as TxnResult).results.map(({ value }) => value);

const create = (
  { client, random, partitions = 1 }: ClientEnv,
  { accounts, audits, crossGroup }: Settings,
): OperationSource => {
  const keyOf = (account: number): string => keyInRange(account % partitions, account);
  const accountIn = (range: number): number =>
    range + partitions * random.below(Math.ceil((accounts - range) / partitions));
  /** The transfers whose accounts have been read. */
  const pending: { readonly keys: readonly string[]; readonly values: readonly Value[] }[] = [];

  const audit = (): Draw => ({
    operation: readOf(Array.from({ length: accounts }, (_, account) => keyOf(account))),
    shared: true,
    audit(result) {
      const total = valuesIn(result).reduce((sum, value) => sum + balanceOf(value), 0);
      const expected = accounts * openingBalance;
      return total === expected
        ? null
        : `client ${client} found a total of ${total} in the bank, which has ${expected}`;
    },
  });

  const read = (): Draw => {
    const [from, to = from] = drawRanges(random, partitions, crossGroup) as [number, number?];
    const payer = accountIn(from);
    let payee = payer;
    while (payee === payer) payee = accountIn(to);
    const keys = [keyOf(payer), keyOf(payee)];
    return {
      operation: readOf(keys),
      shared: true,
      onResult: (result) => pending.push({ keys, values: valuesIn(result) }),
    };
  };

  return {
    next(sequence) {
      const transfer = pending.shift();
      if (transfer === undefined) return random.unit() < audits ? audit() : read();
      const { keys, values } = transfer;
      const amount = Math.min(1 + random.below(maxAmount), balanceOf(values[0]!));
      const operations = [-amount, amount].map((change, at) => ({
        type: "cas" as const,
        key: keys[at]!,
        expected: values[at]!,
        value: encoder.encode(`${balanceOf(values[at]!) + change} ${client}.${sequence}`),
      }));
      return { operation: { type: "txn", operations }, shared: true };
    },
  };
};

export default defineWorkload<Settings>({
  name: "bank",
  summary: "transfers between accounts and audits of their total, checked for strict serializability",
  source: "Bernstein, Hadzilacos, Goodman: Concurrency Control and Recovery in Database Systems, 1987, §1.1",
  model: "rw-register",
  options: {
    accounts: {
      ...wholeNumber(200, 2, 100_000, "number of accounts, which are spread evenly over the ranges"),
      tries: [8, 12, 40],
    },
    audits: {
      ...share(0.01, "probability that a client reads all accounts, in all ranges, instead of beginning a transfer"),
      tries: [0.1, 0.3],
    },
    crossGroup: {
      ...share(0.1, "with --partitions: fraction of transfers between accounts of two ranges"),
      tries: [0.5, 1],
    },
  },
  splits(partitions, { accounts }) {
    if (accounts >= 2 * partitions) return rangeSplits(partitions);
    throw new UsageError(
      `--set accounts=${accounts}: each of ${partitions} ranges needs two; allowed: ${2 * partitions} or more`,
    );
  },
  create,
});
