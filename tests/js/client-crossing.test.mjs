// What crosses the client's module, on seeded random input: replies against a `Decoder`, and commands against `encodeCommand`.
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { test } from "node:test";
import { Client } from "quorate/client";
import { Decoder, encodeCommand, encodePipeline } from "quorate/resp";

const SEEDS = 200;
const SHAPES = [{}, { strings: "bytes" }, { maps: "object", sets: "set" }, { strings: "bytes", maps: "pairs" }];
const SCALARS = [
  ..."_ $-1 *-1 #t #f +OK + :0 :-0 :+7 :007 :-12 :999999999999999 :9007199254740993 :-9223372036854775808".split(" "),
  ...",1.5 ,-0 ,+1e3 ,1E-2 ,inf ,+inf ,-inf ,nan ,-nan (12345678901234567890123 (-1 -ERR -\xff +\xc3\xa9".split(" "),
];

/** Each character of `reply` stands for a byte. */
function generator(seed) {
  let state = seed * 7919;
  const below = (limit) => (state = (state * 48_271) % 0x7fff_ffff) % limit;
  const pick = (...choices) => choices[below(choices.length)];
  const many = (count, make) => Array.from({ length: count }, make);
  const others = seed % 2 ? [] : ["\xc3\xa9", "\xff"];
  const content = () => `${below(100)}${pick("a", "\r\n", ...others)}`.repeat(below(pick(3, 3, 10, 100, 600)));
  const sized = (type, bytes) => `${type}${pick("", "", "0")}${bytes.length}\r\n${bytes}\r\n`;
  const counted = (type, make, count = below(4)) => `${type}${count}\r\n${many(count, make).join("")}`;
  const aggregate = (type, make) =>
    below(4) ? counted(type, make) : `${type}?\r\n${many(below(4), make).join("")}.\r\n`;

  function reply(depth = 0) {
    const inner = () => reply(depth + 1);
    const pair = () => sized("$", content()) + inner();
    const leaves = [
      () => sized("$", content()),
      () => sized("$", content()),
      () => `${pick(...SCALARS)}\r\n`,
      () => pick(sized("=", `txt:${content()}`), sized("!", `ERR ${content()}`)),
      () => `$?\r\n${many(below(3), () => sized(";", `x${content()}`)).join("")};0\r\n`,
    ];
    const nested = [
      () => aggregate("*", inner),
      () => aggregate("~", inner),
      () => aggregate("%", pair),
      () => counted("|", pair) + inner(),
    ];
    return pick(...leaves, ...(depth < 4 ? nested : []))();
  }

  const text = () => pick("a", "a", "é", "€", "😀").repeat(below(pick(4, 40, 40, 400, 20_000)));
  const argument = () =>
    pick(
      text,
      text,
      () => Buffer.from(text()),
      () => below(1_000) / 8,
      () => BigInt(below(9)),
    )();
  return { replies: () => many(20, () => reply()), command: () => ["RPUSH", "key", ...many(1 + below(12), argument)] };
}

/** Returns a client whose connection 1 is established and idle. */
function connected(t, shape) {
  const client = new Client("redis://10.0.0.1", shape);
  t.after(() => client.free());
  client.submit(["PING"], 0);
  client.drainAll();
  client.connected(1, 0);
  for (const replies of ["%1\r\n+proto\r\n:3\r\n+OK\r\n+OK\r\n", "+PONG\r\n"]) {
    client.drainAll();
    client.received(1, Buffer.from(replies), 0);
  }
  assert.equal(client.drainAll()[0].kind, "done");
  return client;
}

for (const shape of SHAPES) {
  test(`replies are those of a Decoder with ${JSON.stringify(shape)}`, (t) => {
    const client = connected(t, shape);
    const decoder = new Decoder({ ...shape, attributes: true });
    for (let seed = 1; seed <= SEEDS; seed += 1) {
      const replies = generator(seed).replies();
      const bytes = Buffer.from(replies.join(""), "latin1");
      client.submitAll(
        replies.map(() => ["GET", "key"]),
        0,
      );
      client.drainAll();
      client.received(1, bytes, 0);
      decoder.feed(bytes);
      assert.deepEqual(
        client.drainAll().map(({ reply }) => reply),
        decoder.pollAll(),
        `seed ${seed}`,
      );
    }
  });
}

test("commands are sent as encodeCommand writes them", (t) => {
  const client = connected(t, {});
  const sent = () => Buffer.concat(client.drainAll().map(({ bytes }) => bytes));
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { command } = generator(seed);
    const [one, ...more] = [command(), command(), command()];
    client.submit(one, 0);
    assert.ok(sent().equals(encodeCommand(one)), `seed ${seed}`);
    client.submitAll(more, 0);
    assert.ok(sent().equals(encodePipeline(more)), `seed ${seed}`);
  }
});
