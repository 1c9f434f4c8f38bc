/** Encodes and decodes single values, for tests of a protocol's messages and records. */
import { Reader, Writer } from "../../sdk/core/bytes.ts";
import type { Codec } from "../../sdk/core/codec.ts";
import { writeMessage } from "../../sdk/core/bad-field.ts";

export const encoded = (codec: Codec<unknown>, value: unknown): Uint8Array => {
  const writer = new Writer();
  codec.write(writer, value);
  return writer.copy();
};

/** Throws a `DecodeError` unless the bytes are exactly one value. */
export const decoded = <T>(codec: Codec<T>, bytes: Uint8Array): T => {
  const reader = new Reader(bytes);
  const value = codec.read(reader);
  reader.expectDone();
  return value;
};

/** Copies a value by encoding and decoding it, as every transport does. */
export const copyOf = <T>(codec: Codec<T>, value: T, write = writeMessage): T => {
  const writer = new Writer();
  write(codec, writer, value);
  return decoded(codec, writer.copy());
};
