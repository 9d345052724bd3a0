/**
 * The interface of redis-parser 3 on this package's decoder, for ioredis 4 and 5, iovalkey and whoever else reads with it.
 *
 * ```js
 * import "quorate/compat/ioredis"; // before ioredis
 * import Redis from "ioredis";
 * ```
 *
 * Some results differ, for redis-parser misreads what was sent: a number that is none (`:12a`, `:`) or has more than 64 bits is a protocol error, and
 * integers that a number can hold are exact. What is nested more than 1,024 deep is refused. RESP3 is read, too.
 *
 * @packageDocumentation
 */
import { createRequire } from "node:module";
import { cwd } from "node:process";
import { type ProtocolError, QuorateError } from "../error.js";
import "../inline.js";
import { type Buffers, Reader } from "../resp/reader.js";
import { Builder } from "../resp/tape.js";
import { ReplyError, Verbatim, bigNumber } from "../resp/value.js";
import { mapOf } from "../resp/shape.js";
import { observed, usage } from "./active.js";
import { isClient, noSuchParser, packageOf, resolveMain, usesRedisParser } from "./packages.js";

export { isActive } from "./active.js";

/** What came is not RESP. The parser begins anew with what comes next. */
export class ParserError extends QuorateError {
  /** What was read when it happened. */
  readonly buffer: string;
  /** How far it was read. */
  readonly offset: number;

  constructor(message: string, buffer: string, offset: number) {
    super("protocol_error", message);
    this.buffer = buffer;
    this.offset = offset;
  }
}
Object.defineProperty(ParserError.prototype, "name", { value: "ParserError", configurable: true, writable: true });

/** What a {@link Parser} is made with, and calls with itself as `this`. */
export interface ParserOptions {
  returnReply(reply: unknown): void;
  /** Gets each error that the server sent. One inside a reply stays there. */
  returnError(error: Error): void;
  /** Gets a `ParserError`. Default: `returnError`. */
  returnFatalError?: ((error: Error) => void) | undefined;
  /** Whether strings are `Buffer`s. */
  returnBuffers?: boolean | undefined;
  /** Whether integers are strings. */
  stringNumbers?: boolean | undefined;
}

/** What errors are made of. */
interface Errors {
  ReplyError: new (message: string) => Error;
  ParserError: new (message: string, buffer: string, offset: number) => Error;
}

/** Hands out what a server replies. */
export class Parser {
  /** The classes of errors: those of `redis-errors` where {@link install} found them. */
  static errors: Errors = { ReplyError, ParserError };
  /** @internal */
  static buffers: Buffers = "copies";

  declare returnReply: ParserOptions["returnReply"];
  declare returnError: ParserOptions["returnError"];
  declare returnFatalError: ParserOptions["returnError"];
  declare optionReturnBuffers: boolean;
  declare optionStringNumbers: boolean;
  readonly #class = this.constructor as typeof Parser;
  readonly #reader = new Reader(undefined, this.#class.buffers);
  #builder!: Builder;

  constructor(options: ParserOptions) {
    if (!options) throw new TypeError("Options are mandatory.");
    if (typeof options.returnError !== "function" || typeof options.returnReply !== "function") {
      throw new TypeError("The returnReply and returnError options have to be functions.");
    }
    this.returnReply = options.returnReply;
    this.returnError = options.returnError;
    this.returnFatalError = options.returnFatalError ?? options.returnError;
    this.setReturnBuffers(!!options.returnBuffers);
    this.setStringNumbers(!!options.stringNumbers);
    usage.entries.add("ioredis");
  }

  /** Whether strings are `Buffer`s, from the next reply on. */
  setReturnBuffers(returnBuffers: boolean): void {
    if (typeof returnBuffers !== "boolean") throw new TypeError("The returnBuffers argument has to be a boolean");
    this.optionReturnBuffers = returnBuffers;
    this.#builder = builderOf(this.#class, returnBuffers, this.optionStringNumbers);
  }

