/** The module of simulated worlds, and its instance. */
import * as raw from "../../pkg/sim.js";
import { type Glue, OwnedHandle, instanceOf } from "../instance.js";

export { raw };

const instance = instanceOf(raw, "quorate/sim/slim");
export const { memory, startSync, replaceSync, start, trapped, toInbox, fromOutbox } = instance;

/** Creates an instance for `replaceSync`, asynchronously. */
export function instantiate(module: WebAssembly.Module): Promise<WebAssembly.Instance> {
  return (raw as Glue).__wbg_instantiate!(module);
}

/** What owns memory of the instance. */
export class Handle<T extends { free(): void }> extends OwnedHandle<T> {
  constructor(name: string, make: () => T) {
    super(instance, name, make);
  }
}
