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
  readonly endangered: string[];
  readonly unanswered: string[];
  readonly repeated: string[];
  readonly late: string[];
  readonly redirected: string[];
  readonly unsupported: string[];
}

/** {@core quorate_simulator::Plan} */
export interface Plan {
  readonly after: number | null;
  readonly action: string;
  readonly applied: boolean;
}
