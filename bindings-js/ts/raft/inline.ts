/** Starts the instance from the WebAssembly that the package carries, when it is first imported. */
import { raft as module } from "#raft";
import { startSync } from "./wasm.js";

startSync(module());
