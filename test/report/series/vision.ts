/** How far apart two colours are for a reader: CIE76 distance, where about 2 is just noticeable. */
type Matrix = readonly (readonly number[])[];

/** Of linear RGB; those of dichromats are Machado, Oliveira and Fernandes' (2009). */
export const visions = {
  normal: [
    [1, 0, 0],
    [0, 1, 0],
    [0, 0, 1],
  ],
  protanopia: [
    [0.152, 1.053, -0.205],
    [0.115, 0.786, 0.099],
    [-0.004, -0.048, 1.052],
  ],
  deuteranopia: [
    [0.367, 0.861, -0.228],
    [0.28, 0.673, 0.047],
    [-0.012, 0.043, 0.969],
  ],
  tritanopia: [
    [1.256, -0.077, -0.179],
    [-0.078, 0.931, 0.148],
    [0.005, 0.691, 0.304],
  ],
} satisfies Record<string, Matrix>;

/** Print without colour keeps only the luminance. */
export const grey: Matrix = [0, 1, 2].map(() => [0.213, 0.715, 0.072]);

/** As shares of white. */
const toXyz = [
  [0.433, 0.377, 0.19],
  [0.213, 0.715, 0.072],
  [0.018, 0.109, 0.873],
];

const times = (matrix: Matrix, vector: readonly number[]): number[] =>
  matrix.map((row) => row.reduce((sum, factor, i) => sum + factor * vector[i]!, 0));

function lab(colour: string, vision: Matrix): number[] {
  const linear = [1, 3, 5]
    .map((start) => Number.parseInt(colour.slice(start, start + 2), 16) / 255)
    .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4));
  const seen = times(vision, linear).map((part) => Math.min(1, Math.max(0, part)));
  const [x, y, z] = times(toXyz, seen).map((part) => (part > 0.008856 ? Math.cbrt(part) : 7.787 * part + 16 / 116));
  return [116 * y! - 16, 500 * (x! - y!), 200 * (y! - z!)];
}

export function distance(one: string, other: string, vision: Matrix): number {
  const from = lab(one, vision);
  return Math.hypot(...lab(other, vision).map((part, i) => part - from[i]!));
}
