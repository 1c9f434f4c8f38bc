/**
 * The core workloads of YCSB (Cooper, Silberstein, Tam, Ramakrishnan, Sears: "Benchmarking Cloud Serving Systems with
 * YCSB", SoCC'10, Table 2, and its core properties files), with their load phase. Each client stands for a YCSB process
 * with one thread. It knows the loaded records and its own inserts, which `latest` draws from, so in a closed loop it
 * never asks for a missing record.
 *
 * The differences from YCSB are:
 * - A record is one value as long as all its fields, and an update writes all of it, as in YCSB's bindings for stores
 *   without fields.
 * - A read-modify-write is one transaction.
 * - Records are loaded in transactions of many.
 * - Inserts do not shift the popularity of the loaded records.
 */
import {
  createRandom,
  defineWorkload,
  inputLimits,
  mebibyte,
  mixBits,
  uniqueValue,
  UsageError,
  type ClientEnv,
  type KeyOperation,
  type OperationSource,
  type Preparation,
  type Random,
} from "paxbench";
import { lengthsBy, recordsBy } from "./distributions.ts";
import { properties, rareDefaults, type Settings } from "./properties.ts";
import { mixOf, options } from "./settings.ts";

/** The most records and bytes in one transaction of the load phase. Few stores accept more. */
const [loadedAtOnce, bytesAtOnce] = [32, 2 ** 18];

/** Derives what all clients have in common from the settings. May throw a `UsageError`. */
const tableOf = (settings: Settings) => {
  const rare = { ...rareDefaults, ...settings };
  const { fields, fieldBytes, maxScan } = settings;
  const fieldLength = lengthsBy(rare.fieldlengthdistribution, rare.minfieldlength, fieldBytes, "field");
  return {
    rare,
    /**
     * Keys are hashed by default, so neighbouring ranks are not neighbouring keys. Ten digits make them sort
     * numerically.
     */
    keyOf: (record: number): string =>
      `user${String(rare.insertorder === "hashed" ? mixBits(record) : record).padStart(10, "0")}.${record}`,
    scanLength: lengthsBy(rare.scanlengthdistribution, rare.minscanlength, maxScan, "scan"),
    recordLength: (random: Random): number => {
      let length = 0;
      for (let field = 0; field < fields; field++) length += fieldLength(random);
      return length;
    },
  };
};

const prepare = (settings: Settings): Preparation => {
  const { records, fields, fieldBytes } = settings;
  const longest = fields * fieldBytes;
  if (records * longest > inputLimits.records) {
    throw new UsageError(
      `ycsb: ${records} records of ${longest} bytes; allowed: ${inputLimits.records / mebibyte} MiB in all, because replicas keep them in memory`,
    );
  }
  const { keyOf, recordLength } = tableOf(settings);
  const atOnce = Math.min(loadedAtOnce, Math.max(1, Math.floor(bytesAtOnce / longest)));
  return {
    count: Math.ceil(records / atOnce),
    operation(index) {
      const [first, random] = [index * atOnce, createRandom(index, "records")];
      const operations = Array.from({ length: Math.min(atOnce, records - first) }, (_, i): KeyOperation => ({
        type: "put",
        key: keyOf(first + i),
        value: uniqueValue(index, 0, recordLength(random)),
      }));
      return operations.length === 1 ? operations[0]! : { type: "txn", operations };
    },
  };
};

const create = (env: ClientEnv, settings: Settings): OperationSource => {
  const { client, clients, random } = env;
  const { records, request } = settings;
  const { rare, keyOf, scanLength, recordLength } = tableOf(settings);
  const mix = mixOf(settings.mix)!;
  const drawRecord = recordsBy(request === "mix" ? mix.request : request, records, rare, env);
  let known = records;

  const put = (key: string, sequence: number): KeyOperation => ({
    type: "put",
    key,
    value: uniqueValue(client, sequence + 1, recordLength(random)), // distinct from loaded values
  });

  return {
    next(sequence) {
      let draw = random.unit() - mix.insert;
      const record = draw < 0 ? known++ : drawRecord(known);
      const shared = record < records;
      const key = keyOf(shared ? record : records + client + (record - records) * clients);
      if (draw < 0) return { operation: put(key, sequence), shared, kind: "insert" };
      if ((draw -= mix.read) < 0) return { operation: { type: "get", key }, shared, kind: "get" };
      if ((draw -= mix.update) < 0) return { operation: put(key, sequence), shared, kind: "update" };
      if (draw < mix.scan) return { operation: { type: "scan", key, limit: scanLength(random) }, shared, kind: "scan" };
      const operations = [{ type: "get", key } as const, put(key, sequence)];
      return { operation: { type: "txn", operations }, shared, kind: "readModifyWrite" };
    },
  };
};

export default defineWorkload<Settings>({
  name: "ycsb",
  summary: "YCSB's core workloads A to F, or a YCSB workload file with --set file=FILE",
  source:
    "Cooper et al.: Benchmarking Cloud Serving Systems with YCSB, SoCC 2010; github.com/brianfrankcooper/YCSB, workloads/",
  options,
  properties,
  prepare,
  create,
});
