/**
 * etcd's history of every key, and what its clients do: locks, elections, transactions, and watches that miss nothing.
 *
 * Every write makes a new revision, a number that only grows. A read may ask for any revision that is not forgotten, and a watch may begin at one. A
 * {@link Store} is the state machine behind etcd's API without the server; requests and answers have etcd's names and fields. Clients are machines
 * that say which requests to send, as JSON for etcd's gateway, and are told the answers.
 *
 * ```js
 * import { Mutex, Store } from "quorate/revision";
 *
 * const store = new Store(); // 1. make it; here in place of etcd
 * store.put("stock", "10"); // 2. ask it for things
 * store.leaseGrant(60, 1000, { now: Date.now() });
 *
 * const mutex = new Mutex("queue", 1000);
 * mutex.lock();
 * for (let output = mutex.poll(); output !== undefined; output = mutex.poll()) {
 *   // 3. do what it says
 *   if (output.kind === "call") mutex.answer(output.id, store.serve(output.path, output.body).body, Date.now());
 *   if (output.kind === "held") console.log("held, with token", output.token);
 * }
 * // held, with token 3
 * ```
 *
 * The WebAssembly of this entry is its own: who imports another does not load it.
 *
 * @packageDocumentation
 */
import "./revision/inline.js";

export * from "./revision/index.js";
