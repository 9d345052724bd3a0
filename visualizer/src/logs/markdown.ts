/** An incident report as Markdown. Text from logs is escaped, or stands in a code block. */
import type { Language } from "../texts.js";
import { type Analysis, abridge } from "./analysis.js";
import { BASES, type Statement } from "./incident.js";
import { type Text, text } from "./messages.js";
import type { RawLine } from "./recording.js";

const MAX_LINES = 10;

export function toMarkdown(
  { recording, sections, warnings, warningsTitle, earlierCount }: Analysis,
  language: Language,
): string {
  const escape = (words: string) => words.replace(/[\\`*_[\]<>&|~#!$]/g, "\\$&").replace(/\s+/g, " ");
  const say = (words: Text) => escape(words(language));
  const code = (lines: readonly RawLine[], indent: string) => {
    const [first, omitted, last] = abridge(lines, MAX_LINES);
    const cite = ({ file, number, raw }: RawLine) => `${file}:${number}: ${raw.slice(0, 500)}`;
    const rows = [...first.map(cite), ...(omitted ? [text("omitted", omitted)(language)] : []), ...last.map(cite)];
    return rows.map((row) => `${indent}    ${row.replace(/[\r\n]/g, " ")}`).join("\n");
  };
  const group = (heading: string, statements: readonly Statement[]) =>
    statements.length ? [heading, ...statements.map((one) => `- ${say(one.text)}\n\n${code(one.lines, "  ")}`)] : [];
  const { servers, lines, unknown, caveats } = recording;
  const blocks = [
    `# ${say(text("title"))}`,
    say(text("sources", servers.join(", "))),
    [text("understood", lines.length, lines.length + unknown.length), ...caveats].map(say).join(" "),
    ...(earlierCount ? [say(text("earlierOmitted", earlierCount))] : []),
    ...sections.flatMap((section) => [
      `## ${say(section.title)}`,
      section.cause ? `**${say(section.headline.text)}**` : "",
      escape(section.caption),
      section.statements.includes(section.headline) ? "" : code(section.headline.lines, ""),
      ...BASES.flatMap((basis) =>
        group(
          `### ${say(text(basis))}`,
          section.statements.filter((one) => one.basis === basis),
        ),
      ),
      ...(section.checks.length
        ? [`### ${say(text("checks"))}`, section.checks.map((key) => `- ${say(text(key))}`).join("\n")]
        : []),
      ...group(`### ${say(text("nearby"))}`, section.warnings),
    ]),
    ...group(`## ${say(warningsTitle)}`, warnings),
    ...(sections.length ? [] : [`## ${say(text("nothingFound"))}`, say(text("notAllClear"))]),
    ...(unknown.length ? [`## ${say(text("notUnderstood"))}`, code(unknown, "")] : []),
  ];
  return `${blocks.filter(Boolean).join("\n\n")}\n`;
}
