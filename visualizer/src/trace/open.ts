/** The entry to traces of a user's own Raft. All the rest loads with the first trace. */
import type { Screen } from "../screen.js";
import type { Language } from "../texts.js";

type Files = readonly { readonly name: string; readonly text: string }[];

/** A JSON object's key `"raft"` with a string, even if it is misspelled or escaped. The checker says what is wrong with it. */
const EVENT = /[{,]\s*\\?"raft\\?"\s*:\s*\\?"/i;

/** Returns whether any of the files has an event of a trace. */
export function isTrace(files: Files): boolean {
  return files.some(({ text }) => EVENT.test(text));
}

/** Checks a trace, and returns the screen that shows it, or that shows why it cannot be read. */
export async function openTrace(files: Files, askForEncoding: (file: string, line: number) => Screen): Promise<Screen> {
  const { screenOf } = await import("./screen.js");
  return screenOf(files, askForEncoding);
}

function sample(name: string, en: string, zh: string) {
  return { title: { en, "zh-CN": zh }, load: async () => (await import("./samples.js")).sampleFile(name) };
}

/** Traces of the small Raft in `examples/trace`. */
export const SAMPLES: readonly { title: Record<Language, string>; load: () => Promise<File> }[] = [
  sample("correct", "Raft trace: a correct run", "Raft 跟踪：正确的运行"),
  sample("forgotten-vote", "Raft trace: a forgotten vote", "Raft 跟踪：忘记了投票"),
  sample("old-term-commit", "Raft trace: a commit of an old term's entry", "Raft 跟踪：提交了旧任期的条目"),
  sample(
    "stale-truncation",
    "Raft trace: a truncation by a stale AppendEntries",
    "Raft 跟踪：过期的 AppendEntries 截断了日志",
  ),
];
