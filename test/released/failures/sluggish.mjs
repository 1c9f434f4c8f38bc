// The sequencer with a bug: its leader fails at a request after three seconds. It also orders requests only at every
// second tick, so that clients wait long for locks.
import sequencer from "./sequencer.mjs";

export default {
  ...sequencer,
  name: "sluggish",
  create(env, effects) {
    const replica = sequencer.create(env, effects);
    const waiting = [];
    let ticks = 0;
    return {
      ...replica,
      onRequest(given) {
        if (env.self !== 0) return replica.onRequest(given);
        if (env.now > 3_000_000) throw new Error("a late request");
        waiting.push(given);
      },
      onTimer() {
        if (++ticks % 2 === 0) for (const given of waiting.splice(0)) replica.onRequest(given);
        replica.onTimer();
      },
    };
  },
};
