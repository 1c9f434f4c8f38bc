/** How long the coordinator waits for the nodes of a run. */
import { second, type Micros } from "../../../sdk/core/ids.ts";

export const startLimit: Micros = 30 * second;
/** If V8's threads are still busy after this much warm-up, they are more likely collecting garbage than compiling. */
export const compileLimit: Micros = 10 * second;
/** Code gets hot sooner at full speed, so replicas with a share of a core are slow for only this last part of the warm-up. */
export const slowWarmup = (isWarm: boolean): Micros => (isWarm ? second / 5 : second / 2);
/**
 * Once the load is over and all replicas are up, open requests get this long to be answered. Replicas then get the same
 * time to catch up.
 */
export const drainLimit: Micros = 10 * second;
export const interruptedDrainLimit: Micros = 2 * second;
/** After that, the run waits on as long as some replica reports progress within this time. */
export const progressLimit: Micros = second;
/** Nodes get this long to send their last reports and end. */
export const stopLimit: Micros = 60 * second;
