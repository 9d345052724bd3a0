/** Finds why etcd leaders gave up their role. The reasons are those of `Step`, `stepLeader` and `switchToConfig` in etcd-io/raft. */
import { type Cause, type Statement, ofType, shown, subjects, unknown, unreachedBy } from "./incident.js";
import type { MessageKey } from "./messages.js";
import type { Line } from "./recording.js";

export interface StepDown {
  /** The line with the reason, then the one in which the member lost itself as the leader, if it is there. */
  readonly lines: readonly Line[];
  /** The line that shows that it led, unless the reason does. */
  readonly proof: Line | undefined;
  /** The term that it led; NaN if no line has it. */
  readonly term: number;
  explain(): Cause;
}

/** In milliseconds. A leader abandons a transfer after an election timeout, without logging that. */
const TRANSFER = 5_000;

/** Returns the step-downs in the lines of one member. `hadLeader` tells whether any log shows a leader of a term. */
export function stepDowns(own: readonly Line[], hadLeader: (term: number) => boolean): StepDown[] {
  const found: StepDown[] = [];
  const lines = ofType(
    own,
    "promoted",
    "ordered",
    "higherTerm",
    "steppedDown",
    "removed",
    "becameFollower",
    "down",
    "switched",
  );
  /** The latest line that only a leader logs, while the member leads. */
  let leading: Line | undefined;
  for (const [position, line] of lines.entries()) {
    const { type, server, values } = line;
    if (type === "promoted" || (type === "ordered" && values["subject"])) leading = line;
    if (type === "becameFollower" || type === "down") leading = undefined;
    if (type !== "higherTerm" && type !== "steppedDown" && !(type === "removed" && values["subject"] === server))
      continue;

    const after = lines.slice(position + 1, position + 3).find((other) => other.type !== "becameFollower");
    const loss = after?.values[after.type === "down" ? "subject" : "master"] === server ? after : undefined;
    const proof = (type !== "higherTerm" || leading?.values["term"] === values["term"] ? leading : undefined) ?? loss;
    leading = undefined;
    if (!proof && type !== "steppedDown") continue;
    const explain = () => (type === "steppedDown" ? lostQuorum(line, own) : deposed(line, proof!, hadLeader));
    found.push({
      lines: loss ? [line, loss] : [line],
      proof,
      term: Number(values["term"] ?? proof?.values["term"]),
      explain,
    });
  }
  return found;
}

function lostQuorum(line: Line, own: readonly Line[]): Cause {
  const unreached = unreachedBy(
    line.server,
    own.filter(({ index }) => index < line.index),
  );
  const statements = unreached.length
    ? shown([...unreached, line], "steppedDownUnreached", line.server, subjects(unreached))
    : [...shown([line], "steppedDown", line.server), ...unknown([line], "whichSilent")];
  return cause(statements, "checkPeers");
}

function deposed(line: Line, proof: Line, hadLeader: (term: number) => boolean): Cause {
  const { subject = "", message = "", newTerm = "" } = line.values;
  const reason = (key: MessageKey) => shown([proof, line], key, line.server, subject, newTerm, message);
  if (line.type === "removed") return cause(reason("steppedDownRemoved"));
  if (proof.type === "ordered" && proof.values["subject"] === subject && line.at - proof.at < TRANSFER)
    return cause(reason("steppedDownTransfer"));
  if (message === "MsgVote") return cause(reason("steppedDownVote"), "checkCandidate");
  const isFromLeader = /^Msg(?:App|Heartbeat|Snap)$/.test(message);
  const statements = reason(isFromLeader ? "steppedDownReplaced" : "steppedDownAnswer");
  if (isFromLeader || hadLeader(Number(newTerm)))
    return cause([...statements, ...unknown([line], "stalledOrCut", line.server)], "checkPeers", "checkEtcdDisk");
  return {
    ...cause(statements, "checkPreVote"),
    settles: ["crashOrCut", "checkOldServer", "checkTrigger", "checkQuorum"],
  };
}

function cause(statements: Statement[], ...checks: MessageKey[]): Cause {
  return { statements, checks, settles: ["crashOrCut", "checkOldServer", "checkTrigger"] };
}
