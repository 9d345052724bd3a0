// Serves a built site on loopback and prints its address: `node serve.mjs FOLDER`.
// The port is 4173, or the next free one. The server exits when stdin closes, so it cannot outlive its parent.
import { preview } from "vite";

const server = await preview({
  configFile: false,
  logLevel: "error",
  build: { outDir: process.argv[2] },
  preview: { host: "127.0.0.1", port: 4173 },
});
console.log(server.resolvedUrls.local[0]);
process.stdin.on("end", () => process.exit()).resume();
