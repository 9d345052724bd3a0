/** A screen that replaces the simulated world, such as an incident report. */
import type { TemplateResult } from "lit";
import type { Language } from "./texts.js";

/** The functions of the page that a screen may call. */
export interface Host {
  readonly language: Language;
  /** Returns to the simulated world. */
  close(): void;
  /** Opens files as if the user had picked them. Without files, shows the form for pasting text. */
  open(files: readonly File[], encoding?: string): void;
  /** Renders the screen again. */
  refresh(): void;
}

export type Screen = (host: Host) => TemplateResult;
