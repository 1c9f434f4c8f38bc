import { competing } from "../../sdk/core/competing.ts";
import type { Workload } from "../../sdk/core/workload.ts";
import type { Coverage } from "../../hosts/sim/coverage.ts";
import { behaviourOf } from "../../hosts/sim/revisions.ts";
import type { EtcdModel } from "./etcd-model.ts";
import { mixed } from "./mix.ts";
import { withinRanges } from "./partitions.ts";
import type { Subject } from "./run-case.ts";
import type { Conditions } from "./schema.ts";
import { withService } from "./service-load.ts";

/** Returns the workload of one run in either mode, with all the variations that were drawn for it. */
export const workloadIn = (
  { workload, intercept }: Subject,
  conditions: Conditions & { readonly revision?: number | undefined },
  seed: number,
  coverage: Coverage,
  etcd: EtcdModel | undefined,
): Workload => {
  const varied = withService(mixed(workload, conditions.mix, coverage), conditions, seed, etcd);
  const confined = withinRanges(varied, conditions);
  const whole = behaviourOf(conditions).competes
    ? competing(confined)
    : { ...confined, competes: false, stickyClients: false };
  return intercept?.(whole) ?? whole;
};
