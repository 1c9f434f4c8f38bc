/** Adapts each protocol's settings to the operations of the workload, or refuses a workload that it cannot serve. */
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { isReadOnly } from "../../../sdk/core/operation.ts";
import { firstOperationsOf } from "../../../hosts/plugins/demand.ts";
import { loadProtocol, loadWorkload, ofMachine } from "../../../hosts/plugins/modules.ts";
import { withFiles } from "../../../hosts/plugins/option-files.ts";
import { isProtocol, type PluginUse, type SystemUnderTest } from "./system-under-test.ts";

const ofRegisters: readonly string[] = ["get", "put", "delete"];

/**
 * Looks at the workload's first operations. If the user chose a kind of read, `readers` are those that have it. Throws a
 * `UsageError` if a protocol does not support the operations.
 */
export const fitted = (
  uses: readonly SystemUnderTest[],
  load: PluginUse,
  readers: readonly SystemUnderTest[] | null,
): Promise<SystemUnderTest[]> =>
  Promise.all(
    uses.map(async (subject) => {
      const typed = readers?.includes(subject) === true;
      const use: SystemUnderTest = typed || readers === null ? subject : { ...subject, readBy: "log" };
      if (!isProtocol(use)) return use;
      const { registers, defaultRead } = capabilitiesOf(await loadProtocol(use.url));
      if (!registers && (typed || defaultRead === "log")) return use;
      const workload = await loadWorkload(load.url);
      const operations = [...firstOperationsOf(workload, withFiles(workload, load.options))];
      if (!registers) return operations.some(isReadOnly) ? { ...use, readBy: defaultRead } : use;
      const other = operations.find(({ type }) => !ofRegisters.includes(type));
      if (other === undefined) return { ...use, registers };
      if (load.url.endsWith(ofMachine))
        throw new UsageError(
          `--machine ${load.spec}: ${use.name} has only registers; choose a protocol that orders commands`,
        ).about("machine", "protocol");
      const hint = "registers" in load.options ? ", as with --set registers=true" : "";
      throw new UsageError(
        `--workload ${load.spec}: ${use.name} has registers and no ${other.type}; allowed: get, put and delete${hint}`,
      ).about("workload", "protocol");
    }),
  );
