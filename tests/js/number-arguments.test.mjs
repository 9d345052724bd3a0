// Numbers in commands have no exponent.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "quorate/client";
import { Prefix, encodeCommand, encodePipeline } from "quorate/resp";

const lastWord = (bytes) => new TextDecoder().decode(bytes).split("\r\n").at(-2);

function sentByClient(number) {
  const client = new Client("redis://127.0.0.1");
  client.submit(["ECHO", number], 0);
  const [{ link }] = client.drainAll();
  client.connected(link, 0);
  client.drainAll();
  client.received(link, new TextEncoder().encode("%1\r\n+proto\r\n:3\r\n+OK\r\n+OK\r\n"), 0);
  const [{ bytes }] = client.drainAll();
  client.free();
  return bytes;
}

const ENCODERS = {
  encodeCommand: (number) => encodeCommand("ECHO", number),
  encodePipeline: (number) => encodePipeline([["ECHO", number]]),
  "a prefix's fixed part": (number) => new Prefix(["ECHO", number], 0).encode(),
  "a prefix's rest": (number) => new Prefix(["ECHO"], 1).encode(number),
  Client: sentByClient,
};

for (const [name, encode] of Object.entries(ENCODERS)) {
  test(`${name} writes numbers in full`, () => {
    const numbers = [2 ** 70, -1e21, 1e-7, -1.25e-8, 1e-6, 0.1, -0];
    const texts = [
      "1180591620717411303424",
      "-1000000000000000000000",
      "0.0000001",
      "-0.0000000125",
      "0.000001",
      "0.1",
      "0",
    ];
    assert.deepEqual(numbers.map(encode).map(lastWord), texts);
  });
}

test("a number of any size reads back as itself", () => {
  for (let exponent = -1074; exponent <= 1023; exponent += 1) {
    for (const number of [2 ** exponent, -1.7 * 2 ** exponent]) {
      const text = lastWord(encodeCommand("ECHO", number));
      assert.match(text, /^-?\d+(\.\d+)?$/);
      assert.equal(Number(text), number);
    }
  }
});
