/** The module of the client, and its instance. */
import * as raw from "../../pkg/client.js";
import { callsOf } from "../call.js";
import { OwnedHandle, instanceOf } from "../instance.js";

export { raw };

const instance = instanceOf(raw, "quorate/client/slim");
export const { startSync, start, memory, toInbox, writeUtf8 } = instance;
export const { refusal, ask, call, made } = callsOf(raw, instance);

/** What owns memory of the instance. */
export class Handle<T extends { free(): void }> extends OwnedHandle<T> {
  constructor(name: string, make: () => T) {
    super(instance, name, make);
  }
}
