/** The types of the command methods' parameters and results. */
import type { CommandArgument } from "../argument.js";

/** A key, a field, a value or a bound. */
export type Argument = CommandArgument;
/** One argument, or a list of them. */
export type Arguments = Argument | readonly Argument[];
/** A whole number. Beyond 2^53, use a `bigint`. */
export type Integer = number | bigint;
/** The position of a scan. It starts and ends as `"0"`, and may exceed 2^53 between. */
export type Cursor = string | Integer;
/** Names with values: an object, a `Map`, a list of pairs, or a list in which the two alternate. */
export type Fields =
  | Readonly<Record<string, Argument>>
  | ReadonlyMap<Argument, Argument>
  | readonly (readonly [Argument, Argument])[]
  | readonly Argument[];
/** One item, or a list of them. */
export type OneOrMany<T> = T | readonly T[];
/** Members of a sorted set, with their scores. */
export type Scores = OneOrMany<{ readonly value: Argument; readonly score: number }>;
/** Sorted sets, each with an optional factor for its scores. */
export type Weighted = OneOrMany<Argument | { readonly key: Argument; readonly weight: number }>;
/** Streams, each with the ID to read after. */
export type Streams = OneOrMany<{ readonly key: Argument; readonly id: Argument }>;
/** When a key expires. */
export type Expiration<Word extends string> =
  | { readonly type: "EX" | "PX"; readonly value: Integer }
  | { readonly type: "EXAT" | "PXAT"; readonly value: Integer | Date }
  | { readonly type: Word }
  | Word;

/** A range of a string, in bytes by default. */
export interface BitRange {
  readonly start: Integer;
  readonly end: Integer;
  readonly mode?: "BYTE" | "BIT" | undefined;
}

/** A position, in degrees. */
export interface Coordinates {
  readonly longitude: number | string;
  readonly latitude: number | string;
}
/** Positions with names. */
export type Places = OneOrMany<Coordinates & { readonly member: Argument }>;
/** A circle or a rectangle. */
export type Area = ({ readonly radius: number } | { readonly width: number; readonly height: number }) & {
  readonly unit: "m" | "km" | "mi" | "ft";
};

/** A part of a range. */
export interface Limit {
  readonly offset: Integer;
  readonly count: Integer;
}

/** How `xAdd` trims its stream. The default strategy is `MAXLEN`. */
export interface Trim {
  readonly strategy?: "MAXLEN" | "MINID" | undefined;
  readonly strategyModifier?: "=" | "~" | undefined;
  readonly threshold: Argument;
  readonly limit?: Integer | undefined;
}

/** A field of a hash. */
export interface Field<Text = string> {
  field: Text;
  value: Text;
}

/** A member of a sorted set. */
export interface Scored<Text = string> {
  value: Text;
  score: number;
}

/** An entry of a stream. `xReadGroup` gives a `null` message for a pending entry that was deleted. */
export interface Entry<Message = Record<string, string>> {
  id: string;
  message: Message;
}

/** The entries that were read from one stream. */
export interface Stream<Text = string> {
  name: string;
  messages: Entry<Record<string, Text> | null>[];
}

/** The result of `XAUTOCLAIM`. */
export interface Autoclaimed<T> {
  nextId: string;
  messages: T[];
  deletedMessages: string[];
}

/** The summary of a group's pending entries. */
export interface Pending {
  pending: number;
  firstId: string | null;
  lastId: string | null;
  consumers: { name: string; deliveriesCounter: number }[] | null;
}

/** A pending entry. */
export interface Delivery {
  id: string;
  consumer: string;
  millisecondsSinceLastDelivery: number;
  deliveriesCounter: number;
}

/** The fields of `XINFO STREAM`, which depend on the server's version. */
export interface StreamInfo<Text = string> {
  [name: string]: unknown;
  length: number;
  groups: number;
  "last-generated-id": string;
  "first-entry": Entry<Record<string, Text>> | null;
  "last-entry": Entry<Record<string, Text>> | null;
}

/** The fields of `XINFO GROUPS`, which depend on the server's version. */
export interface GroupInfo {
  [name: string]: unknown;
  name: string;
  consumers: number;
  pending: number;
  "last-delivered-id": string;
}

/** The fields of `XINFO CONSUMERS`, which depend on the server's version. */
export interface ConsumerInfo {
  [name: string]: unknown;
  name: string;
  pending: number;
  idle: number;
}

/** What a command method returns: the builder if it only queues the command, and otherwise a promise. */
export type Result<Queued extends boolean, Builder, T> = Queued extends true ? Builder : Promise<T>;

/**
 * A builder with one more result than `Self`.
 *
 * Methods take `Self` as a parameter: with the type `this`, comparing two builders would expand every possible chain.
 */
export type Chained<Builder, Self, T> = Builder & Collected<[...ResultsOf<Self>, T]>;

/** Records the types of a builder's results. `object` keeps builders with different commands assignable to each other. */
export interface Collected<Results> {
  /** Exists only for the type checker. */
  readonly "~results"?: Results | object;
}

/** The types of the results that a chain of calls has added to a builder. */
export type ResultsOf<Builder> = "~results" extends keyof Builder
  ? Builder extends Collected<infer Results extends unknown[]>
    ? Results
    : never
  : [];

/** @internal Turns a command's reply into its method's result. */
export type Conversion = (reply: never, argv: readonly Argument[]) => unknown;

/** @internal A command method. */
export interface Definition {
  /** The number of parameters before the options. */
  readonly arity: number;
  readonly options?: readonly string[];
  /** Groups of options that exclude each other. */
  readonly apart?: readonly (readonly string[])[];
  readonly convert?: Conversion;
  readonly build: (...parameters: never[]) => Argument[];
}

/** @internal A scan iterator. */
export interface IteratorDefinition {
  /** The number of parameters before the options. */
  readonly arity: number;
  /** The method that returns a page, and the page's property with the items. */
  readonly method: string;
  readonly items: string;
}
