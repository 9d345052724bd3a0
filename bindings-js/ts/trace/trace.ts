/// <reference lib="esnext.disposable" preserve="true" />
/** Parses and checks traces. */
import { type Refusal, callsOf } from "../call.js";
import { checkList, checkObject, checkText } from "../check.js";
import { isBytes } from "../error.js";
import { OwnedHandle, checkCount, checkData } from "../instance.js";
import { TraceError } from "./error.js";
import type { Event, Milestone, Report, View } from "./types.js";
import { instance, raw } from "./wasm.js";

/** A file of a trace. */
export interface TraceFile {
  /** The name by which reports and errors refer to it. */
  readonly name: string;
  /** Its content. Bytes are UTF-8, or UTF-16 with a byte order mark. */
  readonly text: string | Uint8Array;
}

/** The content of one file, which is then named `trace`, a list of files, or their contents by name. */
export type TraceInput = string | Uint8Array | Iterable<TraceFile> | Readonly<Record<string, string | Uint8Array>>;

const { ask, call, made, leftText } = callsOf(raw, instance);
const encoder = new TextEncoder();

/**
 * Checks a trace for the five safety properties and the rules of Figure 2.
 *
 * @throws {TraceError} if the trace cannot be read. A violation is not an error: see {@link Report.ok}.
 */
export function check(input: TraceInput): Report {
  const trace = new Trace(input);
  try {
    return trace.check();
  } finally {
    trace.free();
  }
}

/** A parsed trace, for programs that draw it. Tests only need {@link check}. */
export class Trace {
  readonly #handle: OwnedHandle<raw.RawTrace>;

  /** @throws {TraceError} if the trace cannot be read. */
  constructor(input: TraceInput) {
    const encoded = filesOf(input).map(encode);
    this.#handle = new OwnedHandle(instance, "Trace", () => {
      call(() => raw.trace_check_size(encoded.reduce((sum, [, content]) => sum + content.length, 0)), traceError);
      return made(parse(encoded.flat()), traceError);
    });
  }

  /** Checks the five safety properties and the rules of Figure 2. */
  check(): Report {
    const [report, text] = this.#query<[Omit<Report, "text">, string]>((trace) => trace.check());
    return { ...report, text };
  }

  /** Returns the events from number `start` up to, but excluding, `end`, as far as they exist. */
  events(start: number, end: number): Event[] {
    checkCount(start, "start");
    checkCount(end, "end");
    return this.#query((trace) => trace.events(start, end));
  }

  /** Returns the state after an event, by replaying the trace. The logs show the entries around `index`, or the latest ones. */
  view(number: number, index?: number): View {
    checkCount(number, "number");
    if (index !== undefined) checkCount(index, "index");
    return this.#query((trace) => trace.view(number, index));
  }

  /** Returns the elections and crashes, in order. */
  milestones(): Milestone[] {
    return this.#query((trace) => trace.milestones());
  }

  /** Frees its memory now. */
  free(): void {
    this.#handle.free();
  }

  /** The same as {@link free}. */
  declare [Symbol.dispose]: () => void;

  #query<T>(run: (trace: raw.RawTrace) => void): T {
    const trace = this.#handle.live;
    ask(() => run(trace));
    // Every number fits a double, and a node's name may look like a BigInt literal.
    return JSON.parse(leftText()) as T;
  }
}

if (Symbol.dispose) Trace.prototype[Symbol.dispose] = Trace.prototype.free;

function filesOf(input: TraceInput): readonly TraceFile[] {
  if (typeof input === "string" || isBytes(input)) return [{ name: "trace", text: input }];
  const isRecord = typeof input === "object" && input !== null && !(Symbol.iterator in input);
  return isRecord
    ? Object.entries<string | Uint8Array>(input).map(([name, text]) => ({ name, text }))
    : checkList(input as Iterable<TraceFile>, "input", "files");
}

function encode(file: TraceFile): [name: Uint8Array, content: Uint8Array] {
  checkObject(file, "a file");
  const { name, text } = file;
  checkText(name, "a file's name");
  checkData(text, "a file's text");
  return [encoder.encode(name), typeof text === "string" ? encoder.encode(text) : text];
}

function parse(parts: readonly Uint8Array[]): raw.RawTrace | undefined {
  let length = 0;
  const ends = Uint32Array.from(parts, (part) => (length += part.length));
  const start = raw.inbox(length) >>> 0;
  parts.forEach((part, at) => instance.memory().u8.set(part, start + (ends[at - 1] ?? 0)));
  return raw.trace_parse(length, ends);
}

function traceError({ code, message, details }: Refusal): TraceError {
  return new TraceError(code, message, ...((details ?? []) as [file?: string, line?: number]));
}
