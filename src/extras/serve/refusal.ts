/** The errors that the service returns to HTTP clients. */

/** Maps each error name that clients see to its HTTP status. */
export const statuses = {
  "bad-request": 400,
  unauthorized: 401,
  forbidden: 403,
  "not-found": 404,
  "method-not-allowed": 405,
  timeout: 408,
  conflict: 409,
  gone: 410,
  "condition-failed": 412,
  "too-large": 413,
  "expectation-failed": 417,
  "idempotency-key-reused": 422,
  "command-failed": 422,
  "headers-too-large": 431,
  "not-implemented": 501,
  unavailable: 503,
  "outcome-unknown": 504,
  "store-full": 507,
} as const;

/** The message tells the client what to do. */
export class Refusal extends Error {
  readonly reason: keyof typeof statuses;
  /** Additional fields for the response's body. */
  readonly details: object;

  constructor(reason: keyof typeof statuses, message: string, details: object = {}) {
    super(message);
    this.reason = reason;
    this.details = details;
  }

  /** The JSON that the client gets. */
  get body(): object {
    return { error: this.reason, message: this.message, ...this.details };
  }
}
