/** Decodes and encodes the records of a journal lazily, one at a time. */
import { Reader, Writer } from "../../sdk/core/bytes.ts";
import type { Codec } from "../../sdk/core/codec.ts";

export function* decoded<R>(codec: Codec<R>, journal: Iterable<Uint8Array>): Generator<R> {
  for (const record of journal) {
    const reader = new Reader(record);
    const value = codec.read(reader);
    reader.expectDone();
    yield value;
  }
}

export function* encoded<R>(codec: Codec<R>, records: readonly R[]): Generator<Uint8Array> {
  for (const record of records) {
    const writer = new Writer();
    codec.write(writer, record);
    yield writer.bytes.subarray(0, writer.length); // A snapshot may be too large to copy.
  }
}
