/**
 * Commands, as clients send them.
 *
 * They are put together here and not in WebAssembly: the bytes come from JavaScript and go back to it, and each crossing would
 * cost more than the work.
 */
import { type CommandArgument, checkNamed, sentFor } from "../argument.js";
import { ArgumentError, PrefixError, describe } from "../error.js";
import * as scratch from "../scratch.js";
import { checkCount } from "../wasm.js";

export type { CommandArgument };

const ARRAY = 0x2a;

/**
 * The bytes of one command: an array of bulk strings.
 *
 * ```js
 * socket.write(encodeCommand("SET", "key", 1));
 * ```
 *
 * Small commands share an `ArrayBuffer`, as Node's own small buffers do: mind it before you transfer one.
 *
 * @param args The command's name and its arguments; also as one array.
 * @throws {ArgumentError} for what is neither text, bytes nor a number: what `true`, `null` or a list should be on the wire is
 * the caller's to say; and for no argument at all.
 */
export function encodeCommand(...args: CommandArgument[] | [readonly CommandArgument[]]): Uint8Array {
  scratch.begin();
  put(args.length === 1 && Array.isArray(args[0]) ? args[0] : (args as CommandArgument[]));
  return scratch.finish();
}

/**
 * The bytes of many commands, one after the other, to be written at once.
 *
 * @throws {ArgumentError} as {@link encodeCommand}, and for a command that is not an array.
 */
export function encodePipeline(commands: Iterable<readonly CommandArgument[]>): Uint8Array {
  if (commands === null || typeof commands !== "object" || !(Symbol.iterator in commands)) {
    throw new ArgumentError(`commands must be an iterable of arrays, found ${describe(commands)}`);
  }
  // The caller's iterator may itself encode a command, so it is exhausted first.
  const all = Array.isArray(commands) ? commands : [...commands];
  scratch.begin();
  for (const command of all) {
    if (!Array.isArray(command)) throw new ArgumentError(`a command must be an array, found ${describe(command)}`);
    put(command);
  }
  return scratch.finish();
}

/** {@core resp::Prefix} For example, `new Prefix(["SET"], 2).encode(key, value)`. */
export class Prefix {
  readonly #head: Uint8Array;
  readonly #more: number;

  /**
   * @param fixed The arguments that are always the same, the command's name first.
   * @param more How many arguments follow them.
   * @throws {ArgumentError} as {@link encodeCommand}.
   */
  constructor(fixed: readonly CommandArgument[], more: number) {
    if (!Array.isArray(fixed)) throw new ArgumentError(`fixed must be an array, found ${describe(fixed)}`);
    checkCount(more, "more", 0x7fff_ffff);
    scratch.begin();
    checkNamed({ length: fixed.length + more });
    scratch.putHeader(ARRAY, fixed.length + more);
    for (const argument of fixed) scratch.putBulk(sentFor(argument));
    this.#head = scratch.finish();
    this.#more = more;
  }

  /**
   * The bytes of the whole command.
   *
   * @throws {PrefixError} for another number of arguments than the prefix was made for.
   * @throws {ArgumentError} as {@link encodeCommand}.
   */
  encode(...rest: CommandArgument[]): Uint8Array {
    if (rest.length !== this.#more) {
      throw new PrefixError("wrong_argument_count", `the prefix takes ${this.#more} more arguments, found ${rest.length}`);
    }
    scratch.begin();
    scratch.putBytes(this.#head);
    for (const argument of rest) scratch.putBulk(sentFor(argument));
    return scratch.finish();
  }
}

function put(args: readonly CommandArgument[]): void {
  checkNamed(args);
  scratch.putHeader(ARRAY, args.length);
  for (let i = 0; i < args.length; i += 1) scratch.putBulk(sentFor(args[i]!));
}
