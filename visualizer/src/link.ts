/** What is shown, in a link: a run as its script, made small, or bytes of RESP. It stands behind the `#` of the address, which no server is sent. */
import { type Language, languageOf } from "./texts.js";

/** Bytes of RESP as they are typed, `+OK\\r\\n`, and what reads them. */
export interface Bytes {
  readonly text: string;
  readonly reads: "reply" | "request";
}

export interface Linked {
  /** A view alone, a tour's name, a script, or bytes. */
  readonly view?: string;
  readonly tour?: string;
  readonly script?: string;
  readonly bytes?: Bytes;
  /** When to begin to look, in microseconds; of bytes, how many have come. */
  readonly at: number;
  /** The step of a tour, counted from 1. Several steps can share a time. */
  readonly step?: number | undefined;
  /** Whether the workbench is open at that step. */
  readonly isWorkbench?: boolean;
}

/** The longest link that most programs take. */
export const LONGEST = 1_800;
/** The longest script that is taken from a link: what is small may come out large. */
export const LARGEST = 200_000;
/** The most `mark` and `back` lines that are taken from a link: each branch keeps a copy of the world. */
const BRANCH_LINES = 16;

export async function toLink({ view, tour, script, bytes, at, step }: Linked): Promise<string> {
  const time = `${at > 0 ? `&at=${at}` : ""}${step ? `&step=${step}` : ""}`;
  if (bytes) return `#${new URLSearchParams({ [bytes.reads]: bytes.text })}${time}`;
  if (view) return `#view=${view}`;
  if (tour) return `#tour=${tour}${time}`;
  return `#run=${(await through(new CompressionStream("deflate-raw"), new TextEncoder().encode(script))).toBase64({ alphabet: "base64url", omitPadding: true })}${time}`;
}

/** The field that marks an address as that of a frame. */
export const FRAME_FIELD = /&frame=[^&]*/;

/** The language of the page in whose frame this one stands, if the address says that it does. */
export function frameOf(hash: string): Language | undefined {
  const frame = new URLSearchParams(hash.replace(/^#/, "")).get("frame");
  return frame === null ? undefined : languageOf(frame);
}

/** What a link says; nothing if it says nothing that can be read. */
export async function fromLink(hash: string): Promise<Linked | undefined> {
  const fields = new URLSearchParams(hash.replace(/^#/, ""));
  const at = Math.min(Math.max(Math.trunc(Number(fields.get("at"))) || 0, 0), 3_600_000_000);
  const step = Math.trunc(Number(fields.get("step"))) || undefined;
  const isWorkbench = fields.has("workbench");
  const view = fields.get("view");
  if (view) return { view, at };
  const tour = fields.get("tour");
  if (tour) return /^[\w/-]+$/.test(tour) ? { tour, at, step, isWorkbench } : undefined;
  for (const reads of ["reply", "request"] as const) {
    const text = fields.get(reads);
    if (text && text.length <= LARGEST) return { view: "resp", bytes: { text, reads }, at };
  }
  const run = fields.get("run");
  if (!run) return undefined;
  try {
    const script = new TextDecoder("utf-8", { fatal: true }).decode(await through(new DecompressionStream("deflate-raw"), Uint8Array.fromBase64(run, { alphabet: "base64url" })));
    return isRun(script) ? { script, at, step, isWorkbench } : undefined;
  } catch {
    return undefined;
  }
}

/** Whether a script is a run as this page writes it: settings, then actions at fixed moments, and a tour's texts. Others may wait for what never comes. */
export function isRun(script: string): boolean {
  const steps = script.trim().split("\n").filter((line) => !/^((title|say|question|option|answer-is) \S+ .*|# panel .+|#>.+)$/.test(line));
  const lines = steps.filter((line) => !/^(mark|back) \S+$/.test(line));
  if (steps.length - lines.length > BRANCH_LINES) return false;
  const first = lines.findIndex((line) => line.startsWith("at "));
  const [settings, actions] = first < 0 ? [lines, []] : [lines.slice(0, first), lines.slice(first)];
  return settings.every((line) => /^[\w-]+( \S+)?$/.test(line) && !/^(run|events|until|never|expect)\b/.test(line)) && actions.every((line) => /^at \d+(us|ms|s)(#\d+)?(;\S+| (try )?(?!(run|events|until|never|expect|at|back|mark|hash|refused|try)\b)[a-z].*)?$/.test(line));
}

async function through(stream: GenericTransformStream, bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array> {
  const reader = new Blob([bytes]).stream().pipeThrough(stream as TransformStream<Uint8Array<ArrayBuffer>, Uint8Array>).getReader();
  const parts: Uint8Array[] = [];
  let length = 0;
  for (;;) {
    const { done, value } = await reader.read();
    if (done) break;
    length += value.length;
    if (length > LARGEST) {
      await reader.cancel();
      throw new RangeError("too large");
    }
    parts.push(value);
  }
  const whole = new Uint8Array(length);
  parts.reduce((at, part) => (whole.set(part, at), at + part.length), 0);
  return whole;
}
