/** Edits a command line that the user has typed, in order to suggest another. */

export const watchFlags = ["watch", "listen", "tls-cert", "tls-key", "tokens"];

/** Returns the arguments without the flags of these `names` and their values. Each of them but `watch` must take a value. */
export const withoutFlags = (words: readonly string[], names: readonly string[]): string[] =>
  words.filter((word, at) =>
    names.every((name) => word.split("=")[0] !== `--${name}` && (words[at - 1] !== `--${name}` || name === "watch")),
  );

/** These change only what a command prints and draws. */
const switches = ["--json", "--no-report", "--quiet", "--verbose"];

/** Returns the arguments that say what to measure. The folder of `--out` is taken. */
export const withoutOutput = (words: readonly string[]): string[] =>
  withoutFlags(words, ["out", "jobs"]).filter((word) => !switches.includes(word));
