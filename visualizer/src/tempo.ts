/** Pace by events: slow for a moment after each that matters, fast through the silence between them. */
import type { Event } from "quorate/sim/slim";
import type { KindOfWorld } from "./kinds/kind.js";
import { type Run, indexOf } from "./run.js";

/** For how many seconds it is slow after an event. */
const DWELL = 0.8;
/** How much faster than its kind's pace silence passes. */
const HURRY = 3;
/** The most seconds of silence, and of events, between two texts of a tour. */
const LONGEST = { silence: 2, events: 7 };
/** How many milliseconds of a frame the world may take. */
const BUDGET = 8;

export class Tempo {
  /** Until which time of the world it is slow. */
  #until = 0;
  #fast = 0;
  #slow = 0;

  constructor(private readonly kind: KindOfWorld, private readonly run: Run) {}

  /** Begins to play: for ever, or up to a time whose events are known. */
  begin(end = this.run.now): void {
    const { kind, run } = this;
    let [busy, until] = [0, 0];
    for (const { at } of this.#mattering(run.now, end, this.#busy)) {
      busy += at + kind.slow * DWELL - Math.max(until, at);
      until = at + kind.slow * DWELL;
    }
    this.#until = 0;
    this.#slow = Math.max(kind.slow, busy / LONGEST.events);
    this.#fast = Math.max(kind.pace * HURRY, (end - run.now - busy) / LONGEST.silence);
  }

  /** Plays for so many seconds, and no further than to a time. */
  play(seconds: number, end: number): void {
    const { run, kind } = this;
    const [deadline, busy] = [performance.now() + BUDGET, this.#busy];
    // Somebody went back in time.
    if (this.#until > run.now + kind.slow * DWELL) this.#until = 0;
    for (let left = seconds; left > 0 && run.now < end && performance.now() < deadline; ) {
      const from = run.now;
      const rate = from < this.#until ? this.#slow : this.#fast;
      // In slices, so as not to rush past what matters.
      const slice = Math.min(left, Math.max(kind.slow / 6 / rate, seconds / 32));
      run.seek(Math.min(from + Math.ceil(slice * rate), end), BUDGET);
      const last = this.#mattering(from, run.now, busy).at(-1);
      if (last) this.#until = last.at + kind.slow * DWELL;
      left -= slice;
    }
  }

  /** For how much time of the world a message is drawn at least. What was seen slowly does not come again. */
  linger(factor: number): number {
    const seconds = this.kind.linger * factor;
    return Math.min(seconds * this.#fast, Math.max(seconds * this.#slow, this.run.now - this.#until));
  }

  /** The clients that ask all the time: that is no news. */
  get #busy(): number[] {
    return this.run.view.clients.flatMap(({ busy, client }) => (busy ? client : []));
  }

  #mattering(from: number, to: number, busy: readonly number[]): Event[] {
    const { kind, run: { events } } = this;
    return events.slice(indexOf(events, "at", from), indexOf(events, "at", to + 1)).filter((event) => {
      if ("client" in event && busy.includes(event.client)) return false;
      if (event.what === "sent") return kind.linger === 0 && !kind.isQuiet(event) && !(event.from + event.to).includes("c");
      return event.what === "asked" || kind.tell(event, "en") !== undefined;
    });
  }
}
