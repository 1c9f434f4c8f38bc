// The sequencer with a bug: after twenty ticks without a message, a follower decides its requests by itself.
import sequencer from "./sequencer.mjs";

export default {
  ...sequencer,
  name: "impatient",
  create(env, effects) {
    const replica = sequencer.create(env, effects);
    let ticks = 0;
    return {
      ...replica,
      onTimer: () => (++ticks < 20 ? effects.setTimer("poll", 10_000) : replica.onTimer()),
      onMessage(from, message) {
        ticks = 0;
        replica.onMessage(from, message);
      },
      onRequest: (given) => (env.self === 0 || ticks < 20 ? replica.onRequest(given) : effects.commit(0, given)),
    };
  },
};
