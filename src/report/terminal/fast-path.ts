/** Explains a fast path of 100 % beside conflicts, which otherwise looks like a bug. */
import type { AlwaysFast } from "../../sdk/core/protocol.ts";
import { quoted } from "../../sdk/text/shell.ts";
import type { Plan } from "../../bench/plan/planned.ts";
import type { SubjectUse } from "../../bench/plan/subject.ts";
import { loadProtocol } from "../../hosts/plugins/modules.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { type Form, prose, terminalWidth } from "./terminal.ts";

type Explainer = (runs: readonly RunResult[], form?: Form) => string[];

/** Returns a function that gives one line for each reason why protocols of the plan could not leave their fast path. */
export const fastPathExplainer = async ({ protocols, replicas }: Plan): Promise<Explainer> => {
  const own = protocols.filter(({ external }) => external === null);
  const modules = await Promise.all(own.map(({ url }) => loadProtocol(url)));
  return (runs, form = "full") => {
    const all = own.flatMap((use, index) => {
      const its = runs.filter(({ protocol }) => protocol === use.name);
      const reason =
        its.length > 0 && its.every(isAllFast) ? modules[index]!.alwaysFast?.(replicas, use.options) : null;
      return reason ? [{ use, reason }] : [];
    });
    return [...Map.groupBy(all, ({ reason }) => reason.because)].map(([because, same]) => {
      const names = same.map(({ use }) => use.name).join(", ");
      const { use, reason } = same[0]!;
      if (form === "full") return lineOf({ ...use, name: names }, reason);
      // These flags would also change the other protocols.
      const remedy = protocols.length === 1 ? `. To see the slow path, use ${flagsOf(reason)}` : "";
      return prose(`${names}: always on the fast path, because ${because}${remedy}`);
    });
  };
};

/** Faults can force the slow path on any protocol. A workload without a conflict rate may have conflicts too. */
const isAllFast = ({ paths, conflictRate }: RunResult): boolean => paths?.slow === 0 && conflictRate?.measured !== 0;

const flagsOf = ({ unless: { replicas, options = {} } }: AlwaysFast): string => {
  const settings = Object.entries(options).map(([option, value]) => ` --set ${quoted(`${option}=${value}`)}`);
  return `--replicas ${replicas}${settings.join("")}`;
};

const lineOf = ({ name, spec }: SubjectUse, reason: AlwaysFast): string => {
  const { because, unless } = reason;
  // Distances make the simulation short. This topology has five sites.
  const topology = unless.replicas <= 5 ? " --topology even-20ms" : "";
  const command = `paxbench run -p ${quoted(spec)} --conflict 0.3 ${flagsOf(reason)} --transport sim${topology}`;
  const text = `${name}: the fast path is 100 % at any conflict rate, because ${because}. To see the slow path:`;
  // The command is never folded, so that it can be copied.
  return `${text} ${command}`.length <= terminalWidth() ? `${text} ${command}` : `${prose(text)}\n  ${command}`;
};
