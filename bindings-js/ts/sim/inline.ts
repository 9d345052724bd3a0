/** Starts the instance from the WebAssembly that the package carries, when it is first imported. */
import { sim as module } from "#sim";
import { startSync } from "./wasm.js";

startSync(module());
