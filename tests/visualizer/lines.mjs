// Builds logs for tests of incident reports.
const iso = (seconds) => new Date(Date.UTC(2026, 4, 1) + seconds * 1_000).toISOString();

/** Returns a log whose lines are `[seconds after midnight, message]`. */
export const redis = (role, lines) =>
  lines.map(([seconds, message]) => `1:${role} 01 May 2026 ${iso(seconds).slice(11, 23)} # ${message}\n`).join("");
export const etcd = (lines) =>
  lines
    .map(([seconds, msg, fields]) => `${JSON.stringify({ level: "info", ts: iso(seconds), msg, ...fields })}\n`)
    .join("");
export const [A, B, C] = ["1a", "2b", "3c"].map((pair) => pair.repeat(8));
export const nodeId = (digit) => digit.repeat(40);
