import type { Point } from "./stage/layout.js";

/** Keeps the labels of one picture from overlapping. Boxes are given by their centres. */
export class Labels {
  readonly #boxes: { x: number; y: number; width: number; height: number }[] = [];

  /** Keeps labels out of a box. */
  reserve(x: number, y: number, width: number, height: number): void {
    this.#boxes.push({ x, y, width, height });
  }

  /** Returns the path of a line that leaves out every box. */
  around(from: Point, to: Point): string {
    const format = ({ x, y }: Point) => `${x.toFixed(1)} ${y.toFixed(1)}`;
    return this.visibleParts(from, to)
      .map(([start, end]) => `M${format(start)}L${format(end)}`)
      .join("");
  }

  /** Returns the parts of a line that are in no box. */
  visibleParts(from: Point, to: Point): [Point, Point][] {
    const [dx, dy] = [to.x - from.x || 1e-6, to.y - from.y || 1e-6];
    // The shares of the line at which it enters and leaves each box.
    const gaps = this.#boxes
      .map(({ x, y, width, height }) => {
        const [across, down, wide, high] = [
          (x - from.x) / dx,
          (y - from.y) / dy,
          Math.abs(width / dx) / 2,
          Math.abs(height / dy) / 2,
        ];
        return [Math.max(across - wide, down - high), Math.min(across + wide, down + high, 1)] as const;
      })
      .filter(([start, end]) => start < end)
      .sort(([a], [b]) => a - b);
    const point = (share: number) => ({ x: from.x + share * dx, y: from.y + share * dy });
    const parts: [Point, Point][] = [];
    let done = 0;
    for (const [start, end] of [...gaps, [1, 1] as const]) {
      if (start > done) parts.push([point(done), point(start)]);
      done = Math.max(done, end);
    }
    return parts;
  }

  /** Returns whether a box overlaps none that is reserved. */
  isFree(x: number, y: number, width: number, height: number): boolean {
    return !this.#boxes.some(
      (box) => Math.abs(box.x - x) * 2 < box.width + width && Math.abs(box.y - y) * 2 < box.height + height,
    );
  }

  /** Reserves a box if it is free, and returns whether it was. */
  claim(x: number, y: number, width: number, height: number): boolean {
    const isFree = this.isFree(x, y, width, height);
    if (isFree) this.reserve(x, y, width, height);
    return isFree;
  }
}

/** Returns an upper bound for the width of a text. Chinese characters are square. */
export function widthOf(text: string, font: number): number {
  return (
    [...text].reduce((sum, letter) => sum + (letter > "~" ? 1 : /[A-Z_=+mw]/.test(letter) ? 0.85 : 0.62), 0.3) * font
  );
}
