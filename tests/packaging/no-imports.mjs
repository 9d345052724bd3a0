// Fails if the WebAssembly module at the given path imports anything from its host.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

assert.deepEqual(WebAssembly.Module.imports(new WebAssembly.Module(readFileSync(process.argv[2]))), []);
