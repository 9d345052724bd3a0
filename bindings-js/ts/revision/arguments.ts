/** Turns the arguments of calls such as `put(key, value, { prevKv })` into etcd's request objects. */
import { ArgumentError, describe, isBytes } from "../error.js";
import { checkCount } from "../instance.js";

type CamelCase<Name> = Name extends `${infer Head}_${infer Tail}` ? `${Head}${Capitalize<CamelCase<Tail>>}` : Name;

/** The fields of a request other than `Given`, in camel case. */
export type Options<Request, Given extends keyof Request> = {
  readonly [Name in keyof Omit<Request, Given> as CamelCase<Name>]?: Request[Name];
};

/** A time in milliseconds, alone or as an option. */
export type Now = number | { readonly now: number };

/** Calls `run` with the request and the time that a method's arguments stand for. `usage` names the parameters. */
export function withRequest<T>(usage: string, args: readonly unknown[], run: (request: never, now: number) => T): T {
  const parameters = usage.match(/\w+(?=[,)])/g)?.filter((name) => !/^(stream|options)$/.test(name)) ?? [];
  return withUsage(usage, () => {
    const { now, ...request } = fieldsOf(parameters, args);
    if (usage.endsWith("{ now })")) checkCount(now, "now");
    else if (now !== undefined) throw new ArgumentError("now is no option of this call");
    return run(request as never, now as number);
  });
}

/** Adds the right call to an error about a method's arguments. */
export function withUsage<T>(usage: string, run: () => T): T {
  try {
    return run();
  } catch (error) {
    if (!(error instanceof ArgumentError)) throw error;
    throw new ArgumentError(`${error.message}; the call is store.${usage}`);
  }
}

/** Returns arguments by etcd's names. The last one may be an object of options. `null` counts as left out. */
export function fieldsOf(parameters: readonly string[], args: readonly unknown[]): Record<string, unknown> {
  const last = args.at(-1);
  const values = isRecord(last) ? args.slice(0, -1) : args;
  const surplus = values.slice(parameters.length).find((value) => value !== undefined);
  if (surplus !== undefined) throw new ArgumentError(`one argument is too many: ${describe(surplus)}`);
  const fields = new Map<string, unknown>();
  const named = parameters.map((name, index): [string, unknown] => [name, values[index]]);
  for (const [name, value] of [...named, ...Object.entries(isRecord(last) ? last : {})]) {
    if (value === undefined || value === null) continue;
    if (fields.has(fieldOf(name))) throw new ArgumentError(`${name} is given twice`);
    fields.set(fieldOf(name), value);
  }
  return Object.fromEntries(fields);
}

/** Throws if any options are left. */
export function checkNoOthers(options: object): void {
  for (const name of Object.keys(options)) throw new ArgumentError(`${name} is no option of this call`);
}

/** The operand that each target of a comparison uses. */
const OPERANDS = { VERSION: "version", CREATE: "create_revision", MOD: "mod_revision", VALUE: "value", LEASE: "lease" };

/** Throws if a comparison has an operand that its target ignores. Beside a target, an empty operand counts as left out. */
export function checkOperands(comparisons: unknown): void {
  if (!Array.isArray(comparisons)) return;
  for (const [index, compare] of comparisons.entries()) {
    if (!isRecord(compare)) continue;
    for (const [target, name] of Object.entries(OPERANDS)) {
      const operand = compare[name];
      if (operand === undefined || operand === null || target === (compare.target ?? "VERSION")) continue;
      const isEmpty = !operand || (isBytes(operand) && operand.length === 0);
      if (!compare.target || !isEmpty) throw new ArgumentError(`compare[${index}].${name} needs target: "${target}"`);
    }
  }
}

export function timeOf(argument: unknown): number {
  if (!isRecord(argument)) return argument as number;
  const { now, ...others } = argument;
  checkNoOthers(others);
  return now as number;
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !isBytes(value) && !(Symbol.iterator in value);
}

function fieldOf(option: string): string {
  if (/^(id|ttl)$/i.test(option)) return option.toUpperCase();
  return option.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}
