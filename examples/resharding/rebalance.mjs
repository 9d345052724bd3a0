// Gives each primary of a cluster an equal share of the slots: node rebalance.mjs HOST PORT
// REDISCLI_AUTH holds the password, if there is one. `run` drives any goal.
import { connect } from "node:net";
import { Operation } from "quorate/cluster";

const now = () => Math.floor(performance.now());

/**
 * @param {Operation} operation
 * @returns {Promise<import("quorate/cluster").OperationReport>}
 */
function run(operation) {
  /** @type {Map<number, import("node:net").Socket>} */
  const sockets = new Map();
  /** @type {NodeJS.Timeout | undefined} */
  let timer;
  return new Promise((resolve, reject) => {
    /** @param {() => void} [input] */
    function advance(input) {
      input?.();
      for (const output of operation.drain()) {
        switch (output.kind) {
          case "connect": {
            const { link, node } = output;
            const socket = connect({ ...node, noDelay: true });
            socket.on("data", (/** @type {Buffer} */ bytes) => advance(() => operation.received(link, bytes, now())));
            socket.on("error", (error) => advance(() => operation.closed(link, error.message, now())));
            socket.on("close", () => advance(() => operation.closed(link, "the node closed the connection", now())));
            sockets.set(link, socket);
            break;
          }
          case "send":
            sockets.get(output.link)?.write(output.bytes);
            break;
          case "close": {
            const socket = sockets.get(output.link);
            // A reset discards the commands that the system has not delivered yet.
            if (socket?.readyState === "open") socket.resetAndDestroy();
            else socket?.destroy();
            sockets.delete(output.link);
            break;
          }
          case "progress":
            console.error(`${output.done}/${output.total} ${output.text}`);
            break;
          case "done":
            resolve(output.report);
            break;
          case "failed":
            reject(output.error);
            break;
        }
      }
      clearTimeout(timer);
      const due = operation.nextTickMs;
      if (due !== undefined) timer = setTimeout(() => advance(() => operation.tick(now())), Math.max(0, due - now()));
    }
    advance();
  });
}

const [host, port] = process.argv.slice(2);
if (!host || !port) throw new Error("usage: node rebalance.mjs HOST PORT");
const config = { seeds: [{ host, port: Number(port) }], password: process.env.REDISCLI_AUTH };
const operation = new Operation(config, { kind: "rebalance" }, now());
process.once("SIGINT", () => operation.stop());
const { changes, problems } = await run(operation);
console.log([...changes, ...problems].join("\n"));
