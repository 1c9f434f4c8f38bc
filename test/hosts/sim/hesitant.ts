/** Raft, except that each replica holds its requests back until a timer fires. */
import raft from "../../../protocols/raft/index.ts";

export default {
  ...raft,
  name: "hesitant",
  timers: [...raft.timers, "hesitate"],
  create(env, effects, options) {
    const replica = raft.create(env, effects, options);
    const [propose, onTimer] = [replica.onRequest.bind(replica), replica.onTimer.bind(replica)];
    const held = [];
    replica.onRequest = (command) => {
      if (held.push(command) === 1) effects.setTimer("hesitate", 7000);
    };
    replica.onTimer = (timer) =>
      timer === "hesitate" ? held.splice(0).forEach((one) => propose(one)) : onTimer(timer);
    return replica;
  },
};
