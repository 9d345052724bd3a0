/**
 * Checks a trace of any Raft implementation for the five safety properties in Figure 3 of the Raft paper.
 *
 * A trace is JSON Lines: each node prints a line when its state or its log changes. `docs/teaching/traces.md` has the format.
 *
 * ```js
 * import { check } from "quorate/trace";
 *
 * const report = check(`{"raft":"state","node":1,"term":2,"role":"leader"}
 *                       {"raft":"state","node":2,"term":2,"role":"leader"}`);
 * report.violations[0].property; // "election_safety"
 * ```
 *
 * @packageDocumentation
 */
import { trace as module } from "#trace";
import { instance } from "./trace/wasm.js";

instance.startSync(module());

export * from "./trace/index.js";
