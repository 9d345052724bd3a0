/** What may stand in a command, and what is sent for it: one rule for all that takes commands. */
import { type Data, checkList } from "./check.js";
import { ArgumentError, checkData, describe, isBytes } from "./error.js";

/**
 * An argument of a command. Text goes out as UTF-8, numbers in decimal without an exponent, which read back as the same double. A name that is no text
 * comes from a decoder as a `Uint8Array`, and goes out as it came; a lone surrogate in a string stands for no byte, and is refused.
 */
export type CommandArgument = string | Uint8Array | number | bigint;

/**
 * The text or bytes that are sent for an argument.
 *
 * @throws {ArgumentError} for what is neither text, bytes nor a number.
 */
export function sentFor(argument: CommandArgument, what = "an argument"): string | Uint8Array {
  if (typeof argument === "string" ? argument.isWellFormed() : isBytes(argument)) return argument as string | Uint8Array;
  if (typeof argument === "string") checkData(argument, what);
  if (typeof argument === "number") return decimal(argument);
  if (typeof argument === "bigint") return argument.toString();
  throw new ArgumentError(`${what} must be a string, a Uint8Array, a number or a bigint, found ${describe(argument)}`);
}

/**
 * A command in one piece, as what is sent for each of its arguments. Nothing of a caller's runs while they are put together.
 *
 * Errors call it `what`, or `what[index]`.
 */
export function sentForAll(argv: Iterable<CommandArgument>, what: string, index?: number): (string | Uint8Array)[] {
  const all = Array.isArray(argv) ? [...(argv as CommandArgument[])] : checkList(argv, nameOf(what, index), "strings, Uint8Arrays and numbers");
  for (let at = 0; at < all.length; at += 1) {
    const argument = all[at]!;
    if (typeof argument === "number") all[at] = decimal(argument);
    else if (typeof argument === "string" ? !argument.isWellFormed() : !isBytes(argument)) all[at] = sentFor(argument, `${nameOf(what, index)}[${at}]`);
  }
  return all as (string | Uint8Array)[];
}

function nameOf(what: string, index: number | undefined): string {
  return index === undefined ? what : `${what}[${index}]`;
}

/** Checks that a command has its name: nobody answers one without, and every later answer would seem to be that of the command before. */
export function checkNamed(args: { readonly length: number }): void {
  if (args.length === 0) throw new ArgumentError("a command needs at least its name");
}

/** Not-a-number and the infinities are named as the server reads them. Minus zero is 0: no command takes `-0` for a whole number. */
function decimal(value: number): string {
  if (Number.isFinite(value)) return withoutExponent(value);
  return value > 0 ? "inf" : value < 0 ? "-inf" : "nan";
}

/** @internal Returns a finite number in plain digits. `toString` has an exponent from 1e21 up, and below 1e-6. */
export function withoutExponent(value: number): string {
  const size = Math.abs(value);
  if (size >= 1e21) return BigInt(value).toString();
  if (size >= 1e-6 || size === 0) return value.toString();
  const [digits, exponent] = size.toString().split("e-") as [string, string];
  return `${value < 0 ? "-" : ""}0.${"0".repeat(Number(exponent) - 1)}${digits.replace(".", "")}`;
}

/** A list of strings and bytes, checked. Nothing of a caller's runs while they are put together. @internal */
export function dataOf(args: Iterable<Data>, what: string): Data[] {
  const all = checkList(args, what, "strings and Uint8Arrays");
  for (let at = 0; at < all.length; at += 1) {
    const each = all[at];
    if (typeof each !== "string" || !each.isWellFormed()) checkData(each, `${what}[${at}]`);
  }
  return all;
}
