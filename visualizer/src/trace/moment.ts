/** The input of a trace's panels. */
import type { Report, View, Violation } from "quorate/trace/slim";
import type { Language } from "../texts.js";

export interface Moment {
  readonly report: Report;
  /** The number of the present event. */
  readonly at: number;
  /** The state after it. */
  readonly view: View;
  /** The violation that is being explained. */
  readonly violation: Violation | undefined;
  /** The index of its entry, while the present event is part of its evidence. */
  readonly index: number | undefined;
  /** The name of the selected node. */
  readonly chosen: string | undefined;
  readonly language: Language;
  seek(at: number): void;
  show(violation: Violation): void;
  choose(name: string | undefined): void;
}

/**
 * Maps the nodes' names to their IDs on the stage, which labels `3` as S3 and takes `c…` for a client.
 *
 * Short names are kept, behind an invisible character if they are not numbers. Long names do not fit, so those nodes are numbered.
 */
export function stageIds(names: readonly string[]): Map<string, string> {
  const areShort = names.every((name) => name.length <= 3);
  return new Map(
    names.map((name, at) => [name, !areShort ? String(at + 1) : /^\d+$/.test(name) ? name : `\u2060${name}`]),
  );
}
