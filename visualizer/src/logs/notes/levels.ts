/** Notes on lines of which only the level is known. */
import type { Note } from "./note.js";

export const LEVELS = {
  // Go's runtime, and every line whose level is "fatal" in `ParsedLine`.
  fatal: {
    match: /^(?:panic:|[Ff]atal error\b|\*\*\* FATAL)/,
    severity: "fault",
    title: ["A line has the level or the wording of a fatal error", "某行日志的级别或措辞表示致命错误"],
    meaning: [
      "A server logs at this level, or in these words, when it cannot go on, and then usually ends. A script's redis.log, a module or another program can use the same words while the server keeps running.",
      "服务器无法继续运行时会使用这个级别或这样的措辞，随后通常会结束。脚本的 redis.log、模块或其他程序也可能使用同样的措辞，而服务器照常运行。",
    ],
    check: [
      "This report has no specific advice for that error. Read the lines around it, and back up the data before any repair.",
      "本报告对这个错误没有具体建议。请阅读它前后的日志，并在修复之前备份数据。",
    ],
  },
  // Every other line whose level is "warning" in `ParsedLine`.
  otherWarning: {
    severity: "notice",
    title: ["Other lines at the level of a warning or an error", "其他警告或错误级别的日志"],
    meaning: [
      "This report has no note for these lines. Servers also use these levels for harmless notices.",
      "本报告没有针对这些日志的说明。服务器也会用这些级别记录无害的提示。",
    ],
    check: [
      "Read them, and search the server's documentation and issues for their words.",
      "请阅读它们，并在服务器的文档和 issue 中搜索其中的词句。",
    ],
  },
} as const satisfies Record<string, Note>;
