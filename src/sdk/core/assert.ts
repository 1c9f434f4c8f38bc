/** Assertions for conditions that only a bug can violate. */

/** Signals a bug in the program, never an error in its input. */
export class InvariantError extends Error {
  override readonly name = "InvariantError";
}

/**
 * Throws an `InvariantError` unless `condition` holds. The message should state what must hold. The caller builds it
 * even if the condition holds, so keep it constant on hot paths.
 */
export function invariant(condition: boolean, message: string): asserts condition {
  if (!condition) throw new InvariantError(message);
}
