// The least that a client can do for one caller: write ready-made bytes, read a reply of known size without parsing it, and return the same type.

import { once } from "node:events";
import { connect as connectTcp } from "node:net";
import { connect as connectTls } from "node:tls";

const OK = "+OK\r\n";

/** Returns a `get` and a `set` that work only for `key`, and for an ASCII value of `size` bytes. */
export async function bareSocket({ port, ca, isBytes }, key, size) {
  const header = `$${size}\r\n`;
  const getCommand = Buffer.from(`*2\r\n$3\r\nGET\r\n$${key.length}\r\n${key}\r\n`);
  const setStart = `*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n${header}`;
  const setCommand = Buffer.from(`${setStart}${"v".repeat(size)}\r\n`);
  const reused = Buffer.allocUnsafeSlow(header.length + size + 2);
  let [memory, received, expected, finish] = [reused, 0, 0, undefined];
  /** Whether the next reply is kept by the caller, and so needs its own memory. */
  let isKept = false;

  const onread = {
    buffer: () => (received === 0 ? memory : memory.subarray(received)),
    callback(length) {
      received += length;
      if (received < expected) return true;
      const reply = memory;
      received = 0;
      if (isKept) memory = Buffer.allocUnsafeSlow(reused.length);
      if (expected === OK.length) finish("OK");
      else finish(isKept ? reply.subarray(header.length, header.length + size) : reply.latin1Slice(header.length, header.length + size));
      return true;
    },
  };
  const socket = (ca ? connectTls : connectTcp)({ host: "127.0.0.1", port, ca, onread }).setNoDelay(true);
  await once(socket, ca ? "secureConnect" : "connect");

  function ask(command, replySize) {
    expected = replySize;
    isKept = isBytes && command === getCommand;
    return new Promise((resolve) => {
      finish = resolve;
      socket.write(command);
    });
  }

  return {
    get: () => ask(getCommand, reused.length),
    set(_, value) {
      // A socket takes only bytes, so text has to be copied once.
      if (!isBytes) setCommand.latin1Write(value, setStart.length);
      return ask(setCommand, OK.length);
    },
    plain: (result) => result,
    close: () => socket.destroy(),
  };
}
