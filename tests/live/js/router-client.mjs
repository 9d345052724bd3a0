// A client of a Redis Cluster: sockets and a clock around `Router`, which decides everything else.
import { connect } from "node:net";
import { Router, SlotMap } from "quorate/cluster";
import { Decoder, encodeCommand, Push } from "quorate/resp";

/**
 * How long a node may take to be connected to, or to give its map, in milliseconds. How long it may take to answer a command, the router knows.
 */
const PATIENCE = 2_000;

const now = () => Math.floor(performance.now());

/** A cluster to call, by as many callers at once as there are. */
export class Client {
  #router;
  /** The connections that commands share. */
  #links = new Map();
  /** Over which connection each send went that is not answered. */
  #sends = new Map();
  #waiting = new Map();
  #timer;
  /** For what nodes are asked beside the router. */
  #timers = new Set();
  /** Who gave the last reply: `WAIT` is about the connection that wrote. */
  #last;
  #isClosed = false;

  /** @param config Settings of a `Router`: `{ seeds: [{ host, port }] }`. */
  constructor(config) {
    this.#router = new Router(config);
  }

  /** Sends a command wherever it belongs. */
  call(...argv) {
    return this.#finish(this.#router.submit(argv, now()));
  }

  /** Carries out commands as one, without `MULTI` and `EXEC`. */
  transaction(commands) {
    return this.#finish(this.#router.submitTransaction(commands, now()));
  }

  /** How many replicas have what was written last, after at most so many milliseconds. */
  wait(replicas, milliseconds) {
    return this.#within(milliseconds + PATIENCE, ask(this.#last, "WAIT", replicas, milliseconds));
  }

  map() {
    return this.#router.map();
  }

  close() {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    for (const timer of this.#timers) clearTimeout(timer);
    for (const link of [...this.#links.values(), ...this.#sends.values()]) link.close();
    this.#router.free();
  }

  #finish(request) {
    const reply = new Promise((resolve, reject) => this.#waiting.set(request, { resolve, reject }));
    this.#work();
    return reply;
  }

  /** Does what the router says, and looks at the clock when it wants to. */
  #work() {
    for (const output of this.#router.drain()) {
      if (output.kind === "send") {
        this.#send(output);
      } else if (output.kind === "reconnect") {
        for (const readonly of [false, true]) {
          const name = nameOf(output.node, readonly);
          this.#links.get(name)?.retire();
          this.#links.delete(name);
        }
      } else if (output.kind === "close") {
        this.#sends.get(output.id)?.destroy();
      } else if (output.kind === "refresh") {
        this.#refresh(output.nodes);
      } else if (output.kind === "done") {
        const { resolve, reject } = this.#waiting.get(output.request);
        this.#waiting.delete(output.request);
        if (output.error) reject(output.error);
        else resolve(output.reply);
      }
    }
    clearTimeout(this.#timer);
    const next = this.#router.nextTickMs;
    if (next !== undefined) {
      this.#timer = setTimeout(() => this.#tell((router) => router.tick(now())), next - now());
    }
  }

  #tell(what) {
    // A refresh can end after the caller has had its last reply and closed the client.
    if (this.#isClosed) return;
    what(this.#router);
    this.#work();
  }

  #send({ id, node, bytes, replies, readonly, blocking }) {
    // Who waits for others does so where nobody waits behind it.
    const link = blocking ? opened(node, readonly) : this.#link(node, readonly);
    let left = replies;
    const take = (reply) => {
      left -= 1;
      if (left === 0) this.#sends.delete(id);
      if (!blocking) this.#last = link;
      this.#tell((router) => router.reply(id, reply, now()));
    };
    const lost = (sent) => {
      this.#sends.delete(id);
      this.#tell((router) => router.lost(id, sent, now()));
    };
    this.#sends.set(id, link);
    link.send(bytes, replies, take, lost);
    if (blocking) link.retire();
  }

  async #refresh(nodes) {
    for (const node of nodes) {
      if (this.#isClosed) return;
      try {
        const slots = await this.#within(PATIENCE, ask(this.#link(node, false), "CLUSTER", "SLOTS"));
        const map = SlotMap.fromSlots(slots, node);
        return this.#tell((router) => router.topology(map, now()));
      } catch {
        // It is gone, or hangs, or is no member any more: the next may know.
      }
    }
    this.#tell((router) => router.topologyFailed(now()));
  }

  /** An answer, or an error if there is none for so many milliseconds. */
  async #within(milliseconds, answer) {
    let timer;
    const late = new Promise((_, reject) => {
      timer = setTimeout(() => reject(new Error("no answer in time")), milliseconds);
      this.#timers.add(timer);
    });
    try {
      return await Promise.race([answer, late]);
    } finally {
      clearTimeout(timer);
      this.#timers.delete(timer);
    }
  }

  /** The connection to a node that commands share. */
  #link(node, readonly) {
    const name = nameOf(node, readonly);
    let link = this.#links.get(name);
    if (link === undefined) {
      link = opened(node, readonly, () => {
        if (this.#links.get(name) === link) this.#links.delete(name);
      });
      this.#links.set(name, link);
    }
    return link;
  }
}

const nameOf = (node, readonly) => `${node.host} ${node.port} ${readonly}`;

/** A new connection. It has said `READONLY` if it is to read from a replica; whoever needs it says AUTH and SELECT here, too. */
function opened(node, readonly, closed) {
  const link = new Link(node, closed);
  if (readonly) ask(link, "READONLY").catch(() => {});
  return link;
}

/** A command to one node. */
function ask(link, ...argv) {
  return new Promise((resolve, reject) => {
    link.send(encodeCommand(...argv), 1, resolve, () => reject(new Error("the connection was lost")));
  });
}

/** A socket, a decoder, and who waits for replies, in order. */
class Link {
  #socket;
  #decoder = new Decoder();
  #queue = [];
  #connected = false;
  #isLast = false;
  #closed;

  /** `closed` is called once it is of no use any more. */
  constructor({ host, port }, closed = () => {}) {
    this.#closed = closed;
    this.#socket = connect({ host, port, noDelay: true });
    const timer = setTimeout(() => this.#socket.destroy(), PATIENCE);
    this.#socket.on("connect", () => {
      this.#connected = true;
      clearTimeout(timer);
    });
    this.#socket.on("data", (chunk) => this.#take(chunk));
    this.#socket.on("error", () => {});
    this.#socket.on("close", () => {
      clearTimeout(timer);
      this.#closed();
      this.#decoder.free();
      for (const { lost } of this.#queue.splice(0)) lost(this.#connected);
    });
  }

  /** Writes commands and hands over so many replies as they come; or says whether any of it may have been read. */
  send(bytes, replies, take, lost) {
    this.#queue.push({ left: replies, take, lost });
    this.#socket.write(bytes);
  }

  /** Nothing more is sent over it: it ends when all is answered. */
  retire() {
    this.#isLast = true;
    if (this.#queue.length === 0) this.destroy();
  }

  /** Ends it; whatever is under way on it is lost. */
  destroy() {
    this.#closed();
    this.#socket.destroy();
  }

  /** Ends it, and nobody is told. */
  close() {
    this.#queue.length = 0;
    this.destroy();
  }

  #take(chunk) {
    this.#decoder.feed(chunk);
    for (const reply of this.#decoder.pollAll()) {
      if (reply instanceof Push) continue;
      const first = this.#queue[0];
      first.left -= 1;
      if (first.left === 0) this.#queue.shift();
      first.take(reply);
    }
    if (this.#isLast && this.#queue.length === 0) this.destroy();
  }
}
