/** The CSS of the space-time diagram, which is added to the report's, and the styles of its arrows. */
export const diagramStyle = `
body { max-width: none; }
/* A diagram scrolls in a frame of its own, so that the names of its lanes stay above it. */
.frame { max-height: 94svh; overflow: auto; }
.diagram, .names { display: block; max-width: none; font-size: 12px; }
.names { position: sticky; top: 0; background: white; }
.on-narrow { display: none; }
@media screen and (max-width: 600px) { .on-wide { display: none; } .on-narrow { display: block; } }
.name { font-size: 13px; font-weight: 600; }
.client-name { font-weight: 400; fill: #595959; }
.up { stroke: #1a1a1a; stroke-width: 2; }
.down { stroke: #b00020; stroke-width: 2; stroke-dasharray: 2 5; }
.client-line { stroke: #d0d0d0; }
.operation rect { fill: #d0d0d0; stroke: #8a8a8a; stroke-width: .7; }
.operation.open rect { fill: #f3d9c6; }
.message path { stroke-width: 1.3; }
.message .cross, .crash circle, .violation circle { stroke: #b00020; fill: #b00020; stroke-width: 2; }
.focus .message { display: inline !important; }
.message.client:not(.vote) path { opacity: .55; }
.message.quiet { opacity: .35; stroke-width: .6; }
.message:hover path:not(.leader) { stroke-width: 3; }
.decision { fill: white; stroke: #009e73; stroke-width: 1.5; }
.record { fill: #1a1a1a; }
.timer circle { fill: white; stroke: #595959; }
.execution circle, .note circle, .start circle { fill: #009e73; }
.shade { fill: #e69f00; opacity: .35; }
.shade.paused { fill: url(#hatch); opacity: .7; }
.traitor rect { fill: #882255; opacity: .3; }
.traitor text { fill: #882255; font-weight: 700; }
.band { fill: #d55e00; opacity: .6; }
.diagram path.leader { stroke: #d0d0d0; stroke-width: .6; }
.violation path { stroke: #b00020; stroke-width: 1.5; opacity: .4; }
.violation text, .step { font-weight: 700; }
/* The page opens with the violation at the bottom of the window, below what led to it. */
.violation [autofocus] { outline: none; scroll-margin: calc(94svh - 3rem) 0 2rem; }
.time { fill: #595959; font-variant-numeric: tabular-nums; }
.tick { stroke: #8a8a8a; }
.gap rect { fill: #f4f4f4; }
.gap text { font-style: italic; }
.legend { border: 1px solid var(--line); display: flex; flex-wrap: wrap; gap: .2rem 1.2rem; font-size: 13px; }
.legend svg { margin: 0 .3rem; }
.key { font-size: 13px; color: var(--muted); }
@media print { .frame { max-height: none; overflow: visible; } .diagram, .names { position: static; max-width: 100%; } .legend input { display: none; } }
`;

// The hues of Okabe and Ito's palette, and two of Tol's colours. Labels have their arrows' colours, so each has a
// contrast of at least 4.5 on white. There is one more dash pattern, so a colour repeats with another pattern.
const colours = ["#0072B2", "#BF4F00", "#007D5B", "#B0457F", "#8C6A00", "#1F7C8C", "#882255", "#332288"];
const dashes = [[], [7, 3], [2, 2], [9, 3, 2, 3], [4, 2], [14, 3], [9, 3, 2, 3, 2, 3], [2, 5], [6, 7]];

/** Returns the style of the arrows of a type of message. */
export const arrowStyle = (index: number): { readonly colour: string; readonly dash: readonly number[] } => ({
  colour: colours[index % colours.length]!,
  dash: dashes[index % dashes.length]!,
});
