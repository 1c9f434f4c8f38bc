/** Decodes and encodes the records of a journal lazily, one at a time. */
import { Reader, Writer } from "../../sdk/core/bytes.ts";
import type { Codec } from "../../sdk/core/codec.ts";
import { writeRecord } from "../../sdk/core/bad-field.ts";

export function* decoded<R>(codec: Codec<R>, journal: Iterable<Uint8Array>): Generator<R> {
  for (const record of journal) {
    const reader = new Reader(record);
    const value = codec.read(reader);
    reader.expectDone();
    yield value;
  }
}

export function* encoded<R>(codec: Codec<R>, records: readonly R[]): Generator<Uint8Array> {
  const writer = new Writer();
  for (const record of records) {
    writeRecord(codec, writer.begin(), record);
    yield writer.bytes.subarray(writer.start, writer.length); // A snapshot may be too large to copy.
  }
}
