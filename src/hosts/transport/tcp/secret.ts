/**
 * Before the handshake, both ends of a connection prove that they have the cluster's secret. Each sends a random challenge, the
 * dialer first, and answers the other's with an HMAC. That keeps out the other users of a machine, who cannot read its
 * loopback traffic but can connect to any port, or listen on that of a replica that is down.
 */
import { createHmac, randomBytes, timingSafeEqual, type KeyObject } from "node:crypto";
import type { Socket } from "node:net";
import { DecodeError, type Writer } from "../../../sdk/core/bytes.ts";
import { writeAnswer } from "./hello.ts";

/** No hello has this length. */
const challengeBytes = 48;
const lacking = "the secret of the cluster is missing or wrong";
/** A proof names the addresses of both ends, so it also fails if they see different ones. */
const mismatch =
  "the secret of the cluster is wrong or another user's, or the connection goes through a forwarded port or NAT";
/** A node without a secret cannot read the challenge, and closes the connection without an answer. */
const unanswered = "closed by the other end, which may have no secret or another version";

export class SecretExchange {
  readonly #secret: KeyObject;
  readonly #socket: Socket;
  readonly #isDialer: boolean;
  readonly #send: (write: (writer: Writer) => void) => void;
  readonly #challenge = randomBytes(challengeBytes);
  #isChallenged = false;

  constructor(secret: KeyObject, socket: Socket, send: (write: (writer: Writer) => void) => void) {
    this.#secret = secret;
    this.#socket = socket;
    this.#isDialer = socket.connecting;
    this.#send = send;
    if (this.#isDialer) send((writer) => writer.raw(this.#challenge));
  }

  /** Explains why the other end has closed the connection. It is null at a listener, because readiness probes do that. */
  get reasonOfEnd(): string | null {
    return this.#isDialer && !this.#isChallenged ? unanswered : null;
  }

  /** Takes a frame, and returns whether the other end has now given its proof. Throws a `DecodeError`. */
  take(frame: Uint8Array): boolean {
    const { localAddress, localPort, remoteAddress, remotePort } = this.#socket;
    const [here, there] = [`${localAddress} ${localPort}`, `${remoteAddress} ${remotePort}`];
    if (this.#isChallenged) {
      const expected = this.#proof(this.#challenge, there, here);
      if (frame.length === expected.length && timingSafeEqual(frame, expected)) return true;
      throw new DecodeError(mismatch);
    }
    this.#isChallenged = true;
    if (frame.length !== challengeBytes) {
      this.#send((writer) => writeAnswer(writer, lacking));
      throw new DecodeError(lacking);
    }
    if (!this.#isDialer) this.#send((writer) => writer.raw(this.#challenge));
    this.#send((writer) => writer.raw(this.#proof(frame, here, there)));
    return false;
  }

  /** A proof names both ends, so it is of no use on another connection or in the other direction. */
  #proof(challenge: Uint8Array, from: string, to: string): Buffer {
    return createHmac("sha256", this.#secret).update(challenge).update(`${from} ${to}`).digest();
  }
}
