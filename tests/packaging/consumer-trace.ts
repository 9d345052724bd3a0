// Uses the declarations of quorate/trace. It is only type-checked.
import { type Property, Trace, TraceError, check } from "quorate/trace";
import { init } from "quorate/trace/slim";

export async function violated(text: string, module: WebAssembly.Module): Promise<Property | number | undefined> {
  await init(module);
  try {
    return check([{ name: "1.jsonl", text }]).violations[0]?.property;
  } catch (error) {
    if (error instanceof TraceError) return error.line;
    throw error;
  }
}

export const terms: (number | null)[] = new Trace(new Uint8Array()).view(0).nodes.map(({ term }) => term);

// @ts-expect-error A file needs a name.
check([{ text: "" }]);
