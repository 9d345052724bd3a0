/** Writes commands to the client's module. */
import { type CommandArgument, sentForAll } from "../argument.js";
import { type Data, checkList } from "../check.js";
import { ClientError } from "./error.js";
import { memory, raw, writeUtf8 } from "./wasm.js";

/** Up to this length, copying text in a loop is faster than calling an encoder. */
const SHORT = 32;
/** From this length on, text is measured before room is made for it. The module's memory never shrinks. */
const LONG = 1 << 14;
/** The most bytes of one call. The module holds up to five copies of them in its 4 GiB, and running out would end all its clients. */
const MAX_CALL = 768 << 20;

const encoder = new TextEncoder();

/** A command whose arguments have been checked. No code of the caller's runs while it is written. */
export type Checked = readonly Data[];

/** Checks a command, and returns what is sent for its arguments. */
export function checkedCommand(argv: Iterable<CommandArgument>, what: string): Checked {
  const command = withTextEncoded(sentForAll(argv, what), LONG);
  if (maxSize(command) > MAX_CALL) checkSize([command]);
  return command;
}

/** Checks the commands of a pipeline or a transaction. */
export function checkedCommands(commands: Iterable<Iterable<CommandArgument>>): Checked[] {
  const all = checkList(commands, "commands", "commands").map((argv, index) =>
    withTextEncoded(sentForAll(argv, "commands", index), LONG),
  );
  if (totalMaxSize(all) > MAX_CALL) checkSize(all);
  return all;
}

/** Encodes all text, which makes the size exact, and refuses a call that is too large. */
function checkSize(commands: Data[][]): void {
  const size = totalMaxSize(commands.map((argv) => withTextEncoded(argv, 0)));
  if (size > MAX_CALL)
    throw new ClientError("full", `a call of ${size} bytes exceeds the limit of ${MAX_CALL}; split it`);
}

/** Writes `numbers`, then each argument after its length. Returns the number of bytes. */
export function putCommand(argv: Checked, numbers?: readonly number[]): number {
  const start = raw.inbox(4 * (numbers?.length ?? 0) + maxSize(argv));
  const { u8 } = memory();
  let at = start;
  if (numbers) for (const number of numbers) at = putNumber(number, u8, at);
  return putArguments(argv, u8, at) - start;
}

/** Writes each command after its number of arguments. Returns the number of bytes. */
export function putCommands(commands: readonly Checked[]): number {
  const start = raw.inbox(totalMaxSize(commands));
  const { u8 } = memory();
  let at = start;
  for (const argv of commands) at = putArguments(argv, u8, putNumber(argv.length, u8, at));
  return at - start;
}

function withTextEncoded(argv: Data[], minLength: number): Data[] {
  for (let index = 0; index < argv.length; index += 1) {
    const argument = argv[index]!;
    if (typeof argument === "string" && argument.length >= minLength) argv[index] = encoder.encode(argument);
  }
  return argv;
}

function totalMaxSize(commands: readonly Checked[]): number {
  let size = 0;
  for (const argv of commands) size += 4 + maxSize(argv);
  return size;
}

function maxSize(argv: Checked): number {
  let size = 0;
  for (const argument of argv) size += 4 + (typeof argument === "string" ? 3 * argument.length : argument.length);
  return size;
}

function putArguments(argv: Checked, u8: Uint8Array, start: number): number {
  let at = start;
  for (const argument of argv) {
    let size = argument.length;
    if (typeof argument !== "string") u8.set(argument, at + 4);
    else if (size > SHORT || !putAscii(argument, u8, at + 4)) size = writeUtf8(argument, at + 4);
    at = putNumber(size, u8, at) + size;
  }
  return at;
}

/** Returns false if the text is not ASCII. */
function putAscii(text: string, u8: Uint8Array, at: number): boolean {
  let all = 0;
  for (let index = 0; index < text.length; index += 1) all |= u8[at + index] = text.charCodeAt(index);
  return all < 0x80;
}

/** Writes four bytes, little endian, and returns where they end. */
function putNumber(number: number, u8: Uint8Array, at: number): number {
  u8[at] = number;
  u8[at + 1] = number >>> 8;
  u8[at + 2] = number >>> 16;
  u8[at + 3] = number >>> 24;
  return at + 4;
}