  /** Whether integers are strings, from the next reply on. */
  setStringNumbers(stringNumbers: boolean): void {
    if (typeof stringNumbers !== "boolean") throw new TypeError("The stringNumbers argument has to be a boolean");
    this.optionStringNumbers = stringNumbers;
    this.#builder = builderOf(this.#class, this.optionReturnBuffers, stringNumbers);
  }

  /** Forgets what was read of a reply. */
  reset(): void {
    this.#reader.reset();
  }

  /** Takes what came, and hands out each reply that is complete. What a callback throws comes from here, and the replies behind it with the next chunk. */
  execute(chunk: Uint8Array): void {
    const reader = this.#reader;
    const start = reader.end;
    try {
      reader.run(chunk, this.#choose, observed(this.#give));
    } catch (thrown) {
      const { error } = reader;
      if (error === undefined) throw thrown;
      this.#fail(error, chunk, error.offset - start);
    }
  }

  readonly #choose = (): Builder => this.#builder;

  readonly #give = (reply: unknown, isMixed: boolean): void => {
    if (isMixed && reply instanceof this.#class.errors.ReplyError) this.returnError(reply);
    else this.returnReply(reply);
  };

  #fail(error: ProtocolError, chunk: Uint8Array, offset: number): void {
    this.#reader.reset();
    const found = JSON.stringify(String.fromCharCode(chunk[offset] ?? 0));
    const message = error.code === "unknown_type" ? `Protocol error, got ${found} as reply type byte` : error.message;
    this.returnFatalError(new this.#class.errors.ParserError(message, JSON.stringify(chunk), offset + 1));
  }
}

function builderOf(Class: typeof Parser, returnBuffers: boolean, stringNumbers: boolean): Builder {
  return new Builder({
    simpleBytes: returnBuffers,
    bulkBytes: returnBuffers,
    verbatimBytes: returnBuffers,
    buffers: true,
    lossy: true,
    keyed: true,
    copyStrings: false,
    integers: stringNumbers ? "string" : "double",
    double: undefined,
    boolean: undefined,
    bigNumber,
    error: (message) => new Class.errors.ReplyError(message),
    verbatim: (format, content) => new Verbatim(format, content),
    map: (flat) => mapOf(flat, "map"),
    set: (values) => values,
    attributes: false,
  });
}

/**
 * Puts {@link Parser} in the place of the redis-parser that `client` reads with. Call it before that is loaded.
 *
 * @param client The name of its package.
 * @param from A file or folder from which it is found. Default: the working directory.
 * @throws An error with the code `MODULE_NOT_FOUND` if there is none, or one without redis-parser; with `already_loaded` if it is too late.
 */
export function install(client = "ioredis", from = `${cwd()}/`): void {
  const main = resolveMain(client, from);
  const found = packageOf(main);
  if (isClient(found) && !usesRedisParser(found)) {
    throw noSuchParser(`${found.name} ${found.version} does not use redis-parser: call install() of quorate/compat/node-redis`);
  }
  const require = createRequire(main);
  const path = require.resolve("redis-parser");
  const cached = require.cache[path];
  if (usage.classes.has(cached?.exports as object)) return;
  if (cached?.loaded) throw new QuorateError("already_loaded", `${client} was loaded already: import quorate/compat/ioredis, or call install(), before it`);
  Parser.errors = createRequire(path)("redis-errors") as Errors;
  usage.classes.add(Parser);
  const module = { id: path, filename: path, loaded: true, exports: Parser, children: [], paths: [] };
  require.cache[path] = module as unknown as NodeJS.Module;
  if (require(path) === Parser) return;
  // Jest's cache takes no new entries, but the one that it has just made can be changed.
  const entry = require.cache[path] as { exports?: unknown } | undefined;
  if (entry === undefined) throw noSuchParser("redis-parser is not in the module cache, as within jest.isolateModules, and cannot be replaced");
  entry.exports = Parser;
}

export default Parser;
