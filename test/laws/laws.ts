/** Lists the laws. The test and the campaign try each of them on every command that they draw. */
import { company } from "./company.ts";
import { continuity } from "./continuity.ts";
import type { Law } from "./law.ts";
import { name } from "./name.ts";
import { oneVerdict } from "./one-verdict.ts";
import { order } from "./order.ts";
import { patience } from "./patience.ts";
import { seed } from "./seed.ts";

export const laws: readonly Law[] = [company, name, order, continuity, seed, oneVerdict, patience];
