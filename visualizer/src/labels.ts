/** Keeps the labels of one picture from overlapping. Boxes are given by their centres. */
export class Labels {
  readonly #boxes: { x: number; y: number; width: number; height: number }[] = [];

  /** Keeps labels out of a box. */
  reserve(x: number, y: number, width: number, height: number): void {
    this.#boxes.push({ x, y, width, height });
  }

  /** Reserves a box if it is free, and returns whether it was. */
  claim(x: number, y: number, width: number, height: number): boolean {
    const isTaken = this.#boxes.some((box) => Math.abs(box.x - x) * 2 < box.width + width && Math.abs(box.y - y) * 2 < box.height + height);
    if (!isTaken) this.reserve(x, y, width, height);
    return !isTaken;
  }
}
