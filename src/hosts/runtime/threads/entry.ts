/**
 * The entry point of a run's thread. It registers the module hooks first, because they make its modules load faster.
 */
// oxlint-disable-next-line import/no-unassigned-import -- it registers the hooks
import "../../../../bin/register.js";

await import("./thread.ts");
