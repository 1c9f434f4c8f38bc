// The sequencer with a bug: it announces an entry before that is durable.
import sequencer from "./sequencer.mjs";

export default {
  ...sequencer,
  name: "hasty",
  create(env, effects) {
    const methods = ["send", "setTimer", "forward", "persist", "commit", "execute"];
    return sequencer.create(env, {
      ...Object.fromEntries(methods.map((name) => [name, (...given) => effects[name](...given)])),
      broadcast: (to, message) => effects.ahead.broadcast(to, message),
    });
  },
};
