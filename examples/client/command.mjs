// Sends one command to a server, a Sentinel deployment or a cluster.
//
//     node command.mjs redis://localhost SET greeting hello                OK
//     node command.mjs redis-cluster://10.0.0.1,10.0.0.2 MGET a b c        ["1","2","3"]

import { connect } from "quorate/node";

const [url, ...command] = process.argv.slice(2);
const redis = connect(url);
const reply = await redis.call(...command);
console.log(typeof reply === "string" ? reply : JSON.stringify(reply, printable));
redis.close();

/** JSON would print a map as `{}`, and refuses a bigint. */
function printable(_, value) {
  return value instanceof Map || value instanceof Uint8Array ? [...value] : typeof value === "bigint" ? String(value) : value;
}
