/** Marks the points of a figure at which the load generator, not the protocol, was the limit. */
import type { Medium } from "./medium.ts";
import { alarm } from "./theme.ts";

/** Returns a layer that draws a ring around each point whose run the load generator limited, if there is one. */
export function limitedLayer<Encoding extends object>(
  points: readonly { readonly limited?: boolean | undefined }[],
  encoding: Encoding,
  { paper }: Medium,
) {
  if (!points.some(({ limited }) => limited)) return [];
  const stroke = {
    datum: `limited by the load generator${paper ? "" : ": the protocol was not saturated"}`,
    scale: { range: [alarm] },
    legend: { orient: "top" as const, symbolType: "circle", symbolSize: 160, symbolFillColor: "transparent" },
  };
  return [
    {
      transform: [{ filter: "datum.limited" }],
      mark: { type: "point" as const, filled: false, size: 260, strokeWidth: 1.3, opacity: 1 },
      encoding: { ...encoding, stroke },
    },
  ];
}
