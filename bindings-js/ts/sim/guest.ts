/** What a world tells of its guests. */

/** What comes to a program that has connected to a machine. */
export type GuestOutput =
  | { readonly kind: "connected" | "closed"; readonly link: number }
  | { readonly kind: "data"; readonly link: number; readonly data: Uint8Array };

/** Something goes wrong and is mended: actions, each after so many microseconds. */
export type Fault = readonly (readonly [after: number, action: string])[];

/** What became of guests' commands to Redis, as sentences. */
export interface Findings {
  /** Writes that were acknowledged, and that no master has. */
  readonly lost: string[];
  /** Writes whose reply did not come, and that were done again. */
  readonly repeated: string[];
  /** Commands that were answered with `MOVED` or `ASK`. */
  readonly redirected: string[];
}
