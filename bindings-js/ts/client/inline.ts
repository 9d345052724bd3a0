/** Starts the instance from the WebAssembly that the package carries, when it is first imported. */
import { client as module } from "#client";
import { startSync } from "./wasm.js";

startSync(module());
