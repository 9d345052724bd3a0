/**
 * The decoder and the encoder of node-redis 5 and 6 on this package.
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
import { createRequire } from "node:module";
import { join } from "node:path";
import { cwd, emitWarning } from "node:process";
import { ArgumentError, describe, isBytes } from "../error.js";
import { Buffer } from "../instance.js";
import "../inline.js";
import type { Buffers } from "../resp/reader.js";
import { type Entry, usage } from "./active.js";
import { Builders, type Classes, type PushMapping, textBuffer } from "./builders.js";
import { noSuchParser, packageOf, resolveMain, usesRedisParser, versionError } from "./packages.js";
import { type DecoderOptions, RESP_TYPES, type TypeMapping, TypedDecoder } from "./typed-decoder.js";

export { isActive } from "./active.js";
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

const PUSH_MAPPINGS: Record<Entry, PushMapping> = {
  redis: () => PUSH_TYPE_MAPPING,
  // ioredis makes pushes of what it makes replies of, but for long strings.
  ioredis: (decoder) => ({ ...decoder.getTypeMapping(), ...PUSH_TYPE_MAPPING }),
};

/** The decoder that makes errors and verbatim strings of these classes. */
function decoderOf(classes: Classes, entry: Entry, buffers: Buffers): new (options: DecoderOptions) => TypedDecoder {
  const builders = new Builders(classes, PUSH_MAPPINGS[entry]);
  return class Decoder extends TypedDecoder {
    constructor(options: DecoderOptions) {
      super(options, builders, buffers);
      usage.entries.add(entry);
    }
  };
}

/** Hands out what a server replies, as a mapping of types says that is asked for before each reply. */
export const Decoder = decoderOf({ SimpleError, BlobError, VerbatimString }, "redis", "copies");
export type Decoder = TypedDecoder;

/**
 * A command as pieces to be written one after the other.
 *
 * @throws {ArgumentError} for what is neither text nor a buffer.
 */
export function encodeCommand(args: readonly (string | Uint8Array)[]): (string | Uint8Array)[] {
  let pieces: (string | Uint8Array)[] | undefined;
  let text = `*${args.length}`;
  for (let at = 0; at < args.length; at += 1) {
    const argument = args[at]!;
    if (typeof argument === "string") {
      text = text + bulk(Buffer!.byteLength(argument)) + argument;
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
const BULKS = Array.from({ length: 1024 }, (_, length) => `\r\n$${length}\r\n`);

function bulk(length: number): string {
  return length < BULKS.length ? BULKS[length]! : `\r\n$${length}\r\n`;
}

interface Writable {
  write(chunk: Uint8Array): unknown;
}

/** What a client's module for decoding exports. */
interface DecoderModule {
  Decoder: new (options: DecoderOptions) => Writable;
}

/**
 * Lets node-redis, or ioredis 6, read with this module, and node-redis write with it. Clients that exist already keep their decoder, with a warning.
 *
 * @param client The name of the client's package: `redis`, `@redis/client` or `ioredis`.
 * @param from A file or folder from which it is found. Default: the working directory.
 * @throws An error with the code `MODULE_NOT_FOUND` if there is none, or one of an unsupported version.
 */
export function install(client = "redis", from = `${cwd()}/`): void {
  const main = resolveMain(client, from);
  const require = createRequire(main);
  const named = packageOf(main);
  if (usesRedisParser(named)) throw noSuchParser(`${named.name} ${named.version} uses redis-parser: call install() of quorate/compat/redis-parser`);
  const hasDecoder = named.name === "ioredis" || named.name === "@redis/client";
  const found = hasDecoder || versionError(named) ? named : packageOf(require.resolve("@redis/client"));
  const error = versionError(found);
  if (error) throw error;
  if (found.name === "ioredis") {
    const own = join(found.root, "built/resp");
    return replaceDecoder(require, own, own, "ioredis");
  }
  const lib = join(found.root, "dist/lib");
  replaceDecoder(require, join(lib, "RESP"), lib, "redis");
  (require(join(lib, "RESP/encoder.js")) as { default: typeof encodeCommand }).default = encodeCommand;
}

/** Puts ours in the place of the decoder in a folder, with the classes of the client. Some clients want what callbacks throw to be thrown, and others to be returned. */
function replaceDecoder(require: NodeJS.Require, folder: string, errors: string, entry: Entry): void {
  const module = require(join(folder, "decoder.js")) as DecoderModule;
  const Theirs = module.Decoder;
  if (usage.classes.has(Theirs)) return;
  const classes = { ...(require(join(errors, "errors.js")) as object), ...(require(join(folder, "verbatim-string.js")) as object) } as Classes;
  // A client passes the chunks of a socket, which are never reused.
  const Ours = decoderOf({ ...classes, nullPrototype: hasNullPrototype(Theirs) }, entry, "views");
  module.Decoder = throwsOn(Theirs)
    ? class extends Ours {
        override write(chunk: Uint8Array): undefined {
          const errors = super.write(chunk);
          if (errors) throw errors[0];
        }
      }
    : Ours;
  usage.classes.add(module.Decoder);
  warnOnUse(Theirs.prototype as Writable, entry);
}

/** Warns once if a client that was created earlier goes on reading with its own decoder. */
function warnOnUse(prototype: Writable, entry: Entry): void {
  const { write } = prototype;
  prototype.write = function (chunk) {
    prototype.write = write;
    emitWarning(`quorate/compat/${entry}: a client that was created before the drop-in was installed keeps its own parser`);
    return write.call(this, chunk);
  };
}

/** Returns whether a client's own decoder makes maps without a prototype. That differs between versions. */
function hasNullPrototype(Theirs: DecoderModule["Decoder"]): boolean {
  let map: unknown = {};
  const keep = (reply: unknown): void => void (map = reply);
  new Theirs({ onReply: keep, onErrorReply: keep, onPush: keep, getTypeMapping: () => ({}) }).write(textBuffer("%1\r\n+a\r\n+b\r\n"));
  return Object.getPrototypeOf(map) === null;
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
