/** Checks the shapes of stored states and membership changes. A field that is silently ignored there would drop a vote or a member. */
import { ArgumentError, describe } from "../error.js";
import type { ConfChange, ConfChangeV1, ConfState, Entry, HardState, Snapshot, Stored } from "./types.js";

/** The names of a type's fields. */
type Fields<T> = Record<keyof T, true>;

const STORED: Fields<Stored> = { hardState: true, confState: true, snapshot: true, entries: true, applied: true };
const HARD_STATE: Fields<HardState> = { term: true, vote: true, commit: true };
const CONF_STATE: Fields<ConfState> = {
  voters: true,
  learners: true,
  votersOutgoing: true,
  learnersNext: true,
  autoLeave: true,
};
const CHANGE: Fields<ConfChange> = { changes: true, transition: true, context: true };
const SINGLE: Fields<ConfChangeV1> = { kind: true, nodeId: true, context: true, id: true };
const SNAPSHOT: Fields<Snapshot> = { index: true, term: true, confState: true, data: true };
const ENTRY: Fields<Entry> = { term: true, index: true, kind: true, data: true, context: true };

/** Throws unless `value` is a record, and not bytes, a list, a map or a promise. */
function checkRecord(value: unknown, what: string, listHint = ""): asserts value is object {
  if (
    typeof value !== "object" ||
    value === null ||
    Symbol.iterator in value ||
    "then" in value ||
    "byteLength" in value
  ) {
    const hint = Array.isArray(value) ? listHint : "; decode bytes, and await a promise";
    throw new ArgumentError(`${what} must be an object with named fields, found ${describe(value)}${hint}`);
  }
}

/** Throws unless `value` is a record with no other fields than those of `known`. */
export function checkFields(value: unknown, what: string, known: object): void {
  checkRecord(value, what);
  const unknown = Object.keys(value).find((name) => !Object.hasOwn(known, name));
  if (unknown !== undefined)
    throw new ArgumentError(`${what}.${unknown} is unknown; the fields are ${Object.keys(known).join(", ")}`);
}

/** Unknown fields, such as a database's row id, are accepted only if none of `required` is missing and none is a misspelled one. */
function checkPart(value: unknown, what: string, known: object, required: readonly string[]): void {
  if (value === undefined || value === null) return;
  checkRecord(value, what);
  const names = Object.keys(known);
  const spelling = (name: string): string => name.replaceAll("_", "").toLowerCase();
  const isMisspelled = (name: string): boolean => !names.includes(name) && names.map(spelling).includes(spelling(name));
  if (required.some((name) => !(name in value)) || Object.keys(value).some(isMisspelled))
    checkFields(value, what, known);
}

/** Throws if a field of `stored`, other than its entries, is misnamed or has the wrong type. */
export function checkStored(stored: Stored): void {
  checkRecord(stored, "stored", "; a new group starts from Stored.group(voters)");
  checkPart(stored, "stored", STORED, ["hardState", "snapshot", "entries"]);
  checkPart(stored.hardState, "stored.hardState", HARD_STATE, Object.keys(HARD_STATE));
  checkPart(stored.confState, "stored.confState", CONF_STATE, Object.keys(CONF_STATE));
  checkPart(stored.snapshot, "stored.snapshot", SNAPSHOT, Object.keys(SNAPSHOT));
  checkPart(stored.snapshot?.confState, "stored.snapshot.confState", CONF_STATE, Object.keys(CONF_STATE));
}

/** As {@link checkStored}, for one of its entries. */
export function checkStoredEntry(entry: unknown, what: string): void {
  checkPart(entry, what, ENTRY, ["term", "index", "data"]);
}

/** Throws if a membership change would be mistaken for the empty one, which leaves a joint configuration. */
export function checkConfChange(change: unknown, what: string): void {
  try {
    checkPart(change, what, CHANGE, ["changes"]);
  } catch (error) {
    const examples = "ConfChange.addNode(4), Entry.confChange(entry) or { changes: [{ kind, nodeId }] }";
    throw new ArgumentError(`${(error as Error).message}; pass a change such as ${examples}`);
  }
}

/** Throws if a change of one member would be mistaken for one of node 0, which has no effect. */
export function checkSingleChange(change: unknown, what: string): void {
  checkPart(change, what, SINGLE, ["nodeId"]);
}

/** Throws if a message is still encoded, or has a field under its name in Python and not under its own. */
export function checkMessageShape(message: object, what: string): void {
  const fields = message as Record<string, unknown>;
  if (fields.kind === undefined && "byteLength" in message)
    throw new ArgumentError(`${what} is still encoded; pass Message.decode(bytes)`);
  const check = (wrong: unknown, right: unknown, name: string): void => {
    if (wrong !== undefined && right === undefined) throw new ArgumentError(`${what}.${name} must be in camel case`);
  };
  check(fields.log_term, fields.logTerm, "log_term");
  check(fields.commit_term, fields.commitTerm, "commit_term");
  check(fields.reject_hint, fields.rejectHint, "reject_hint");
  check(fields.request_snapshot, fields.requestSnapshot, "request_snapshot");
}
