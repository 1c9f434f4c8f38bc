import { Learner } from "../../../cluster/client/learner.ts";
import { loadProtocol } from "../../plugins/modules.ts";
import { groupsOf, type RunSettings } from "./settings.ts";

/** Returns the learner of each group. A load generator loads only the protocols whose clients learn from votes. */
export const loadLearners = (settings: RunSettings): Promise<(Learner | null)[]> =>
  Promise.all(
    groupsOf(settings).map(async ({ multicast, protocol, nodes, options }) =>
      multicast ? Learner.of(await loadProtocol(protocol), nodes.length, options) : null,
    ),
  );
