/** Pictures as SVG of plain shapes and texts, which programs for slides can open. */
import type { Pen } from "./spacetime.js";

export function element(name: string, attributes: Readonly<Record<string, string | number>>, ...content: (Node | string)[]): SVGElement {
  const made = document.createElementNS("http://www.w3.org/2000/svg", name);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, String(value));
  made.append(...content);
  return made;
}

/** Writes down as SVG what would be drawn on a canvas. */
export class SvgPen implements Pen {
  font = "";
  textAlign: Pen["textAlign"] = "left";
  fillStyle: Pen["fillStyle"] = "";
  strokeStyle: Pen["strokeStyle"] = "";
  lineWidth = 1;
  globalAlpha = 1;
  readonly drawn: SVGElement[] = [];
  #dashes = "";
  #path = "";

  setLineDash(dashes: Iterable<number>): void {
    this.#dashes = [...dashes].join(" ");
  }

  beginPath(): void {
    this.#path = "";
  }

  moveTo(x: number, y: number): void {
    this.#path += `M${x.toFixed(1)} ${y.toFixed(1)}`;
  }

  lineTo(x: number, y: number): void {
    this.#path += `L${x.toFixed(1)} ${y.toFixed(1)}`;
  }

  stroke(): void {
    const { strokeStyle, lineWidth, globalAlpha } = this;
    this.drawn.push(element("path", { d: this.#path, fill: "none", stroke: String(strokeStyle), "stroke-width": lineWidth, "stroke-dasharray": this.#dashes || "none", opacity: globalAlpha }));
  }

  fillRect(x: number, y: number, width: number, height: number): void {
    this.drawn.push(element("rect", { x, y, width, height, fill: String(this.fillStyle), opacity: this.globalAlpha }));
  }

  fillText(text: string, x: number, y: number): void {
    const anchor = { left: "start", center: "middle", right: "end", start: "start", end: "end" }[this.textAlign];
    this.drawn.push(element("text", { x, y, fill: String(this.fillStyle), opacity: this.globalAlpha, "text-anchor": anchor, style: `font:${this.font}` }, text));
  }
}

/** How a page says that it draws nothing. */
const CLEAR = "rgba(0, 0, 0, 0)";

/** A part of the page as it would look at that width: its boxes, lines and texts. */
export function traced(shown: HTMLElement, width: number): { readonly drawn: SVGElement[]; readonly width: number; readonly height: number } {
  const copy = shown.cloneNode(true) as HTMLElement;
  const lay = (width: number) => copy.setAttribute("style", `position:absolute;left:-99999px;width:${width}px`);
  for (const hint of copy.querySelectorAll(".hint:not(.shown)")) hint.remove();
  // Templates leave marks in the middle of words.
  const marks = document.createNodeIterator(copy, NodeFilter.SHOW_COMMENT);
  for (let mark = marks.nextNode(); mark; mark = marks.nextNode()) (mark as Comment).remove();
  copy.normalize();
  copy.hidden = false;
  shown.after(copy);
  lay(width);
  // In a picture nothing can be scrolled.
  const hidden = [...copy.querySelectorAll(".scroll")].map(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth);
  lay(width + Math.max(0, ...hidden));
  const whole = copy.getBoundingClientRect();
  const nodes = document.createTreeWalker(copy, NodeFilter.SHOW_ELEMENT | NodeFilter.SHOW_TEXT);
  const drawn: SVGElement[] = [];
  for (let node: Node | null = copy; node; node = nodes.nextNode()) drawn.push(...(node instanceof Text ? linesOf(node, whole) : boxOf(node as Element, whole)));
  copy.remove();
  return { drawn, width: whole.width, height: whole.height };
}

/** The background and the edge of an element, which is the same on all sides. */
function boxOf(shown: Element, whole: DOMRect): SVGElement[] {
  const look = getComputedStyle(shown);
  const { left, top, width, height } = shown.getBoundingClientRect();
  const [x, y] = [left - whole.left, top - whole.top];
  const edge = Number.parseFloat(look.borderTopWidth);
  // Cells of a table share their edges.
  const inset = look.borderCollapse === "collapse" ? 0 : edge / 2;
  const frame = {
    x: x + inset,
    y: y + inset,
    width: Math.max(0, width - 2 * inset),
    height: Math.max(0, height - 2 * inset),
    rx: Number.parseFloat(look.borderTopLeftRadius),
    fill: look.backgroundColor,
    stroke: edge > 0 ? look.borderTopColor : CLEAR,
    "stroke-width": edge,
    "stroke-dasharray": { dashed: "5 3", dotted: "2 2" }[look.borderTopStyle] ?? "none",
  };
  const [, color, offset] = /^(.*\)) (-?\d+)px 0px 0px 0px inset$/.exec(look.boxShadow) ?? [];
  const bar = Number(offset);
  return [
    ...(frame.fill === CLEAR && frame.stroke === CLEAR ? [] : [element("rect", frame)]),
    ...(color ? [element("rect", { x: bar < 0 ? x + width + bar : x, y, width: Math.abs(bar), height, fill: color })] : []),
    // What is lost is crossed out.
    ...(look.backgroundImage === "none" ? [] : [element("path", { d: `M${x} ${y}l${width} ${height}`, stroke: frame.stroke, "stroke-width": edge })]),
  ];
}

/** A text, line by line as it is broken. What is cut off ends in an ellipsis. */
function linesOf(text: Text, whole: DOMRect): SVGElement[] {
  const parent = text.parentElement!;
  const look = getComputedStyle(parent);
  const end = look.overflowX === "hidden" ? parent.getBoundingClientRect().right + 1 : Number.POSITIVE_INFINITY;
  const lines: { text: string; left: number; right: number; middle: number }[] = [];
  const range = document.createRange();
  for (const { index, segment } of new Intl.Segmenter().segment(text.data)) {
    range.setStart(text, index);
    range.setEnd(text, index + segment.length);
    const { left, right, top, bottom } = range.getBoundingClientRect();
    const line = lines.at(-1);
    if (right > end) {
      if (line) line.text = `${line.text.slice(0, -1)}…`;
      break;
    }
    if (left === right) continue;
    const middle = (top + bottom) / 2;
    if (line && Math.abs(line.middle - middle) < 2) [line.text, line.right] = [line.text + segment, right];
    else lines.push({ text: segment, left, right, middle });
  }
  const size = Number.parseFloat(look.fontSize);
  const isCentred = look.textAlign === "center";
  return lines.map(({ text, left, right, middle }) =>
    element(
      "text",
      {
        x: (isCentred ? (left + right) / 2 : left) - whole.left,
        y: middle - whole.top + size * 0.35,
        fill: look.color,
        "text-anchor": isCentred ? "middle" : "start",
        "font-size": size,
        "font-weight": look.fontWeight,
        "font-family": look.fontFamily,
      },
      text,
    ),
  );
}
