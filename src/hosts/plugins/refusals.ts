/** Carries a `UsageError` from one thread to another, so that bad input in a plug-in still ends with one line. */
import { UsageError } from "../../sdk/core/errors.ts";

/** Wraps the task of a pool. Its errors are cloned without their class and name, which a plain object keeps. */
export const keepingRefusals =
  <Args extends unknown[], T>(task: (...args: Args) => Promise<T>) =>
  (...args: Args): Promise<T> =>
    task(...args).catch((error: unknown) => {
      throw error instanceof UsageError ? { name: error.name, message: error.message, keys: error.keys } : error;
    });

/** Returns the `UsageError` that another thread has thrown, if that is the error or one of its causes, and otherwise null. */
export const refusalIn = (error: unknown): UsageError | null => {
  if (error instanceof UsageError) return error;
  const { name, message, keys = [], cause } = Object(error) as Partial<UsageError>;
  if (name === "UsageError") return new UsageError(message).about(...keys);
  return cause === undefined ? null : refusalIn(cause);
};
