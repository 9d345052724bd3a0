/** An incident report as Markdown. Text from logs is escaped, or stands in a code block. */
import type { Language } from "../texts.js";
import { type Analysis, abridge, messageOf, restate, timeOf } from "./analysis.js";
import { type Text, text } from "./messages.js";
import type { Line, RawLine } from "./recording.js";

// The export is abridged to these numbers of lines: for each kind, for role changes, and for the timeline.
const MAX_LINES = 10;
const MAX_ROLE_CHANGES = 100;
const MAX_TIMELINE = 1_000;

export function toMarkdown({ recording, notables, roleChanges, timeline }: Analysis, language: Language): string {
  const say = (words: Text) =>
    words(language)
      .replace(/[\\`*_[\]<>&|~#!$]/g, "\\$&")
      .replace(/\s+/g, " ");
  const code = (rows: readonly string[]) => rows.map((row) => `    ${row.replace(/[\r\n]/g, " ")}`).join("\n");
  const cite = ({ file, number, raw }: RawLine) => `${file}:${number}: ${raw.slice(0, 1_000)}`;
  const rows = <T>(items: readonly T[], most: number, row: (item: T) => string) => {
    const [first, omitted, last] = abridge(items, most);
    return [...first.map(row), ...(omitted ? [text("omitted", omitted)(language)] : []), ...last.map(row)];
  };
  const timelineRow = (line: Line) => `${timeOf(line)} ${line.server}: ${messageOf(line)}`.trimStart();
  const roleChange = (line: Line) => `${say(restate(line, recording))}\n\n${code([cite(line)])}`;
  const section = (heading: Text, blocks: readonly string[]) => (blocks[0] ? [`## ${say(heading)}`, ...blocks] : []);

  const { servers, total, unknown, caveats } = recording;
  const blocks = [
    `# ${say(text("title"))}`,
    say(text("sources", servers.join(", "))),
    [text("understood", total - unknown.length, total), ...caveats].map(say).join(" "),
    `## ${say(text(notables.length ? "notables" : "nothingFound"))}`,
    say(text(notables.length ? "notesAreGeneral" : "notAllClear")),
    ...notables.flatMap(({ note, lines, quotes, count }) => [
      `### ${say(text(note.title))}`,
      say(count),
      code((lines.length <= MAX_LINES ? lines : [...new Set([...quotes, lines.at(-1)!])]).map(cite)),
      say(text(note.meaning)),
      `**${say(text("checks"))}** ${say(text(note.check))}`,
    ]),
    ...section(text("roleChanges"), rows(roleChanges, MAX_ROLE_CHANGES, roleChange)),
    ...section(text("timeline"), [code(rows(timeline, MAX_TIMELINE, timelineRow))]),
    ...section(text("notUnderstood", unknown.length), [code(rows(unknown, MAX_LINES, cite))]),
  ];
  return `${blocks.join("\n\n")}\n`;
}
