/** Guided tours: scenarios of the project's tests, whose texts are told at the moments at which they stand. */
import { type Moment, World } from "quorate/sim/slim";
import englishTitles from "virtual:titles/en";
import { deferredTexts } from "./deferred-texts.js";
import { engineOf, withEngine } from "./engine.js";
import { Run, SLICE, type Way, advance } from "./run.js";
import { LANGUAGES, type Language } from "./texts.js";

type Told = { readonly [language in Language]?: string };

export interface Question {
  readonly text: Told;
  readonly options: readonly Told[];
  /** The place of the right one. */
  readonly answer: number;
}

/** Something that is told at a moment. */
export interface Chapter {
  readonly moment: Moment;
  readonly branch: number;
  readonly text: Told;
  readonly question?: Question;
  /** The panel that the script's last `# panel ID` line chose. */
  readonly panel?: string | undefined;
}

export interface Tour {
  /** What its scenario is called, if it is one of the page's own. */
  readonly name?: string | undefined;
  readonly run: Run;
  readonly title: Told;
  readonly chapters: readonly Chapter[];
  /** The same tour with every wait replaced by the moment at which it ended, as a link accepts it. */
  readonly timed: string;
  /** Whether all was as the scenario expects, and what was not. */
  readonly report: string;
  readonly ok: boolean;
  readonly hash: string;
  /** The engine's notice, if the run differs from the one that was saved. */
  readonly changed: string | undefined;
  /** The engine's notice, if the run used old rules. */
  readonly oldRules: string | undefined;
}

const titles = deferredTexts(englishTitles, "titles");

/** The tours of a kind of world, in order. */
export function toursOf(kind: string): { name: string; title: Told }[] {
  return Object.entries(englishTitles)
    .filter(([name]) => name.startsWith(`${kind}/`))
    .sort(([a], [b]) => (place(a) < place(b) ? -1 : 1))
    .map(([name, en]) => ({ name, title: { en, "zh-CN": titles("zh-CN")[name] ?? en } }));
}

/** Where a tour stands among the others: one that breaks a rule behind those that show what it is good for. */
function place(name: string): string {
  return name.replace(/broken\/([a-z]\d+)/, "$1~");
}

/** The text of a tour's scenario. */
export async function scenario(name: string): Promise<string | undefined> {
  const { FILES } = await import("./tour-files.js");
  return Object.hasOwn(FILES, name) ? FILES[name]!() : undefined;
}

/** What a line tells, if it tells something: `say zh-CN TEXT`. */
const TELLS = /^\s*(title|say|question|option|answer-is)\s+(\S+)\s+(.*?)\s*$/;

/** A comment that chooses the panel for the steps after it. `# panel auto` returns to choosing by their text. */
const PANEL = /^\s*# panel (\S+)\s*$/;
/** Steps that only wait or check. */
const WAITS = /^(run|events|until|never|expect|hash)\b/;

