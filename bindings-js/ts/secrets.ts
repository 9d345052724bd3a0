/** Keeps passwords out of `console.log`. What a machine sends or persists may hold a login. */

const INSPECT = Symbol.for("nodejs.util.inspect.custom");
const KINDS = /^(?:send|persist)/u;
const FIELDS = ["argv", "body", "bytes", "headers", "lines", "message"];

const HOOK = {
  value(this: object): object {
    return Object.fromEntries(Object.entries(this).map(([name, value]) => [name, FIELDS.includes(name) ? "…" : value]));
  },
};

/** @internal Makes Node print these outputs without such fields. They remain plain objects. */
export function withoutSecrets<Output extends { readonly kind?: unknown }>(outputs: Output[]): Output[] {
  for (const output of outputs) if (KINDS.test(String(output.kind))) Object.defineProperty(output, INSPECT, HOOK);
  return outputs;
}
