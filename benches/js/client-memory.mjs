// Prints, as JSON, the CPU time and the memory of a client after each of two numbers of commands. It runs in a process of its own.
//
//     node --expose-gc client-memory.mjs MODULE_URL FEW MANY

const CALLERS = 50;

const [url, ...counts] = process.argv.slice(2);
const { connect } = await import(url);
const client = connect(`redis://127.0.0.1:${process.env.QUORATE_REDIS_PORT}`);
const start = process.cpuUsage();
const figures = [];
let sent = 0;
for (const count of counts.map(Number)) {
  const caller = async () => {
    while (sent < count) {
      sent += 1;
      await client.get("short:0");
    }
  };
  await Promise.all(Array.from({ length: CALLERS }, caller));
  const { user, system } = process.cpuUsage(start);
  globalThis.gc();
  // `external` includes the memory of WebAssembly.
  const { heapUsed, external } = process.memoryUsage();
  figures.push({ nanoseconds: (user + system) * 1_000, bytes: heapUsed + external });
}
client.close();
console.log(JSON.stringify(figures));
