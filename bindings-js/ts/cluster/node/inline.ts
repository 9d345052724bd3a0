/** Starts the instance from the WebAssembly that the package carries, when it is first imported. */
import { node as module } from "#node";
import { startSync } from "./wasm.js";

startSync(module());
