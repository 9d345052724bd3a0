/** `<quorum-lab>`: simulated Raft, Redis or etcd servers, drawn while they run. Importing the package defines it. */
export interface QuorumLabElement extends HTMLElement {
  view: "raft" | "sentinel" | "cluster" | "revision" | "resp";
  /** A lesson, such as `raft/r01-first-election`. */
  scenario: string | null;
  theme: "auto" | "light" | "dark";
  /** `min` leaves out everything above the picture. */
  controls: "all" | "min";
  seed: string | null;
  /** The number of servers, for `raft` and `revision`. */
  nodes: string | null;
  /** Whether the run waits for {@link play}. */
  paused: boolean;
  /** Whether a lesson advances at reading speed. */
  watch: boolean;
  /** The simulated time, in microseconds. */
  readonly time: number;
  /** The open run, once `ql-ready` has fired. */
  readonly run: { readonly kind: string; readonly now: number } | undefined;
  play(): void;
  pause(): void;
  /** Advances by `count` steps. A negative count goes back. */
  step(count?: number): void;
  /** Goes to a simulated time, in microseconds. */
  seek(at: number): void;
  /** Applies one action of a script, such as `crash 3`. */
  act(action: string): void;
  /** Opens a script at a simulated time, in microseconds. */
  load(script: string, at?: number): Promise<void>;
  /** Returns the run as a script, which {@link load} opens. */
  exportTrace(): string;
}

declare global {
  interface HTMLElementTagNameMap {
    "quorum-lab": QuorumLabElement;
  }

  interface GlobalEventHandlersEventMap {
    /** A world or a lesson has opened. */
    "ql-ready": CustomEvent<null>;
    /** The reader has answered a lesson's question. */
    "ql-answer": CustomEvent<{ tour: string; right: boolean }>;
  }
}

declare module "react" {
  namespace JSX {
    interface IntrinsicElements {
      "quorum-lab": Partial<
        Pick<QuorumLabElement, "view" | "scenario" | "theme" | "controls" | "seed" | "nodes" | "paused" | "watch">
      > &
        Record<string, unknown>;
    }
  }
}
