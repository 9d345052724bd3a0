// How a decoder reads: ahead, but as if it did not; long strings outside its WebAssembly instance; bytes of every kind.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { isDeepStrictEqual } from "node:util";
import { Parser } from "quorate/compat/redis-parser";
import { Decoder, encodeCommand } from "quorate/resp";

const WIRE = "+a\r\n:1\r\n|1\r\n+x\r\n+y\r\n$2\r\nbb\r\n*2\r\n+c\r\n*?\r\n:2\r\n.\r\n*?\r\n.\r\n$?\r\n;1\r\nd\r\n;0\r\n%1\r\n+k\r\n~1\r\n#t\r\n_\r\n-ERR e\r\n>1\r\n+p\r\n:7\r\n";

test("polls one by one say what reading one reply at a time would", () => {
  const whole = new Decoder();
  whole.feed(WIRE.repeat(20));
  const expected = whole.pollAll();
  const single = new Decoder();
  single.feed(WIRE.repeat(20));
  let end = 0;
  for (const value of expected) {
    assert.deepEqual(single.poll(), value);
    const tokens = single.lastTokens();
    assert.equal(tokens[0].offset, end);
    end += tokens.reduce((sum, { size }) => sum + size, 0);
    assert.equal(single.offset, end);
    assert.equal(single.buffered, WIRE.length * 20 - end);
  }
  assert.equal(single.poll(), undefined);
  assert.deepEqual(single.lastTokens(), []);
  assert.equal(single.stateHash(), whole.stateHash());
});

test("what was read ahead stays when more comes, when options change, and when an error was among it", () => {
  const decoder = new Decoder();
  decoder.feed("+1\r\n+2\r\n+3\r\n+4\r\n+5\r\n+6\r\n:7\r\n");
  assert.deepEqual([decoder.poll(), decoder.poll()], ["1", "2"]);
  decoder.feed("+8\r\nwrong");
  assert.deepEqual([decoder.poll(), decoder.poll(), decoder.error], ["3", "4", undefined]);
  decoder.setOptions({ strings: "bytes", integers: "string" });
  assert.deepEqual(decoder.poll(), new Uint8Array([53]));
  decoder.setOptions({ strings: "utf8" });
  assert.deepEqual([decoder.poll(), decoder.poll(), decoder.poll()], ["6", "7", "8"]);
  assert.throws(() => decoder.poll(), { code: "unknown_type", offset: 32 });
  decoder.reset();
  decoder.feed("+a\r\n+b\r\n+c\r\n+d\r\n");
  assert.deepEqual([decoder.poll(), decoder.poll(), decoder.pollAll()], ["a", "b", ["c", "d"]]);
});

test("an error that cannot be made is passed over, and what follows is read", () => {
  const decoder = new Decoder({
    replyError(message) {
      throw new RangeError(message);
    },
  });
  decoder.feed("+a\r\n*2\r\n:1\r\n-no\r\n+b\r\n");
  assert.equal(decoder.poll(), "a");
  assert.throws(() => decoder.poll(), RangeError);
  assert.equal(decoder.poll(), "b");
});

const LENGTH = 150_000;
const LONG = "x".repeat(LENGTH - 3) + "\u20ac";

for (const size of [1460, 16384, 65536, 1 << 20]) {
  test(`long strings are whole in pieces of ${size} bytes`, () => {
    const wire = Buffer.from(`+a\r\n$${LENGTH}\r\n${LONG}\r\n:1\r\n$${LENGTH}\r\n${LONG}\r\n*2\r\n$${LENGTH}\r\n${LONG}\r\n+b\r\n$2\r\ncc\r\n`);
    for (const [strings, value] of [["utf8", LONG], ["lossy", LONG], ["bytes", new Uint8Array(Buffer.from(LONG))], ["buffer", Buffer.from(LONG)]]) {
      for (const feed of [(decoder, piece) => decoder.feed(piece), (decoder, piece) => (decoder.reserve(piece.length).set(piece), decoder.commit(piece.length))]) {
        const decoder = new Decoder({ strings });
        const replies = [];
        const tokens = [];
        for (let at = 0; at < wire.length; at += size) {
          feed(decoder, wire.subarray(at, at + size));
          for (let reply = decoder.poll(); reply !== undefined; reply = decoder.poll()) {
            replies.push(reply);
            tokens.push(...decoder.lastTokens());
          }
          assert.equal(decoder.offset + decoder.buffered, Math.min(at + size, wire.length));
          const fresh = new Decoder();
          fresh.feed(wire.subarray(decoder.offset, at + size));
          fresh.poll();
          assert.equal(decoder.needed, fresh.needed);
          fresh.free();
        }
        const short = (text) => (typeof value === "string" ? text : strings === "buffer" ? Buffer.from(text) : new Uint8Array(Buffer.from(text)));
        assert.deepEqual(replies, [short("a"), value, 1, value, [value, short("b")], short("cc")]);
        const whole = new Decoder();
        whole.feed(wire);
        whole.pollAll();
        assert.deepEqual(tokens, whole.lastTokens());
        whole.free();
        decoder.free();
      }
    }
  });
}

test("a long string that is not complete is part of the state", () => {
  const [polled, fed] = [new Decoder(), new Decoder()];
  polled.feed("+OK\r\n$50000\r\n");
  fed.feed("+OK\r\n$50000\r\n");
  assert.deepEqual(polled.pollAll(), ["OK"]);
  assert.equal(fed.poll(), "OK");
  for (const piece of ["\u20ac".repeat(10_000), "y".repeat(20_000), "\r", "\n", "+next\r\n"]) {
    for (const decoder of [polled, fed]) decoder.feed(piece);
    assert.equal(polled.stateHash(), fed.stateHash());
    assert.deepEqual(polled.tokens(), []);
    if (piece !== "\n" && piece !== "+next\r\n") assert.equal(polled.poll(), undefined);
  }
  assert.deepEqual(polled.pollAll(), ["\u20ac".repeat(10_000) + "y".repeat(20_000), "next"]);
  assert.deepEqual(polled.lastTokens().map(({ kind, offset }) => [kind, offset]), [["bulk_string", 5], ["simple_string", 50_015]]);
});

