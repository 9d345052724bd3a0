/** Guided tours: scenarios of the project's tests, whose texts are told at the moments at which they stand. */
import { type Moment, type SimError, World } from "quorate/sim/slim";
import englishTitles from "virtual:titles/en";
import { deferredTexts } from "./deferred-texts.js";
import { engineOf, withEngine } from "./engine.js";
import { Run, type Way, advance } from "./run.js";
import { ADDITION, type Mistake, NARRATES, type Narration, type Translations, narrationsOf, titleOf } from "./narration.js";

/** Something that is told at a moment. */
export interface Chapter extends Narration {
  readonly moment: Moment;
  readonly branch: number;
  /** The step's subject and its arguments, from the script's last `# panel` line. */
  readonly panel?: string | undefined;
  readonly details: readonly string[];
}

export interface Tour {
  /** What its scenario is called, if it is one of the page's own. */
  readonly name?: string | undefined;
  readonly run: Run;
  readonly title: Translations;
  readonly chapters: readonly Chapter[];
  /** The same tour with every wait replaced by the moment at which it ended, as a link accepts it. */
  readonly timed: string;
  /** Whether all was as the scenario expects, and what was not. */
  readonly report: string;
  readonly ok: boolean;
  readonly mistakes: readonly Mistake[];
  readonly hash: string;
  /** The engine's notice, if the run differs from the one that was saved. */
  readonly changed: string | undefined;
  /** The engine's notice, if an earlier release has saved the run, and it may end differently now. */
  readonly notice: string | undefined;
}

const titles = deferredTexts(englishTitles, "titles");

