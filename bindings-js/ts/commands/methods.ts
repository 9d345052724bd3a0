/** Installs the generated command methods on the base classes of clients, sessions and builders. */
import { checkNoExtra, checkOptions, isFromMap } from "../client/options.js";
import { ArgumentError } from "../error.js";
import { COMMANDS, type Commands, ITERATORS, type QueuedCommands, type ScanIterators } from "./generated.js";
import { record } from "./replies.js";
import type { Argument, Conversion, Definition, IteratorDefinition } from "./types.js";

/** @internal The method of a client or a session that sends a command. It takes a list, because a call's arguments are limited. */
export const SEND = Symbol("send");
/** @internal The method of a builder that adds a command. */
export const QUEUE = Symbol("queue");

type Pages = Record<string, (...parameters: unknown[]) => Promise<Record<string, unknown>>>;

/** The base class of clients and sessions. */
export const Sender = class {} as new <Text>() => Commands<false, Text> & ScanIterators<Text>;
/** The base class of builders. Many programs have none, so the first one installs the methods. */
export const Queue = class {
  constructor() {
    if (!hasQueueMethods) installQueueMethods();
  }
} as new <Builder, Text>() => QueuedCommands<Builder, Text>;

const NO_OPTIONS = Object.freeze({});

let hasQueueMethods = false;

for (const [name, definition] of Object.entries(COMMANDS)) {
  const { convert } = definition;
  // Building a `Map` only to turn it into an object would double the cost.
  const flattensMap = convert === record;
  install(
    Sender,
    name,
    function (this: { [SEND](argv: Argument[], flattensMap: boolean): Promise<never> }, ...given: unknown[]) {
      try {
        const argv = commandOf(name, definition, given);
        const reply = this[SEND](argv, flattensMap);
        return convert === undefined ? reply : reply.then((value) => convert(value, argv));
      } catch (error) {
        return Promise.reject(error);
      }
    },
  );
}

for (const [name, definition] of Object.entries(ITERATORS)) {
  install(Sender, name, function (this: Pages, ...given: unknown[]) {
    return pages(this, name, definition, given);
  });
}

function installQueueMethods(): void {
  for (const [name, definition] of Object.entries(COMMANDS)) {
    const { convert } = definition;
    install(
      Queue,
      name,
      function (this: { [QUEUE](argv: Argument[], convert?: Conversion): unknown }, ...given: unknown[]) {
        return this[QUEUE](commandOf(name, definition, given), convert);
      },
    );
  }
  hasQueueMethods = true;
}

function install(
  base: { prototype: object },
  name: string,
  method: (this: never, ...given: unknown[]) => unknown,
): void {
  Object.defineProperty(method, "name", { value: name });
  Object.defineProperty(base.prototype, name, { value: method, writable: true, configurable: true });
}

/** Checks a method's arguments, and returns its command. */
function commandOf(name: string, definition: Definition, given: unknown[]): Argument[] {
  const { arity, options: known, apart, build } = definition;
  if (given.length > arity) {
    if (isFromMap(given[arity], given[arity + 1])) given.length = arity;
    checkNoExtra(given.slice(known === undefined ? arity : arity + 1), name);
  }
  if (known !== undefined) {
    const options = given[arity] as Record<string, unknown> | undefined;
    if (options === undefined) {
      given[arity] = NO_OPTIONS;
    } else {
      checkOptions(options, known, name);
      for (const group of apart ?? []) checkApart(options, group, name);
    }
  }
  return build(...(given as never[]));
}

function checkApart(options: Record<string, unknown>, group: readonly string[], method: string): void {
  const chosen = group.filter((name) => options[name] !== undefined && options[name] !== false);
  if (chosen.length > 1) throw new ArgumentError(`${method} takes only one of: ${chosen.join(", ")}`);
}

async function* pages(
  sender: Pages,
  name: string,
  { arity, method, items }: IteratorDefinition,
  given: unknown[],
): AsyncGenerator<unknown> {
  checkNoExtra(given.slice(arity + 1), name);
  const options = given[arity] === undefined ? NO_OPTIONS : given[arity];
  checkOptions(options, ["cursor", ...(COMMANDS[method as keyof Commands].options ?? [])], name);
  const { cursor: start = "0", ...rest } = options as Record<string, unknown>;
  let cursor = start;
  do {
    const page = await sender[method]!(...given.slice(0, arity), cursor, rest);
    cursor = page.cursor;
    yield page[items];
  } while (cursor !== "0");
}
