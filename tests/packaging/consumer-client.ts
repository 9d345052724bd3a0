// A program on the client, in types alone.
import { Client, ClientError, type ClientOutput } from "quorate/client";
import { type Message, Redis, type Reply, type Session, connect, createClient } from "quorate/node";

const client = new Client("redis://localhost", { maps: "object" });
const request: number = client.submit(["GET", "a", 1, 2n, new Uint8Array(1)], 0);
const outputs: ClientOutput[] = client.drainAll();
for (const output of outputs) {
  if (output.kind === "failed" && output.request === request && output.error instanceof ClientError) console.log(output.error.mayBeDone);
}

const redis = connect("redis-cluster://a,b", { tls: { ca: "" }, strings: "bytes" });
const value: string | null = await redis.get("a");
const all: Reply = await redis.call("HGETALL", value ?? "a");
const count = await redis.call<number>("INCR", "n");
const messages = await redis.subscribe("news", { patterns: ["n*"] });
for await (const message of messages) {
  const { channel }: Message = message;
  console.log(channel, count.toFixed(), all);
}
const stored: Promise<"OK"> = redis.set("a", 1, { ex: 0.5 });
const taken: string | null = await redis.set("a", 1, { NX: true, expiration: { type: "PX", value: 5 } });
const hash: Record<string, string> = await redis.hGetAll("h");
const [{ score } = { score: 0 }] = await redis.zRangeWithScores("z", 0, -1, { REV: true });
const [added] = await redis.multi().hSet("h", { a: 1 }).call("PING").exec<[number, string]>();
const replies: Reply[] = await redis.pipeline([["PING"]]);
for await (const keys of redis.scanIterator({ MATCH: "a*" })) console.log(keys[0]?.length);
const mock: Session = { call: async <T>() => null as T };
await redis.session((own: Session) => own.call("PING"));
// @ts-expect-error A session's transaction may be aborted.
const watched: unknown[] = await redis.session((own) => own.multi().incr("n").exec());
// @ts-expect-error There is no such option.
await redis.zAdd("z", { value: "a", score: 1 }, { nx: true });
console.log(stored, taken, hash, score.toFixed(), added.toFixed(), replies, mock, watched);
redis.close();

// This stops compiling if `drainAll` gets another kind of output.
for (const output of client.drainAll()) {
  switch (output.kind) {
    case "connect": case "send": case "close": case "done": case "failed": case "message":
    case "interrupted": case "invalidated": case "monitored": case "ended": case "event": case "credentials_needed":
      break;
    default:
      output satisfies never;
  }
}

await using operated = connect("redis://a", {
  credentials: async () => ({ password: "token", lifetimeMs: 60_000 }),
  addressMap: (address) => (address === "a:6379" ? { host: "b", port: 6379 } : null),
});
operated.onEvent((event) => {
  if (event.kind === "failover") console.log(event.target.length, operated.stats().inFlight.toFixed());
  // @ts-expect-error Only some kinds have a target.
  if (event.kind === "connect") console.log(event.target);
});
const sum: number = await operated.withAbortSignal(AbortSignal.timeout(1)).script("return 1").run<number>({ keys: ["a"], arguments: [1] });
const polled: Message | undefined = messages.poll() ?? (await messages.receive({ timeoutMs: sum }));
await messages.unsubscribe(String(polled?.channel));

// Data has the type of its handle, and a chain's results those of their methods.
const binary = connect("redis://a", { strings: "buffer" });
const [bytes, , visits] = await binary.multi().get("a").call("PING").incr("n").exec();
console.log(bytes?.byteLength, visits.toFixed());
// @ts-expect-error Bytes are not text.
bytes?.toUpperCase();
for await (const { payload } of await binary.subscribe("a")) console.log(payload.byteLength);
for await (const { payload } of await operated.subscribe("a")) console.log(payload.toUpperCase());
// @ts-expect-error It may be an error.
(await operated.pipeline().incr("n").exec({ throwOnError: false }))[0].toFixed();
let growing = operated.multi().get("a");
growing = growing.incr("n");
const declared: [string, number] = await growing.exec();
if (!(await operated.set("a", 1))) console.log(declared);
const ported = await createClient({ url: "redis://a" }).on("error", (error) => console.log(error.message)).connect();
if (!(await ported.set("a", 1))) console.log(operated satisfies Redis);

// Inference must not take the result of `set` for the type of the data.
export const Cache: new (url: string) => { get(key: string): Promise<string | null>; set(key: string, value: string): Promise<"OK"> } = Redis;
