/**
 * An error in the user's input, such as a flag, a file or a plug-in. Its message is one line that says what is wrong,
 * where, and what is allowed. The command line prints it and exits with code 2.
 */
export class UsageError extends Error {
  /** @override @readonly */
  name = /** @type {const} */ ("UsageError");

  /**
   * The flags and options that it is about, such as `replicas` or `NAME.heartbeat`. The first is what it refuses, and the
   * others could lift it. A plug-in need not give any.
   * @type {readonly string[]}
   */
  keys = [];

  /**
   * Adds to `keys`.
   * @param {readonly string[]} keys
   */
  about(...keys) {
    this.keys = [...new Set([...this.keys, ...keys])];
    return this;
  }
}