test("what was not given out can be taken elsewhere", () => {
  const decoder = new Decoder();
  decoder.feed("+a\r\n+b\r\n+c\r\nanother protocol");
  assert.deepEqual([decoder.poll(), decoder.poll()], ["a", "b"]);
  assert.equal(Buffer.from(decoder.unread()).toString(), "+c\r\nanother protocol");
  decoder.reset();
  decoder.feed(`$50000\r\n${"x".repeat(49_999)}`);
  assert.equal(decoder.poll(), undefined);
  assert.equal(Buffer.from(decoder.unread()).toString(), `$50000\r\n${"x".repeat(49_999)}`);
  decoder.feed("x\r\n+b");
  assert.equal(Buffer.from(decoder.unread()).toString(), `$50000\r\n${"x".repeat(50_000)}\r\n+b`);
});

test("a long string without its end is the same error as a short one", () => {
  for (const end of ["ab", "\rx", "\n\r"]) {
    const decoder = new Decoder();
    decoder.feed(`:1\r\n$50000\r\n${"x".repeat(100)}`);
    assert.deepEqual(decoder.pollAll(), [1]);
    assert.equal(decoder.poll(), undefined);
    decoder.feed("x".repeat(49_900));
    assert.equal(decoder.poll(), undefined);
    decoder.feed(`${end}+OK\r\n`);
    const whole = new Decoder();
    whole.feed(`:1\r\n$50000\r\n${"x".repeat(50_000)}${end}+OK\r\n`);
    assert.equal(whole.poll(), 1);
    let expected;
    assert.throws(() => whole.poll(), (error) => Boolean((expected = error)));
    assert.throws(() => decoder.poll(), { name: "ProtocolError", code: expected.code, offset: expected.offset, message: expected.message });
    decoder.reset();
    decoder.feed("+OK\r\n");
    assert.equal(decoder.poll(), "OK");
  }
});

test("whatever has bytes can be fed, of other realms too", () => {
  const bytes = new Uint8Array([0, ...Buffer.from("+OK\r\n")]);
  const { buffer } = bytes.slice(1);
  const shared = new SharedArrayBuffer(5);
  new Uint8Array(shared).set(bytes.subarray(1));
  const foreign = runInNewContext("(bytes) => { const all = new Uint8Array(bytes); return [all, all.buffer, new DataView(all.buffer)]; }")([...bytes.subarray(1)]);
  assert.ok(!(foreign[0] instanceof Uint8Array));
  const decoder = new Decoder();
  for (const chunk of [bytes.subarray(1), buffer, shared, new DataView(bytes.buffer, 1), new Int8Array(buffer), ...foreign]) {
    decoder.feed(chunk);
    assert.equal(decoder.poll(), "OK");
  }
  assert.deepEqual(encodeCommand("GET", foreign[0]), encodeCommand("GET", "+OK\r\n"));
});

test("any replies, in any pieces, come out as they went in at every door", () => {
  let seed = 1;
  const below = (limit) => (seed = (seed * 48_271) % 0x7fff_ffff) % limit;
  const text = () => `${below(1000)}${below(4) ? "a" : "é"}`.repeat(below([4, 400, 9_000, 20_000, 80_000][below(5)]));
  const reply = () => [text, text, text, () => below(1e9) - 5e8, () => [text(), 7]][below(5)]();
  const wire = (value) => {
    if (Array.isArray(value)) return `*${value.length}\r\n${value.map(wire).join("")}`;
    return typeof value === "number" ? `:${value}\r\n` : `$${Buffer.byteLength(value)}\r\n${value}\r\n`;
  };
  const plain = (value) => (Array.isArray(value) ? value.map(plain) : Buffer.isBuffer(value) ? value.toString() : value);
  const decoder = (strings, poll) => (out) => {
    const made = new Decoder({ strings });
    return (piece) => {
      made.feed(piece);
      out.push(...poll(made));
    };
  };
  const parser = (returnBuffers) => (out) => {
    const made = new Parser({ returnBuffers, returnReply: (value) => out.push(value), returnError: assert.fail });
    return (piece) => made.execute(piece);
  };
  function* oneByOne(made) {
    for (let value = made.poll(); value !== undefined; value = made.poll()) yield value;
  }
  const polls = [(made) => made.pollAll(), oneByOne];
  const doors = [parser(true), parser(false), ...["utf8", "buffer"].flatMap((strings) => polls.map((poll) => decoder(strings, poll)))];
  for (let round = 0; round < 25; round += 1) {
    const replies = Array.from({ length: 12 }, reply);
    const bytes = Buffer.from(replies.map(wire).join(""));
    // All read at once, as connections do, and what they gave out is looked at last.
    const outs = doors.map(() => []);
    const feeds = doors.map((door, at) => door(outs[at]));
    for (let at = 0; at < bytes.length; ) {
      const piece = bytes.subarray(at, (at += 1 + below([3, 1_460, 16_384, 200_000][below(4)])));
      for (const feed of feeds) feed(piece);
    }
    outs.forEach((out, door) => assert.ok(isDeepStrictEqual(plain(out), replies), `round ${round}, door ${door}`));
  }
});
