/** Encodes pictures as PNG (ISO/IEC 15948). The rasterizer's own encoder blocks the main thread. */
import { promisify } from "node:util";
import { crc32, deflate } from "node:zlib";

/** `pixels` has the red, green, blue and alpha bytes of each pixel, row by row. */
interface Picture {
  readonly width: number;
  readonly height: number;
  readonly pixels: Buffer;
}

const signature = Buffer.from("\x89PNG\r\n\x1a\n", "latin1");
/** This says: 8 bits per channel, color with alpha, the standard compression and filters, and no interlacing. */
const format = Buffer.of(8, 6, 0, 0, 0);

export async function encodePng({ width, height, pixels }: Picture): Promise<Uint8Array> {
  // Each row begins with the number of its filter. Flat colors compress well with 0, which is none.
  const rowBytes = 4 * width;
  const rows = Buffer.alloc(height * (1 + rowBytes));
  for (let y = 0; y < height; y++) pixels.copy(rows, y * (1 + rowBytes) + 1, y * rowBytes, (y + 1) * rowBytes);
  return Buffer.concat([
    signature,
    chunk("IHDR", uint32(width), uint32(height), format),
    chunk("IDAT", await promisify(deflate)(rows, { level: 3, chunkSize: 2 ** 18 })),
    chunk("IEND"),
  ]);
}

function chunk(type: string, ...data: Buffer[]): Buffer {
  const body = Buffer.concat([Buffer.from(type), ...data]);
  return Buffer.concat([uint32(body.length - type.length), body, uint32(crc32(body))]);
}

const uint32 = (value: number): Buffer => Buffer.of(value >>> 24, value >>> 16, value >>> 8, value);
