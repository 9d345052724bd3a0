/** What a world tells of its guests. */

/** {@core quorate_simulator::GuestOutput} */
export type GuestOutput =
  | { readonly kind: "connected" | "closed"; readonly link: number }
  | { readonly kind: "data"; readonly link: number; readonly data: Uint8Array };

/** {@core quorate_simulator::Fault} */
export type Fault = readonly (readonly [after: number, action: string])[];

/** {@core quorate_simulator::Findings} */
export interface Findings {
  readonly lost: string[];
  readonly repeated: string[];
  readonly redirected: string[];
}
