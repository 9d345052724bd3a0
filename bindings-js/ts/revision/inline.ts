/** Starts the instance from the WebAssembly that the package carries, when it is first imported. */
import { revision as module } from "#revision";
import { startSync } from "./wasm.js";

startSync(module());
