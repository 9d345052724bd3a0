/** Reads the texts and questions of a lesson's script. */
import type { Language } from "./texts.js";

/** A text by language tag. A teacher may write in a language that the page does not have. */
export type Translations = Readonly<Record<string, string>>;

export interface Question {
  readonly text: Translations;
  readonly options: readonly Translations[];
  /** The index of the right option. */
  readonly answer: number;
}

export interface Narration {
  readonly text: Translations;
  readonly question?: Question;
}

/** A mistake in a script. `code` selects the translation of `message`. */
export interface Mistake {
  readonly line: number;
  readonly code: string;
  readonly message: string;
}

interface Line {
  readonly line: number;
  readonly verb: string;
  /** Empty if the line names none. */
  readonly language: string;
  readonly text: string;
}

/** Stands for the chosen option, when the answer was shown without a choice. */
export const REVEALED = -1;

export const NARRATES = /^\s*(title|say|question|option|answer-is)\s+(?:([a-z]{2}|EN|ZH)(?:[-_]\w+)*(?:\s+|$))?([^]*)/;

/** Returns a text in the language, or else in English, or else in any that it has. */
export function inLanguage(text: Translations, language: Language): string {
  return text[language] ?? text.en ?? Object.values(text)[0] ?? "";
}

export function titleOf(lines: readonly string[]): Translations {
  return translations(parse(lines, 1), "title")[0] ?? {};
}

/** Returns the steps in lines that have no action between them. `first` is the number of the first line. */
export function narrationsOf(lines: readonly string[], first = 1, mistakes: Mistake[] = []): Narration[] {
  const groups: Line[][] = [];
  for (const line of parse(lines, first)) {
    const group = groups.at(-1);
    if (!line.language || !line.text)
      mistakes.push({
        ...line,
        code: "no_language",
        message: `expected a language and a text, as in "${line.verb} en …"`,
      });
    if (line.verb === "title" || !line.text) continue;
    if (line.verb === "option" || line.verb === "answer-is") {
      if (group?.[0]!.verb === "question") group.push(line);
      else mistakes.push({ ...line, code: "no_question", message: `${line.verb} must follow a question` });
    } else if (
      line.language &&
      group?.[0]!.verb === line.verb &&
      group.every(({ language }) => language && language !== line.language)
    )
      group.push(line);
    else groups.push([line]);
  }
  return groups.map((group) => narration(group, mistakes));
}

function narration(lines: readonly Line[], mistakes: Mistake[]): Narration {
  const first = lines[0]!;
  const text = translations(lines, first.verb)[0]!;
  if (first.verb === "say") return { text };
  const options = translations(lines, "option");
  const answers = lines.filter(({ verb }) => verb === "answer-is");
  const answer = Number.parseInt(answers[0]?.text ?? "") - 1;
  const wrong = options[answer]
    ? answers.find(({ text }) => Number.parseInt(text) - 1 !== answer)
    : (answers[0] ?? first);
  if (!wrong) return { text: {}, question: { text, options, answer } };
  mistakes.push({
    ...wrong,
    code: "no_answer",
    message:
      options.length > 0
        ? `the question needs one answer-is, from 1 to ${options.length}`
        : "the question has no options",
  });
  return { text };
}

function parse(lines: readonly string[], first: number): Line[] {
  return lines.flatMap((line, index) => {
    const [, verb, tag = "", text = ""] = NARRATES.exec(line) ?? [];
    return verb
      ? { line: first + index, verb, language: tag.toLowerCase().replace("zh", "zh-CN"), text: text.trim() }
      : [];
  });
}

/** Pairs the first texts of all languages, then the second ones, and so on. */
function translations(lines: readonly Line[], wanted: string): Translations[] {
  const all: Record<string, string>[] = [];
  const counts = new Map<string, number>();
  for (const { language, text } of lines.filter(({ verb }) => verb === wanted)) {
    const index = counts.get(language) ?? 0;
    counts.set(language, index + 1);
    (all[index] ??= {})[language] = text;
  }
  return all;
}
