// Seeded random replies, split at random and read with options that change between replies: the drop-ins against the original parsers.
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createRequire } from "node:module";
import process from "node:process";
import { test } from "node:test";
import { URL } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { Decoder as TypedDecoder, RESP_TYPES as T, install } from "quorate/compat/node-redis";
import Parser from "quorate/compat/redis-parser";
import { Decoder, Verbatim } from "quorate/resp";

const require = createRequire(new URL("../../bindings-js/package.json", import.meta.url));
const from = (client) => createRequire(require.resolve(client));
const SEEDS = 150;

const decoderOf = (client) => from(client)("@redis/client/dist/lib/RESP/decoder.js").Decoder;
const ORIGINALS = { parser: from("ioredis")("redis-parser"), redis5: decoderOf("redis5"), redis: decoderOf("redis") };
// What clients get returns views of its input, and so takes another path than the exported classes.
await import("quorate/compat/ioredis");
require("ioredis");
const INSTALLED = { parser: from("ioredis")("redis-parser") };
install("redis5", require.resolve("redis5"));
INSTALLED.decoder = decoderOf("redis5");
// The originals warn that they are still in use, which is the purpose here.
process.removeAllListeners("warning");
assert.ok(INSTALLED.parser !== ORIGINALS.parser && INSTALLED.decoder !== ORIGINALS.redis5);

function generator(seed) {
  let state = seed * 7919;
  const below = (limit) => (state = (state * 48_271) % 0x7fff_ffff) % limit;
  const pick = (...choices) => choices[below(choices.length)];
  // Each character stands for a byte: ASCII, UTF-8, or neither.
  const content = () =>
    `${below(100)}${pick("a", "a", "\xc3\xa9", "\xff", "\r\n")}`.repeat(below(pick(3, 3, 3, 3, 30, 600, 12_000)));
  const sized = (type, bytes) => `${type}${bytes.length}\r\n${bytes}\r\n`;
  const many = (count, make) => Array.from({ length: count }, make).join("");
  const aggregate = (type, make, count = below(4)) => `${type}${count}\r\n${many(count, make)}`;
  const bulk = () => sized("$", content());
  function value(protocol, depth = 0) {
    const inner = () => value(protocol, depth + 1);
    const kinds = [bulk, bulk, () => `+ok${below(9)}\r\n`, () => `:${below(2e6) - 1e6}\r\n`, () => "$-1\r\n"];
    if (protocol === 3)
      kinds.push(
        () => "_\r\n",
        () => `,${below(99)}.5\r\n`,
        () => `#${pick("t", "f")}\r\n`,
        () => sized("=", `txt:${content()}`),
      );
    if (depth < 2) kinds.push(() => aggregate("*", inner));
    if (depth < 2 && protocol === 3)
      kinds.push(
        () => aggregate("~", inner),
        () => aggregate("%", () => `+k${below(3)}\r\n${inner()}`),
      );
    return pick(...kinds)();
  }
  function split(wire) {
    const [bytes, chunks] = [Buffer.from(wire, "latin1"), []];
    const sizes = pick([1e6], [3, 50, 20_000], [1460, 70_000]);
    for (let at = 0; at < bytes.length;) chunks.push(bytes.subarray(at, (at += 1 + below(pick(...sizes)))));
    return chunks;
  }
  return { below, pick, bulk, aggregate, value, split };
}

/** Feeds each chunk from one buffer, which is overwritten after each call. */
function feedReusing(chunks, feed) {
  const buffer = Buffer.alloc(Math.max(...chunks.map(({ length }) => length)));
  for (const chunk of chunks) {
    feed(buffer.subarray(0, chunk.copy(buffer)));
    buffer.fill("#", 0, chunk.length);
  }
}

/** Compares without a diff, which takes minutes for long buffers. */
function assertSame(ours, theirs, seed) {
  assert.equal(ours.length, theirs.length, `seed ${seed}: the number of replies`);
  assert.equal(
    ours.findIndex((reply, at) => !isDeepStrictEqual(reply, theirs[at])),
    -1,
    `seed ${seed}: the first reply that differs`,
  );
}

test("the drop-in for redis-parser returns what redis-parser does", () => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { below, value, split } = generator(seed);
    const replies = Array.from({ length: 12 }, () => (below(10) ? value(2) : "-ERR no\r\n"));
    const options = replies.map((_, at) => [at < seed % 5 || below(2) === 0, below(2) === 0]);
    const read = (Class, feed) => {
      const got = [];
      const configure = ([buffers, strings] = [true, true]) => (
        parser.setReturnBuffers(buffers),
        parser.setStringNumbers(strings)
      );
      const take = (reply) => configure(options[got.push(reply)]);
      const parser = new Class({ returnReply: take, returnError: ({ message }) => take({ message }) });
      configure(options[0]);
      feed((chunk) => parser.execute(chunk));
      return got;
    };
    const wire = replies.join("");
    const theirs = read(ORIGINALS.parser, (execute) => execute(Buffer.from(wire, "latin1")));
    assert.equal(theirs.length, replies.length);
    assertSame(
      read(Parser, (execute) => feedReusing(split(wire), execute)),
      theirs,
      seed,
    );
    assertSame(
      read(INSTALLED.parser, (execute) => split(wire).forEach(execute)),
      theirs,
      seed,
    );
  }
});

