/** Reads a saved case. In version 1 of the format, some names had other owners, so its settings are migrated. */
import { findLoad } from "../../bench/plan/draft/draft.ts";
import { runDefaults } from "../../bench/plan/state/flags.ts";
import { hasOption } from "../../bench/plan/state/precedence.ts";
import { isBuiltInName, loadProtocols } from "../../bench/plan/draft/protocols.ts";
import { readCase, type KeptCase } from "../../extras/fuzz/case-file.ts";
import { aliased } from "../../hosts/plugins/alias.ts";
import { isBuiltIn } from "../../hosts/plugins/modules.ts";
import { settingName } from "../../sdk/core/setting.ts";

/** These options of built-in workloads were not set by a name that a plug-in protocol had too. */
const yielded = ["mixed.registers", "trace.fields", "trace.maxValueBytes", "trace.maxRecords"];

interface Given {
  readonly protocol?: string | undefined;
  readonly machine?: string | undefined;
  readonly set: readonly string[];
}

/** May throw a `UsageError`. */
export const storedCase = async (file: string, given: Given): Promise<KeptCase> => {
  const read = readCase(file);
  if (read.schema !== "paxbench.fuzz-case/1") return read;
  const kept = withFreeAlias(read);
  if (kept.set.length === 0) return kept;
  const cwd = process.cwd();
  const protocol = (
    await loadProtocols([{ ...aliased(given.protocol ?? kept.protocol), impliedBy: null }], [], cwd)
  )[0]!;
  const machine = given.machine ?? kept.machine;
  const flags = {
    ...runDefaults,
    protocol: [],
    set: [],
    ...(machine === undefined ? { workload: kept.workload } : { machine }),
  };
  const load = await findLoad(flags, undefined, cwd);
  const typed = [...kept.set, ...given.set].map(settingName);
  const set = kept.set.flatMap((setting) => {
    const name = settingName(setting);
    if (!hasOption(protocol, name) || !hasOption(load, name)) return setting;
    const own = `${protocol.name}.${name}`;
    if (isBuiltIn(load.url) && yielded.includes(`${load.module.name}.${name}`))
      return typed.includes(own) ? [] : `${protocol.name}.${setting}`;
    // The setting may have reached only a plug-in workload. The case has the value that the protocol ran with.
    const value = kept.options?.[name];
    return isBuiltIn(load.url) || value === undefined || typed.includes(own) ? setting : [setting, `${own}=${value}`];
  });
  return { ...kept, set };
};

/** An alias could be the name of a built-in protocol. */
const withFreeAlias = (kept: KeptCase): KeptCase => {
  const { alias } = aliased(kept.protocol);
  if (alias === null || !isBuiltInName(alias)) return kept;
  const set = kept.set.map((setting) => (setting.startsWith(`${alias}.`) ? `my-${setting}` : setting));
  return { ...kept, protocol: `my-${kept.protocol}`, set };
};
