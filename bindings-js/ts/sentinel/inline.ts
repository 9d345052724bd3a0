/** Starts the instance from the WebAssembly that the package carries, when it is first imported. */
import { sentinel as module } from "#sentinel";
import { startSync } from "./wasm.js";

startSync(module());
