/** Keeps the labels of one picture from overlapping. Boxes are given by their centres. */
export class Labels {
  readonly #boxes: { x: number; y: number; width: number; height: number }[] = [];

  /** Keeps labels out of a box. */
  reserve(x: number, y: number, width: number, height: number): void {
    this.#boxes.push({ x, y, width, height });
  }

  /** Returns the path of a line that leaves out every box. */
  around(from: { x: number; y: number }, to: { x: number; y: number }): string {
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
    const point = (share: number) => `${(from.x + share * dx).toFixed(1)} ${(from.y + share * dy).toFixed(1)}`;
    let [path, done] = ["", 0];
    for (const [start, end] of [...gaps, [1, 1] as const]) {
      if (start > done) path += `M${point(done)}L${point(start)}`;
      done = Math.max(done, end);
    }
    return path;
  }

  /** Reserves a box if it is free, and returns whether it was. */
  claim(x: number, y: number, width: number, height: number): boolean {
    const isTaken = this.#boxes.some(
      (box) => Math.abs(box.x - x) * 2 < box.width + width && Math.abs(box.y - y) * 2 < box.height + height,
    );
    if (!isTaken) this.reserve(x, y, width, height);
    return !isTaken;
  }
}

/** Returns an upper bound for the width of a text. Chinese characters are square. */
export function widthOf(text: string, font: number): number {
  return (
    [...text].reduce((sum, letter) => sum + (letter > "~" ? 1 : /[A-Z_=+mw]/.test(letter) ? 0.85 : 0.62), 0.3) * font
  );
}
