/** Keeps the labels of one picture from overlapping. */
export class Labels {
  readonly #boxes: { x: number; y: number; width: number }[] = [];

  /** Reserves a box around a centre, and returns whether it was free. All boxes have the same height. */
  claim(x: number, y: number, width: number, height: number): boolean {
    const isTaken = this.#boxes.some((box) => Math.abs(box.x - x) < (box.width + width) / 2 && Math.abs(box.y - y) < height);
    if (!isTaken) this.#boxes.push({ x, y, width });
    return !isTaken;
  }
}
