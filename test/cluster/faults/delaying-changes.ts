import { wantedMembers, type Micros, type Protocol } from "paxbench";
import raft from "../../../protocols/raft/index.ts";

const inner = raft as unknown as Protocol;

/** Raft, but each replica drops the requests for a change of members until `delay` after it first saw one. */
export const delayingChanges = (delay: Micros): Protocol => ({
  ...inner,
  name: "delaying",
  create(env, effects, options) {
    const replica = inner.create(env, effects, options);
    const onRequest = replica.onRequest.bind(replica);
    const firstSeen = new Map<number, Micros>();
    replica.onRequest = (command) => {
      const members = wantedMembers(command);
      if (members === null) return onRequest(command);
      if (!firstSeen.has(members)) firstSeen.set(members, env.now);
      if (env.now - firstSeen.get(members)! >= delay) onRequest(command);
    };
    return replica;
  },
});

export default delayingChanges(Infinity);
