// A server on loopback whose replies a test writes itself, for what a real server does not do on demand.
import { once } from "node:events";
import { createServer } from "node:net";
import { Decoder } from "quorate/resp";
import { until } from "./cluster-net.mjs";

/** Starts a server that answers handshakes. `next` returns each other command, as buffers, with its socket. It stops when the test ends. */
export async function scriptedServer(t) {
  const [commands, sockets] = [[], []];
  const server = createServer({ noDelay: true }, (socket) => {
    const decoder = new Decoder({ strings: "buffer" });
    sockets.push(socket);
    socket.on("error", () => socket.destroy());
    socket.on("data", (chunk) => {
      decoder.feed(chunk);
      for (const argv of decoder.pollAll()) {
        const name = String(argv[0]);
        if (name === "HELLO") socket.write("%1\r\n+proto\r\n:3\r\n");
        else if (name === "CLIENT") socket.write("+OK\r\n");
        else commands.push({ argv, socket });
      }
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  const address = `127.0.0.1:${server.address().port}`;
  return { address, url: `redis://${address}`, next: () => until("a command", () => commands.shift()) };
}
