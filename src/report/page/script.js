/**
 * The report's script, which runs in the reader's browser. It shows tooltips, opens folds, and hides or shows protocols. Its data is
 * in the figures (see figures/annotated-svg.ts) and in the page's list of protocols. Without it, the figures are
 * static.
 */
const figures = [...document.querySelectorAll("figure svg")];
const list = document.querySelector(".protocols");
const boxes = [...document.querySelectorAll(".protocols input")];

/** A line that stands for several protocols has the boxes of all of them. */
const owners = boxes.flatMap((box) => JSON.parse(box.value).map((label) => ({ label, box })));
const boxesOf = (label) => owners.flatMap((owner) => (owner.label === label ? owner.box : []));

/** Shows the ticked protocols in all figures. */
function show() {
  for (const part of document.querySelectorAll("[data-series], [data-label]")) {
    const own = boxesOf(part.dataset.series ?? part.dataset.label);
    part.classList.toggle("off", own.length > 0 && own.every((box) => !box.checked));
  }
  showTip([]);
}

/** Shows only some protocols or, if they are already alone, all of them again. */
function single(own) {
  const alone = boxes.every((box) => box.checked === own.includes(box));
  for (const box of boxes) box.checked = alone || own.includes(box);
  show();
}

function toggle(own) {
  const checked = own.every((box) => !box.checked);
  for (const box of own) box.checked = checked;
  show();
}

if (list !== null) {
  list.hidden = false;
  list.addEventListener("change", show);
  // After Back, the browser restores the boxes without an event of their own.
  addEventListener("pageshow", show);
  list.addEventListener("click", ({ target }) => {
    const button = target.closest("button");
    if (button !== null) single([button.closest("span").querySelector("input")]);
  });
}

/** Returns each visible value of a figure, with its position in the window. */
function valuesOf(figure) {
  const marks = [...figure.querySelectorAll("[data-tip]:not(.off), [data-points]:not(.off)")];
  return marks.flatMap((mark) => {
    const { series, tip, points } = mark.dataset;
    if (tip !== undefined) {
      const { left, right, top, bottom } = mark.getBoundingClientRect();
      return [{ series, tip, left, right, top, bottom }];
    }
    const matrix = mark.getScreenCTM();
    return JSON.parse(points).map(([x, y, tip]) => {
      const position = new DOMPoint(x, y).matrixTransform(matrix);
      return { series, tip, left: position.x, right: position.x, top: position.y, bottom: position.y };
    });
  });
}

const away = (value, x, y) =>
  Math.hypot(Math.max(value.left - x, 0, x - value.right), Math.max(value.top - y, 0, y - value.bottom));
/** Values at the same spot, as on lines that coincide, share a tooltip. */
const together = (a, b) => Math.abs(a.right - b.right) < 4 && Math.abs(a.top - b.top) < 4;

const [tip, spot] = ["tip", "spot"].map((className) =>
  document.body.appendChild(Object.assign(document.createElement("div"), { className })),
);
tip.role = "status";
showTip([]);

/** Shows the tooltip for the values at one spot, or hides it if there are none. */
function showTip(values) {
  tip.hidden = spot.hidden = values.length === 0;
  if (tip.hidden) return;
  const lines = values.slice(0, 12).flatMap(({ series, tip }, index) => {
    const [position, value] = tip.split("\n");
    const head = index > 0 && values[index - 1].tip.startsWith(`${position}\n`) ? [] : [["i", position]];
    return [...head, ["div", series === undefined ? value : `${series}: ${value}`]];
  });
  tip.replaceChildren(...lines.map(([tag, text]) => Object.assign(document.createElement(tag), { textContent: text })));
  const { right, top, bottom } = values[0];
  Object.assign(spot.style, { left: `${right}px`, top: `${(top + bottom) / 2}px` });
  const { offsetWidth, offsetHeight } = tip;
  const { clientWidth } = document.documentElement;
  tip.style.left = `${Math.max(4, Math.min(right + 12, clientWidth - offsetWidth - 4))}px`;
  tip.style.top = `${top - offsetHeight - 8 < 4 ? bottom + 12 : top - offsetHeight - 8}px`;
}

for (const figure of figures) {
  let current;
  const point = ({ clientX, clientY }) => {
    const values = valuesOf(figure).map((value) => ({ value, far: away(value, clientX, clientY) }));
    const nearest = values.reduce((best, one) => (one.far < best.far ? one : best), { far: 40 });
    current = nearest.value;
    showTip(current === undefined ? [] : values.map(({ value }) => value).filter((value) => together(value, current)));
  };
  figure.addEventListener("pointermove", point);
  figure.addEventListener("pointerdown", point);
  figure.addEventListener("pointerleave", ({ pointerType }) => pointerType === "mouse" && showTip([]));
  for (const [type, act] of Object.entries({ click: toggle, dblclick: single }))
    figure.addEventListener(type, ({ target }) => {
      const own = boxesOf(target.closest("[data-label]")?.dataset.label);
      if (own.length > 0) act(own);
    });

  // The arrow keys move from spot to spot, from left to right.
  const frame = figure.parentElement;
  frame.tabIndex = 0;
  frame.addEventListener("blur", () => showTip([]));
  frame.addEventListener("keydown", (event) => {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (event.key === "Escape") showTip([]);
    if (step === undefined) return;
    event.preventDefault();
    const values = valuesOf(figure).sort((a, b) => a.right - b.right || a.top - b.top);
    const spots = values.filter((value, index) => values.findIndex((other) => together(other, value)) === index);
    const last = values.find(({ series, tip }) => series === current?.series && tip === current?.tip);
    const position =
      last === undefined ? (step > 0 ? -1 : spots.length) : spots.findIndex((one) => together(one, last));
    current = spots[position + step] ?? last;
    showTip(values.filter((value) => current !== undefined && together(value, current)));
  });
}
addEventListener("scroll", () => showTip([]), { passive: true, capture: true });

/** Opens the folds around the part that the address names. */
function reveal() {
  const { hash } = document.location;
  const target = [...document.querySelectorAll("[id]")].find(({ id }) =>
    [id, encodeURIComponent(id)].includes(hash.slice(1)),
  );
  for (let fold = target?.closest("details"); fold; fold = fold.parentElement.closest("details")) fold.open = true;
  target?.scrollIntoView();
}
addEventListener("hashchange", reveal);
addEventListener("load", reveal);

let closed = [];
addEventListener("beforeprint", () => {
  closed = [...document.querySelectorAll("details:not([open])")];
  for (const fold of closed) fold.open = true;
});
addEventListener("afterprint", () => {
  for (const fold of closed) fold.open = false;
});