/** The title that a tour's file gives itself; those of RESP tell in their prose. */
export function titleOf(file: string): Told {
  return told(file.split("\n").map((line) => line.replace(/^# ?/, "")), "title");
}

/** What lines that follow each other tell: a text in all its languages is one, and so is a question with its options. */
export function chaptersOf(lines: readonly string[]): Pick<Chapter, "text" | "question">[] {
  const telling = lines.filter((line) => TELLS.test(line));
  const chapters: Pick<Chapter, "text" | "question">[] = [];
  for (let at = 0, count = 1; at < telling.length; at += count, count = 1) {
    while (at + count < telling.length && !isNew(telling, at + 1, at + 1 + count)) count++;
    const chapter = chapterOf(telling.slice(at, at + count));
    if (chapter) chapters.push(chapter);
  }
  return chapters;
}

function told(lines: readonly string[], what: string): Told {
  const found: Partial<Record<Language, string>> = {};
  for (const line of lines) {
    const [, kind, language, text] = TELLS.exec(line) ?? [];
    if (kind === what && LANGUAGES.includes(language as Language)) found[language as Language] ??= text ?? "";
  }
  return found;
}

/** The settings of a script, by name: `nodes 5`. */
export function settingsOf(script: string): Record<string, string> {
  const settings: Record<string, string> = {};
  for (const [, name, value] of script.matchAll(/^([a-z-]+) (\S+)$/gm)) settings[name!] ??= value!;
  return settings;
}

/** How long a script may take, in milliseconds, and after how long the page gets a turn. */
const PATIENCE = 10_000;
const TURN = 30;
/** A line that says with which hash the run ended when it was saved. */
const HASH = /^\s*(hash\s+\w|at\s[^;#]*(#\d+)?;)/;

/**
 * Carries a script out, notes when each of its texts is told, and goes back to the beginning. Ends early once nobody wants it any more.
 *
 * @throws {SimError} for a script that cannot be read.
 * @throws {RangeError} if it takes too long.
 */
export function play(script: string, isWanted: () => boolean): Promise<Tour> {
  return withEngine(engineOf(script), async () => {
    const world = World.fromScript(script);
    /** What was before the script went back in time. */
    const left: Way[] = [];
    try {
      return await carryOut(script.split("\n"), world, left, isWanted);
    } catch (error) {
      for (const way of [{ world }, ...left]) way.world.free();
      throw error;
    }
  });
}

async function carryOut(lines: readonly string[], world: World, left: Way[], isWanted: () => boolean): Promise<Tour> {
  const beginning = world.moment();
  const until = performance.now() + PATIENCE;
  let turn = performance.now() + TURN;
  const rest = async () => {
    if (performance.now() > until || !isWanted()) throw Object.assign(new RangeError("this script takes too long"), { code: "too_slow" });
    if (performance.now() < turn) return;
    await new Promise((resolve) => setTimeout(resolve));
    turn = performance.now() + TURN;
  };
  const tellings: { line: number; moment: Moment; way: number; panel: string | undefined }[] = [];
  const timed: string[] = [];
  const isSetting = settingLines(lines, world);
  const [kindLine] = isSetting;
  let panel: string | undefined;
  let way = { world, why: "", from: 0 };
  for (let line = 0, next: number | undefined; ; line = next) {
    for (; line < lines.length && (isSetting.has(line) || !/^\s*[^#\s]/.test(lines[line]!)); line++) {
      const id = PANEL.exec(lines[line]!)?.[1];
      if (id) panel = id === "auto" ? undefined : id;
      if ((id || isSetting.has(line)) && !/^\s*rules\s/.test(lines[line]!)) timed.push(compact(lines[line]!));
      if (line === kindLine) timed.push(`rules ${world.ask("setting rules")}`);
    }
    const ahead = lines[line] ?? "";
    // A long way to a moment is gone in parts.
    const { at, events } = momentOf(ahead);
    while (!advance(world, at - 1, performance.now() + TURN)) await rest();
    for (; world.eventCount < events; await rest()) world.seekEvent(Math.min(events, world.eventCount + SLICE));
    await rest();
    const mark = /^\s*back\s+(\S+)/.exec(ahead)?.[1];
    // What was so far stays as a branch.
    if (mark !== undefined) left.push({ ...way, world: world.clone() });
    const before = world.moment();
    next = world.runLine();
    if (mark !== undefined) way = { world, why: mark, from: world.now };
    if (next === undefined) break;
    const step = lines[next - 1]!;
    if (TELLS.test(step)) tellings.push({ line: next, moment: world.moment(), way: left.length, panel });
    timed.push(...timedStep(step, before, world.moment()));
  }
  const report = world.report();
  const run = new Run(way);
  const ids = left.map((way) => run.addBranch(way));
  ids.push(run.branch);
  const chapters: Chapter[] = [];
  for (let at = 0; at < tellings.length; ) {
    const first = tellings[at]!;
    // What is told without a step in between belongs to one moment.
    let count = 1;
    while (tellings[at + count]?.line === first.line + count) count++;
    at += count;
    const told = chaptersOf(lines.slice(first.line - 1, first.line - 1 + count));
    chapters.push(...told.map((chapter) => ({ ...chapter, moment: first.moment, panel: first.panel, branch: ids[first.way]! })));
  }
  run.switchTo(ids[0]!);
  run.seekMoment(beginning);
  const changed = report.failures.find(({ line }) => HASH.test(lines[line - 1] ?? ""))?.text;
  const oldRules = /^this run used the old rules.*\n/m.exec(report.text)?.[0];
  return { run, title: told(lines, "title"), chapters, timed: timed.join("\n"), changed, oldRules, ok: report.ok, report: report.text.replace(oldRules ?? "", ""), hash: report.hash };
}

/** Returns a line with single spaces, and without a comment at its end. */
function compact(line: string): string {
  return line.trim().split(/\s+/).join(" ").replace(/ #( .*)?$/, "");
}

/** Returns the indexes of the line that names the kind of world, and of the settings. The engine does not run these as steps. */
function settingLines(lines: readonly string[], world: World): Set<number> {
  const found = new Set<number>();
  for (const [index, line] of lines.entries()) {
    if (!/^\s*[^#\s]/.test(line) || TELLS.test(line)) continue;
    const [name, value] = compact(line).split(" ");
    try {
      // The engine refuses the question if there is no such setting. `hold #17` is an action.
      if (found.size > 0 && name !== "broken") world.ask(`setting ${value?.startsWith("#") ? value : name}`);
    } catch {
      break;
    }
    found.add(index);
  }
  return found;
}

/** Rewrites a step that ran from `before` to `after` so that it waits only for a fixed moment. */
function timedStep(step: string, before: Moment, after: Moment): string[] {
  if (TELLS.test(step)) return [step.trim()];
  const line = compact(step);
  if (/^(mark|back) /.test(line)) return [line];
  const action = line.replace(/^(at \S+ ?)+(#.*)?/, "").replace(/^refused \S+/, "try");
  const at = `at ${after.at}us#${after.events}`;
  if (action && !WAITS.test(action)) return [`${at} ${action}`];
  return after.at === before.at && after.events === before.events ? [] : [at];
}

/** Whether another text begins at `line`, rather than the same in another language or what belongs to a question. */
function isNew(lines: readonly string[], first: number, line: number): boolean {
  const [, kind, language] = TELLS.exec(lines[line - 1]!)!;
  const [, began, of] = TELLS.exec(lines[first - 1]!)!;
  return (kind === "say" || kind === "question" || kind === "title") && (kind !== began || language === of);
}

function chapterOf(lines: readonly string[]): Pick<Chapter, "text" | "question"> | undefined {
  const [, kind] = TELLS.exec(lines[0]!)!;
  if (kind === "say") return { text: told(lines, "say") };
  if (kind !== "question") return undefined;
  const options: Partial<Record<Language, string>>[] = [];
  const counts: Partial<Record<Language, number>> = {};
  let answer = 0;
  for (const line of lines) {
    const [, what, language, text] = TELLS.exec(line)! as unknown as [string, string, Language, string];
    if (what === "answer-is") answer = Number(text) - 1;
    if (what !== "option") continue;
    const at = (counts[language] = (counts[language] ?? 0) + 1) - 1;
    (options[at] ??= {})[language] = text;
  }
  return { text: {}, question: { text: told(lines, "question"), options, answer } };
}

/** A text in a language, or in English where it has no other. */
export function inLanguage(text: Told, language: Language): string {
  return text[language] ?? text.en ?? "";
}

/** The moment that a line waits for, as `at 1500ms#1234` does; the beginning for others. */
function momentOf(line: string): { at: number; events: number } {
  const [, number, unit, events] = /^\s*at\s+(\d+)(us|ms|s)(?:#(\d+))?/.exec(line) ?? [];
  return { at: number ? Number(number) * { us: 1, ms: 1_000, s: 1_000_000 }[unit as "us" | "ms" | "s"] : 0, events: Number(events ?? 0) };
}
