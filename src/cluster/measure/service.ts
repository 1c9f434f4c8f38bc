/** Says when a replica was asked by clients and when it answered them, which shows whether a fault has cut it off. */
import type { Micros } from "../../sdk/core/ids.ts";

/** A replica has one for the requests that go through the log, and one for reads beside it, which may need no quorum. */
export interface Service {
  readonly site: number;
  readonly group: number;
  readonly isOfReads: boolean;
  /** These have the latest such time in each window of the timeline. A retry that a session answers is in neither list. */
  readonly asked: Micros[];
  readonly answered: Micros[];
}
