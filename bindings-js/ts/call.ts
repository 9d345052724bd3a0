/** Calls into a module: values are put together before, so that nothing of a caller's runs while a call is under way. */
import { ArgumentError, describe, isBytes, type QuorateError } from "./error.js";
import type { Glue, Instance } from "./instance.js";
import { parse } from "./json.js";
import { withoutSecrets } from "./secrets.js";

/** What a call says that was refused: its code, its words, and what else there is. */
export interface Refusal {
  readonly code: string;
  readonly message: string;
  readonly details: object | undefined;
}

/** Makes an error of what a call says. */
export type ErrorOf = (refusal: Refusal) => QuorateError;

/** The most outputs of one crossing. */
export const ALL = 0xffff_ffff;

/** What modules have that say why they refused. */
interface Refusing extends Glue {
  error_code(): string;
  error_message(): string;
  error_details(): string;
}

type Place = [start: number, length: number];
/** The fields of outputs that are bytes, and those that are words: text, or bytes where they are not UTF-8. */
const BYTES = ["bytes"];
const WORDS = ["channel", "message", "payload"];
const LISTS = ["argv", "channels"];

const decoder = /* @__PURE__ */ new TextDecoder("utf-8", { ignoreBOM: true });

/**
 * The calls into the module behind `raw`.
 *
 * @internal
 */
export function callsOf(raw: Refusing, { fromOutbox, memory, trapped }: Instance) {
  function refusal(): Refusal {
    const details = raw.error_details();
    return { code: raw.error_code(), message: raw.error_message(), details: details === "" ? undefined : (parse(details) as object) };
  }

  /** Asks what cannot be refused. */
  function ask<T>(run: () => T): T {
    try {
      return run();
    } catch (cause) {
      throw trapped(cause);
    }
  }

  /** Calls, and throws what the call was refused for. */
  function call(run: () => boolean, errorOf: ErrorOf): void {
    if (!ask(run)) throw errorOf(refusal());
  }

  /** The object that was made, if it was. */
  function made<T>(object: T | undefined, errorOf: ErrorOf): T {
    if (object === undefined) throw errorOf(refusal());
    return object;
  }

  /** The text that the last call left. */
  function leftText(): string {
    return decoder.decode(fromOutbox());
  }

  /** What the last call left as JSON. */
  function left<T>(): T {
    return parse(leftText()) as T;
  }

  /** What a call leaves as JSON. */
  function shown<T>(run: () => void): T {
    ask(run);
    return left();
  }

  /** All outputs of a crossing: JSON, and behind it the bytes that it names by their places. */
  function outputs<Output>(run: () => number): Output[] {
    if (ask(run) === 0) return [];
    const left = fromOutbox();
    const end = 4 + new DataView(left.buffer, left.byteOffset).getUint32(0, true);
    const list = parse(decoder.decode(left.subarray(4, end))) as Record<string, unknown>[];
    const bytes = ([start, length]: Place): Uint8Array => left.slice(end + start, end + start + length);
    const word = (value: unknown): unknown => (typeof value === "string" ? value : bytes(value as Place));
    for (const output of list) {
      for (const name of BYTES) if (output[name] !== undefined) output[name] = bytes(output[name] as Place);
      for (const name of WORDS) if (output[name] !== undefined) output[name] = word(output[name]);
      for (const name of LISTS) if (output[name] !== undefined) output[name] = (output[name] as unknown[]).map(word);
    }
    return withoutSecrets(list) as Output[];
  }

  function checkState(value: unknown): void {
    if (!(isBytes(value))) throw new ArgumentError(`state must be a Uint8Array, found ${describe(value)}`);
    memory();
  }

  return { refusal, ask, call, made, leftText, left, shown, outputs, checkState };
}
