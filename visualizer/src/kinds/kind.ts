/**
 * What the lab has to know of a kind of world to draw it: how its machines look, what its messages are, what can be done, and what is worth
 * telling. None of it decides anything: it reads what the engine shows.
 */
import type { ClientView, Event, InFlight, Kind, MachineView, View } from "quorate/sim/slim";
import type { TemplateResult } from "lit";
import type { Goal } from "../goals.js";
import type { Asked, Run } from "../run.js";
import type { Language } from "../texts.js";

/** How a machine or a client is drawn. The places of machines give a shape, which is stretched over the stage. */
export interface Figure {
  /** By which actions and messages name it: `3`, `c1`. */
  readonly id: string;
  readonly x?: number;
  readonly y?: number;
  readonly shape: "circle" | "square" | "hexagon";
  /** What colours it: a term, or in a cluster the owner of slots; `null` for grey. */
  readonly tone: number | null;
  /** Its term or epoch, with that word. */
  readonly badge?: string | undefined;
  /** The value that it stores, which is written on it. */
  readonly value?: string;
  /** In a word. */
  readonly role: string;
  readonly standing: "leads" | "asks" | "follows";
  readonly state: "up" | "down" | "paused";
  /** How much is left of its timer: 1 to 0. */
  readonly timer?: number | undefined;
  readonly votes?: readonly { readonly voter: number; readonly granted: boolean }[];
  /** A few words below it. */
  readonly note?: string;
  /** Its log, as a row of cells below it. A filled entry is committed. */
  readonly cells?: readonly { readonly text: string; readonly isFilled: boolean }[] | undefined;
  /** Whether a lesson's step points at it. */
  readonly isSubject?: boolean;
  /** All of that as a sentence. */
  readonly says: string;
}

/** The shape of a message: what it is, for those who see no colours. */
export type Sign = "diamond" | "square" | "circle" | "hexagon" | "triangle";

export interface MessageLook {
  readonly sign: Sign;
  readonly filled: boolean;
  /** What is said of a reply: it agrees, or refuses. */
  readonly mark?: "+" | "-";
}

/** Something that can be done to what is chosen. */
export interface Deed {
  readonly label: string;
  /** A line of a script, as `crash 3`. */
  readonly action: string;
  /** The letter that does it. */
  readonly key?: string;
}

/** A setting that the page offers. */
export interface Dial {
  /** Its name in scripts: `election-ticks`. */
  readonly name: string;
  readonly label: string;
  /** The values to choose from, as scripts write them; the first is the usual one. */
  readonly values: readonly string[];
}

/** What panels are drawn from. */
export interface Scene {
  readonly run: Run;
  readonly view: View;
  readonly language: Language;
  /** What is chosen: `3`, `c1`, `#17`, or nothing. */
  readonly chosen: string | undefined;
  /** Whether a tour's question is open, so that panels must leave out their explanations. */
  readonly hidesAnswer?: boolean;
  /** In a lesson: the further words of the step's `# panel` line. Panels then have no controls. */
  readonly details?: readonly string[] | undefined;
  choose(id: string | undefined): void;
  /** Does something to the world, and shows why if it cannot be done. */
  act(action: string): void;
  /** Goes to a time, in microseconds. */
  seek(at: number): void;
  /** Draws anew what has changed on the page alone. */
  refresh(): void;
}

export interface Panel {
  readonly id: string;
  readonly title: string;
  /** What the English text of a tour says when it speaks of this panel. */
  readonly about: RegExp;
  /** Whether the workbench always shows it. */
  readonly isPinned?: boolean;
  /** Whether a lesson shows it below the stage, and not in its place. */
  readonly isSecondary?: boolean;
  /** Whether a saved picture has it below the stage. */
  readonly wide?: boolean;
  draw(scene: Scene): TemplateResult;
}

export type Fact = [name: string, value: string, passes?: true];

export interface KindOfWorld {
  readonly kind: Kind;
  /** What a visitor sees first: a script of settings and steps. */
  readonly story: string;
  /** How much time of the world passes in a second, at the usual speed. */
  readonly pace: number;
  /** And while something happens. */
  readonly slow: number;
  /**
   * For how many seconds a message is drawn at least. Where messages are a thousand times faster than what happens, nobody would see them.
   */
  readonly linger: number;
  figures(view: View, language: Language): Figure[];
  look(message: InFlight): MessageLook;
  /** Returns the protocol's own name for one of the engine's message kinds. */
  name(kind: string): string;
  /** Whether such messages are so many that diagrams leave them out. */
  isQuiet(message: Pick<InFlight, "kind" | "from" | "to">): boolean;
  /** An event in words, if it is worth telling. */
  tell(event: Event, language: Language): string | undefined;
  /** What a client does, as the engine says it, in the page's words; left out where clients only ask. */
  doing?(client: ClientView, language: Language): string;
  /** On which channels a client learns that it holds something (`true`), and that it does not any more; left out where there is nothing to hold. */
  readonly holds?: { readonly [channel: string]: boolean };
  /** What is special about it, for the timeline. */
  rank(event: Event): "turn" | "fault" | undefined;
  /** What can be done to a machine or a client, beside what can be done to any. */
  deeds(who: MachineView | ClientView, view: View, language: Language): Deed[];
  /** What is known of a machine, as rows of a table. What passes by itself, as timers do, is nothing to compare. */
  facts(machine: MachineView, world: Asked, language: Language): Fact[];
  dials(language: Language): Dial[];
  panels(language: Language): Panel[];
  /** What to try to bring about. */
  goals(language: Language): Goal[];
  /** What the signs on the stage mean. */
  legend(language: Language): string[];
  /** What must hold, by the engine's name, in words. */
  invariants(language: Language): { readonly [name: string]: string };
}

/** Places on a ring, the first at the top. */
export function onRing(place: number, count: number, radius = 0.76): { x: number; y: number } {
  const angle = (place / count) * 2 * Math.PI - Math.PI / 2;
  return { x: radius * Math.cos(angle), y: radius * Math.sin(angle) };
}
