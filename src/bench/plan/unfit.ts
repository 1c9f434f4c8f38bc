/** Marks the refusals which say that one protocol cannot run with settings that may suit others. */
import { UsageError } from "../../sdk/core/errors.ts";

const protocols = new WeakMap<UsageError, string>();

export const unfit = (name: string, refusal: UsageError): UsageError => {
  protocols.set(refusal, name);
  return refusal;
};

/** Runs a check of one protocol, and marks its refusal. */
export const checkFit = (name: string, check: () => void): void => {
  try {
    check();
  } catch (error) {
    throw error instanceof UsageError ? unfit(name, error) : error;
  }
};

/** Returns the name of the protocol that cannot run, or undefined for any other refusal. */
export const unfitIn = (refusal: UsageError): string | undefined => protocols.get(refusal);