const BYTES = { [T.BLOB_STRING]: Buffer, [T.SIMPLE_STRING]: Buffer, [T.VERBATIM_STRING]: Buffer, [T.MAP]: Array };
const MAPPINGS = [{}, BYTES, { [T.BLOB_STRING]: Buffer }, { [T.NUMBER]: String, [T.DOUBLE]: String }, { [T.MAP]: Map }];

/** node-redis 5 makes maps without a prototype. */
function plain(value) {
  if (Array.isArray(value)) return value.map(plain);
  if (value instanceof Map) return new Map(plain([...value]));
  return value && [null, Object.prototype].includes(Object.getPrototypeOf(value))
    ? Object.fromEntries(plain(Object.entries(value)))
    : value;
}

for (const client of ["redis5", "redis"]) {
  test(`the drop-in for node-redis returns what ${client} does, and asks for a mapping only while a command waits`, () => {
    for (let seed = 1; seed <= SEEDS; seed += 1) {
      const { below, pick, bulk, aggregate, value, split } = generator(seed);
      const push = () => (below(4) ? "" : aggregate(">", bulk, 1 + below(3)));
      const replies = Array.from({ length: 12 }, () => (below(10) ? value(3) : "-ERR no\r\n") + push());
      const mappings = replies.map((_, at) => (at < seed % 5 ? BYTES : pick(...MAPPINGS)));
      const read = (Class, feed) => {
        const [got, waiting] = [[], [...mappings]];
        const take = (reply) => (waiting.shift(), got.push(plain(reply)));
        const decoder = new Class({
          onReply: take,
          onErrorReply: ({ message }) => take({ message }),
          onPush: (push) => got.push({ push }),
          getTypeMapping: () => waiting[0] ?? assert.fail(`seed ${seed}: no command waits`),
        });
        feed((chunk) => assert.equal(decoder.write(chunk), undefined));
        assert.equal(waiting.length, 0, `seed ${seed}`);
        return got;
      };
      const wire = replies.join("");
      const theirs = read(ORIGINALS[client], (write) => write(Buffer.from(wire, "latin1")));
      assertSame(
        read(TypedDecoder, (write) => feedReusing(split(wire), write)),
        theirs,
        seed,
      );
      assertSame(
        read(INSTALLED.decoder, (write) => split(wire).forEach(write)),
        theirs,
        seed,
      );
    }
  });
}

test("Decoder returns for split input and changing options what a new one returns for each reply", () => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { pick, value, split } = generator(seed);
    const replies = Array.from({ length: 12 }, () => value(3));
    const options = replies.map((_, at) => ({
      strings: at < seed % 7 ? "buffer" : pick("utf8", "bytes", "buffer", "lossy"),
    }));
    const expected = replies.map((reply, at) => {
      const decoder = new Decoder(options[at]);
      decoder.feed(Buffer.from(reply, "latin1"));
      return decoder.poll();
    });
    const [decoder, got] = [new Decoder(options[0]), []];
    feedReusing(split(replies.join("")), (chunk) => {
      decoder.feed(chunk);
      for (let reply; (reply = decoder.poll()) !== undefined;) decoder.setOptions(options[got.push(reply)] ?? {});
    });
    assertSame(got, expected, seed);
  }
});

test("a push inside a reply leaves the views of an installed decoder right", () => {
  const wire = Buffer.from("$1\r\na\r\n*2\r\n$1\r\nb\r\n>1\r\n$2\r\npp\r\n$1\r\nc\r\n$1\r\nd\r\n");
  for (let at = 0; at < wire.length; at += 1) {
    const got = [];
    const take = (reply) => got.push(String(reply));
    const decoder = new INSTALLED.decoder({
      onReply: take,
      onPush: take,
      onErrorReply: assert.fail,
      getTypeMapping: () => BYTES,
    });
    for (const chunk of [wire.subarray(0, at), wire.subarray(at)]) decoder.write(chunk);
    assert.deepEqual(got, ["a", "pp", "b,c", "d"], `split at ${at}`);
  }
});

test("a push behind an attribute is recognized after a callback made the memory grow", () => {
  const [got, other] = [[], new Decoder()];
  const grow = () => other.reserve(other.reserve(1).buffer.byteLength);
  const getTypeMapping = () => (got.length === 0 ? {} : assert.fail("no command waits"));
  const decoder = new TypedDecoder({
    onReply: (reply) => (got.push(reply), grow()),
    onPush: (push) => got.push(push),
    onErrorReply: assert.fail,
    getTypeMapping,
  });
  assert.equal(decoder.write(Buffer.from("+a\r\n|1\r\n+k\r\n+v\r\n>1\r\n+p\r\n")), undefined);
  assert.deepEqual(got, ["a", ["p"]]);
  other.free();
});

test("a verbatim string's content has the type of a bulk string", () => {
  for (const strings of ["utf8", "bytes", "buffer", "lossy"]) {
    const decoder = new Decoder({ strings });
    decoder.feed(Buffer.from("$2\r\na\xff\r\n=6\r\ntxt:a\xff\r\n$2\r\nab\r\n=6\r\ntxt:ab\r\n", "latin1"));
    const [binary, verbatimBinary, text, verbatimText] = decoder.pollAll();
    assert.deepEqual([verbatimBinary, verbatimText], [new Verbatim("txt", binary), new Verbatim("txt", text)], strings);
  }
});
