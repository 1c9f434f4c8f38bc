/**
 * An error in the user's input, such as a flag, a file or a plug-in. Its message is one line that says what is wrong,
 * where, and what is allowed. The command line prints it and exits with code 2.
 */
export class UsageError extends Error {
  /** @override @readonly */
  name = /** @type {const} */ ("UsageError");
}
