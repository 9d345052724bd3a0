/** Files as people bring them: packed or not. */
import { INVALID, decode, encodingForm } from "../decode.js";
import { kindOf } from "../engine.js";
import type { Screen } from "../screen.js";
import type { Language } from "../texts.js";
import { isTrace, openTrace } from "../trace/open.js";
import { VIEWS } from "../views.js";
import { text as message } from "./messages.js";
import { pasteForm } from "./paste.js";
import { record } from "./recording.js";
import { reportOf } from "./report.js";

const LARGEST = 100_000_000;

/**
 * The script of a saved run, or what draws a Raft trace or the report of logs.
 *
 * @throws {Error} if they are none of these, or too large.
 */
export async function openFiles(files: readonly File[], language: Language, encoding = "UTF-8"): Promise<string | Screen> {
  if (files.length === 0) return pasteForm;
  const texts: { name: string; text: string }[] = [];
  let size = 0;
  for (const file of files) {
    const [a, b] = new Uint8Array(await file.slice(0, 2).arrayBuffer());
    const reader = (a === 0x1f && b === 0x8b ? file.stream().pipeThrough(new DecompressionStream("gzip")) : file.stream()).getReader();
    const parts = [];
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      if ((size += part.value.length) > LARGEST) throw new RangeError(message("tooLarge")(language));
      parts.push(part.value);
    }
    texts.push({ name: file.name, text: await decode(new Uint8Array(await new Blob(parts).arrayBuffer()), encoding) });
  }
  const { name, text: script } = texts[0]!;
  const ask = (file: string, line: number) => encodingForm(files, encoding, file, line);
  const invalidLine = script.includes(INVALID) ? script.slice(0, script.indexOf(INVALID)).split("\n").length : undefined;
  // A script's narration may quote logs, and docker compose may prefix logs with a script's first word.
  if (/^(?:raft|sentinel|cluster|revision)[ \t]*(?:#.*)?$/i.test(/^[ \t]*([^#\s].*)/m.exec(script)?.[1] ?? "")) return invalidLine ? ask(name, invalidLine) : script;
  if (isTrace(texts)) return openTrace(texts, ask);
  const recording = record(texts.map(({ name, text }) => ({ name, text: text.replaceAll(INVALID, "\ufffd") })));
  if (recording.servers.length) return reportOf(recording);
  if (invalidLine) return ask(name, invalidLine);
  if (!VIEWS.some((view) => view === kindOf(script)) && !/^(say|question) /m.test(script)) throw new Error(message("noLog")(language));
  return script;
}
