/**
 * The decoder and the encoder of node-redis 5 and later on this package.
 *
 * ```js
 * import "quorate/compat/redis";
 * import { createClient } from "redis";
 * ```
 *
 * Some results differ, for node-redis misreads what was sent: a number that is none is a protocol error, and so is what is nested more than 1,024 deep.
 *
 * @packageDocumentation
 */
import { type Require, createRequire } from "node:module";
import { dirname, join } from "node:path";
import { cwd } from "node:process";
import { ArgumentError, describe, isBytes } from "../error.js";
import { Buffer } from "../instance.js";
import "../inline.js";
import { Builders, type Classes, textBuffer } from "./builders.js";
import { type DecoderOptions, RESP_TYPES, type TypeMapping, TypedDecoder } from "./typed-decoder.js";

export { type DecoderOptions, RESP_TYPES, type TypeMapping };

/** What is made of an error that the server sent. */
export class ErrorReply extends Error {}

/** An error in one line. */
export class SimpleError extends ErrorReply {}

/** An error with a length. */
export class BlobError extends ErrorReply {}

/** Text with a format of three bytes. */
export class VerbatimString extends String {
  readonly format: string;

  constructor(format: string, value: string) {
    super(value);
    this.format = format;
  }
}

/** What pushes are made of. */
export const PUSH_TYPE_MAPPING: TypeMapping = { [RESP_TYPES.BLOB_STRING]: Buffer };

/** The decoder that makes errors and verbatim strings of these classes. */
function decoderOf(classes: Classes, pushed = (_: TypeMapping): TypeMapping => PUSH_TYPE_MAPPING): new (options: DecoderOptions) => TypedDecoder {
  const builders = new Builders(classes, pushed);
  return class Decoder extends TypedDecoder {
    constructor(options: DecoderOptions) {
      super(options, builders);
    }
  };
}

/** Hands out what a server replies, as a mapping of types says that is asked for before each reply. */
export const Decoder = decoderOf({ SimpleError, BlobError, VerbatimString });
export type Decoder = TypedDecoder;

/**
 * A command as pieces to be written one after the other.
 *
 * @throws {ArgumentError} for what is neither text nor a buffer.
 */
export function encodeCommand(args: readonly (string | Uint8Array)[]): (string | Uint8Array)[] {
  let pieces: (string | Uint8Array)[] | undefined;
  let text = ARRAYS[args.length] ?? `*${args.length}`;
  for (let at = 0; at < args.length; at += 1) {
    const argument = args[at]!;
    if (typeof argument === "string") {
      text = text + bulk(lengthOf(argument)) + argument;
    } else if (isBytes(argument)) {
      (pieces ??= []).push(text + bulk(argument.length), argument);
      text = "";
    } else {
      throw new ArgumentError(`arguments[${at}] must be a string or a Buffer, found ${describe(argument)}`);
    }
  }
  text += "\r\n";
  pieces?.push(text);
  return pieces ?? [text];
}

// Joining texts is most of the work, so common headers are joined once. That of a string begins with the end of what is before it.
const ARRAYS = Array.from({ length: 64 }, (_, count) => `*${count}`);
const BULKS = Array.from({ length: 1024 }, (_, length) => `\r\n$${length}\r\n`);

function bulk(length: number): string {
  return length < BULKS.length ? BULKS[length]! : `\r\n$${length}\r\n`;
}

/** Up to this length, looking at each character is faster than a call. */
const SHORT = 10;

/** How many bytes a text has as UTF-8. */
function lengthOf(text: string): number {
  const { length } = text;
  if (length > SHORT) return Buffer!.byteLength(text);
  for (let at = 0; at < length; at += 1) {
    if (text.charCodeAt(at) > 127) return Buffer!.byteLength(text);
  }
  return length;
}

/** What a client's module for decoding exports. */
interface DecoderModule {
  Decoder: new (options: DecoderOptions) => { write(chunk: Uint8Array): unknown };
}

/**
 * Lets node-redis, or ioredis 6, read with this module, and node-redis write with it. Connections that are open go on as they were.
 *
 * @param client The name of the client's package: `redis`, `@redis/client` or `ioredis`.
 * @param from A file or folder from which it is found. Default: the working directory.
 * @throws An error with the code `MODULE_NOT_FOUND` if there is none, or one without such a decoder.
 */
export function install(client = "redis", from = `${cwd()}/`): void {
  const main = createRequire(from).resolve(client);
  const require = createRequire(main);
  const own = join(dirname(main), "resp");
  if (has(require, join(own, "decoder.js"))) {
    // ioredis makes pushes of what it makes replies of, but for long strings.
    const pushed = (mapping: TypeMapping): TypeMapping => ({ ...mapping, ...PUSH_TYPE_MAPPING });
    return replaceDecoder(require, own, own, pushed);
  }
  const lib = join(dirname(client === "@redis/client" ? main : require.resolve("@redis/client")), "lib");
  replaceDecoder(require, join(lib, "RESP"), lib, () => PUSH_TYPE_MAPPING);
  (require(join(lib, "RESP/encoder.js")) as { default: typeof encodeCommand }).default = encodeCommand;
}

function has(require: Require, path: string): boolean {
  try {
    return Boolean(require.resolve(path));
  } catch {
    return false;
  }
}

/** Puts ours in the place of the decoder in a folder, with the classes of the client. Some clients want what callbacks throw to be thrown, and others to be returned. */
function replaceDecoder(require: Require, folder: string, errors: string, pushed: (mapping: TypeMapping) => TypeMapping): void {
  const module = require(join(folder, "decoder.js")) as DecoderModule;
  const classes = { ...(require(join(errors, "errors.js")) as object), ...(require(join(folder, "verbatim-string.js")) as object) } as Classes;
  const Ours = decoderOf(classes, pushed);
  module.Decoder = throwsOn(module.Decoder)
    ? class extends Ours {
        override write(chunk: Uint8Array): undefined {
          const errors = super.write(chunk);
          if (errors) throw errors[0];
        }
      }
    : Ours;
}

function throwsOn(Theirs: DecoderModule["Decoder"]): boolean {
  const callback = (): never => {
    throw new Error("a callback's");
  };
  try {
    new Theirs({ onReply: callback, onErrorReply: callback, onPush: callback, getTypeMapping: () => ({}) }).write(textBuffer("+OK\r\n"));
    return false;
  } catch {
    return true;
  }
}