/** The tours of a kind of world, in order. */
export function toursOf(kind: string): { name: string; title: Translations }[] {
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

/** A comment that chooses the panel for the steps after it. `# panel auto` returns to choosing by their text. */
const PANEL = /^\s*# panel (\S+)/;
/** Steps that only wait or check. */
const WAITS = /^(run|events|until|never|expect|hash)\b/;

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
 * @throws {RangeError} if it takes longer than `patience` milliseconds.
 */
export function play(script: string, isWanted: () => boolean, panels: readonly string[] = [], patience = PATIENCE): Promise<Tour> {
  return withEngine(engineOf(script), async () => {
    const lines = script.split("\n");
    const mistakes: Mistake[] = [];
    const world = parse(lines, mistakes);
    /** What was before the script went back in time. */
    const left: Way[] = [];
    try {
      return await carryOut(lines, panels, mistakes, world, left, isWanted, patience);
    } catch (error) {
      for (const way of [{ world }, ...left]) way.world.free();
      throw error;
    }
  });
}

/** The most lines of a tour that are left out because they cannot be parsed. */
const SKIPPED = 20;

/** Returns a script's world. In a tour, it empties each line that cannot be parsed, so that the author sees all mistakes at once. */
function parse(lines: string[], mistakes: Mistake[]): World {
  for (;;) {
    try {
      return World.fromScript(lines.join("\n"));
    } catch (error) {
      const { line, reason } = error as SimError;
      if (!line || !reason || mistakes.length === SKIPPED || !lines.some((text) => NARRATES.test(text))) throw error;
      mistakes.push({ line, code: "failed_step", message: reason });
      lines[line - 1] = "";
    }
  }
}

async function carryOut(lines: readonly string[], panels: readonly string[], mistakes: Mistake[], world: World, left: Way[], isWanted: () => boolean, patience: number): Promise<Tour> {
  const beginning = world.moment();
  const until = performance.now() + patience;
  let turn = performance.now() + TURN;
  const rest = async () => {
    if (performance.now() > until || !isWanted()) throw Object.assign(new RangeError("this script takes too long"), { code: "too_slow" });
    if (performance.now() < turn) return;
    await new Promise((resolve) => setTimeout(resolve));
    turn = performance.now() + TURN;
  };
  const tellings: { line: number; end: number; moment: Moment; way: number; panel: string[] }[] = [];
  const timed: string[] = [];
  const isSetting = settingLines(lines, world);
  const hasAdditions = lines.some((line) => ADDITION.test(line));
  let panel: string[] = [];
  let telling: (typeof tellings)[number] | undefined;
  let way = { world, why: "", from: 0 };
  for (let line = 0, next: number | undefined; ; line = next) {
    for (; line < lines.length && (isSetting.has(line) || !/^\s*[^#\s]/.test(lines[line]!)); line++) {
      const id = PANEL.exec(lines[line]!)?.[1];
      if (id) [panel, telling] = [panels.includes(id) ? compact(lines[line]!).split(" ").slice(2, 12) : [], undefined];
      if (id && id !== "auto" && !panel[0]) mistakes.push({ line: line + 1, code: "no_panel", message: `there is no panel ${id}, only ${panels.join(", ")}` });
      if (id || isSetting.has(line)) timed.push(compact(lines[line]!));
      if (ADDITION.test(lines[line]!)) {
        if (telling) telling.end = line + 1;
        else mistakes.push({ line: line + 1, code: "no_step", message: "this line must follow a step's text" });
        timed.push(lines[line]!.trim());
      }
      // A comment of an older script may begin like this too.
      else if (hasAdditions && /^\s*#\s*>/.test(lines[line]!)) mistakes.push({ line: line + 1, code: "no_addition", message: "expected #> and then show, place, more or act" });
    }
    const ahead = lines[line] ?? "";
    // A long way to a moment is gone in parts.
    const at = timeOf(ahead);
    while (!advance(world, at - 1, performance.now() + TURN)) await rest();
    await rest();
    const mark = /^\s*back\s+(\S+)/.exec(ahead)?.[1];
    // What was so far stays as a branch.
    if (mark !== undefined) left.push({ ...way, world: world.clone() });
    const before = world.moment();
    next = world.runLine();
    if (mark !== undefined) way = { world, why: mark, from: world.now };
    if (next === undefined) break;
    const step = lines[next - 1]!;
    if (!NARRATES.test(step)) telling = undefined;
    else if (telling) telling.end = next;
    else tellings.push((telling = { line: next, end: next, moment: world.moment(), way: left.length, panel }));
    timed.push(...timedStep(step, before, world.moment()));
  }
  const report = world.report();
  const run = new Run(way);
  const ids = left.map((way) => run.addBranch(way));
  ids.push(run.branch);
  const chapters = tellings.flatMap(({ line, end, moment, way, panel: [panel, ...details] }) =>
    narrationsOf(lines.slice(line - 1, end), line, mistakes).map((narration) => ({ ...narration, moment, panel, details, branch: ids[way]! })));
  for (const { line, text } of report.failures) if (line > 0 && !HASH.test(lines[line - 1] ?? "")) mistakes.push({ line, code: "failed_step", message: text });
  mistakes.sort((a, b) => a.line - b.line);
  run.switchTo(ids[0]!);
  run.seekMoment(beginning);
  const changed = report.failures.find(({ line }) => HASH.test(lines[line - 1] ?? ""))?.text;
  return { run, title: titleOf(lines), chapters, mistakes, timed: timed.join("\n"), changed, notice: report.notice, ok: report.ok, report: report.text, hash: report.hash };
}

/** Returns a line with single spaces, and without a comment at its end. */
function compact(line: string): string {
  return line.trim().split(/\s+/).join(" ").replace(/ #( .*)?$/, "");
}

/** Returns the indexes of the line that names the kind of world, and of the settings. The engine does not run these as steps. */
function settingLines(lines: readonly string[], world: World): Set<number> {
  const found = new Set<number>();
  for (const [index, line] of lines.entries()) {
    if (!/^\s*[^#\s]/.test(line) || NARRATES.test(line)) continue;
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
  if (NARRATES.test(step)) return [step.trim()];
  const line = compact(step);
  if (/^(mark|back) /.test(line)) return [line];
  const action = line.replace(/^(at \S+ ?)+(#.*)?/, "").replace(/^refused \S+/, "try");
  const at = `at ${after.at}us#${after.events}`;
  if (action && !WAITS.test(action)) return [`${at} ${action}`];
  return after.at === before.at && after.events === before.events ? [] : [at];
}

/** Returns the time that a line waits for, as `at 1500ms#1234` does, or 0. */
function timeOf(line: string): number {
  const [, number, unit] = /^\s*at\s+(\d+)(us|ms|s)/.exec(line) ?? [];
  return number ? Number(number) * { us: 1, ms: 1_000, s: 1_000_000 }[unit as "us" | "ms" | "s"] : 0;
}
