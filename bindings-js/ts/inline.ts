/** The instance starts from the WebAssembly that the package carries, when something of it is used first. */
import { quorate as module } from "#quorate";
import { carry } from "./wasm.js";

carry(module);
