// The corpus' cases about clients of a cluster: `api` has what `quorate/resp` and `quorate/cluster` have.
import { lineBytes, quote, render, textOf, unescape } from "./corpus.mjs";

const ASKED = { host: "asked", port: 7000 };

const shown = ({ host, port }) => (host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`);
const addressOf = (text) => ({ host: text.slice(0, text.lastIndexOf(":")), port: Number(text.slice(text.lastIndexOf(":") + 1)) });
const place = (node) => (node?.address ? shown(node.address) : "?");

/** What was asked, or the code of the error that it was refused with. */
function coded(api, ask) {
  try {
    return ask();
  } catch (error) {
    if (!(error instanceof api.ClusterError)) throw error;
    return [`error ${error.code}`];
  }
}

/** Arguments as bytes, and as text where they are text. */
function ways(input) {
  const argv = input.map(lineBytes);
  return [argv, argv.map((bytes) => textOf(bytes) ?? bytes)];
}

function value(api, bytes) {
  const decoder = new api.Decoder();
  decoder.feed(bytes);
  const reply = decoder.poll();
  decoder.free();
  return reply;
}

function ranges(map) {
  const shards = map.shards();
  return map.ranges().map(({ slots, shard }) => {
    const { primary, replicas } = shards[shard];
    return `${slots.start}-${slots.end} ${[...(primary === null ? [] : [primary]), ...replicas].map((node) => place(map.node(node))).join(" ")}`;
  });
}

export const commands = {
  *keys(api, { input }) {
    for (const argv of ways(input)) {
      yield coded(api, () => [
        api
          .keysOf(argv)
          .map(({ index }) => index)
          .join(" ") || "none",
      ]);
    }
  },
  *redirect(api, { input }) {
    const told = (redirect) => {
      if (!redirect?.address) return redirect?.kind ?? "none";
      const { kind, slot, address } = redirect;
      return [kind, ...(slot === undefined ? [] : [slot]), address.host, address.port].join(" ");
    };
    for (const errors of ways(input)) yield errors.map((error) => told(api.parseRedirect(error, "", { all: true })));
    yield input.map((error) => told(api.parseRedirect(new api.ReplyError(error), "", { all: true })));
  },
  *map(api, { options: [answer], input }) {
    if (answer === "nodes") {
      for (const text of [input.join("\n"), new TextEncoder().encode(input.join("\n"))]) yield coded(api, () => ranges(api.SlotMap.fromNodes(text, ASKED)));
      return;
    }
    const bytes = Uint8Array.from(input.flatMap((line) => [...lineBytes(line)]));
    const from = answer === "slots" ? api.SlotMap.fromSlots : api.SlotMap.fromShards;
    for (const reply of [bytes, value(api, bytes)]) yield coded(api, () => ranges(from(reply, ASKED)));
  },
  *moved(api, { options: [slot, address], input }) {
    const map = api.SlotMap.fromNodes(input.join("\n"), ASKED);
    yield [map.applyMoved(Number(slot), addressOf(address)), ...ranges(map)];
  },
  *plan(api, { options: [policy], input }) {
    const end = input.indexOf(">");
    const map = api.SlotMap.fromNodes(input.slice(0, end).join("\n"), ASKED);
    for (const argv of ways(input.slice(end + 1))) {
      const parts = () => api.plan(argv, map, new api.ReadRouter(policy, 3)).parts;
      yield coded(api, () => parts().map((part) => `${place(map.node(part.node))} ${part.slot ?? "-"}: ${part.arguments.join(" ")}`));
    }
  },
  *router(api, { options, input }) {
    const named = Object.fromEntries(options.map((option) => option.split("=")));
    const settings = {
      ...(named.reads && { reads: named.reads }),
      ...(named.max_redirects && { maxRedirects: Number(named.max_redirects) }),
      ...(named.answer_timeout_ms && { answerTimeoutMs: Number(named.answer_timeout_ms) }),
    };
    if (Object.keys(settings).length !== options.length) throw new Error(`an unknown setting: ${options}`);
    // One output at a time, all at once, and from a state that was taken out after each call.
    for (const way of ["poll", "drain", "state"]) yield played(api, new api.Router({ seeds: [{ host: "seed", port: 1 }], seed: 3, ...settings }), input, way);
  },
};


function played(api, router, lines, way) {
  const found = [];
  for (const line of lines) {
    found.push(...coded(api, () => call(api, router, line)));
    if (way === "state") {
      const again = api.Router.fromState(router.state());
      if (again.stateHash() !== router.stateHash()) throw new Error("a state that was taken out is another");
      router.free();
      router = again;
    }
    const outputs = [];
    if (way === "poll") for (let output = router.poll(); output !== undefined; output = router.poll()) outputs.push(output);
    else outputs.push(...router.drain());
    found.push(...outputs.map((output) => told(api, output)));
  }
  found.push(`next ${router.nextTickMs ?? "none"}`);
  router.free();
  return found;
}

/** Plays `TIME CALL ARGUMENTS`. */
function call(api, router, line) {
  const [time, name, ...words] = line.split(" ");
  const now = Number(time);
  switch (name) {
    case "submit":
      router.submit(words, now);
      break;
    case "submit_to_slot":
      router.submitToSlot(words.slice(1), Number(words[0]), now);
      break;
    case "submit_transaction":
      router.submitTransaction(words.join(" ").split(" / ").map((command) => command.split(" ")), now);
      break;
    case "reply":
      router.reply(Number(words[0]), value(api, unescape(words.slice(1).join(" "))), now);
      break;
    case "lost":
      router.lost(Number(words[0]), words[1] === "sent", now);
      break;
    case "cancel":
      router.cancel(Number(words[0]));
      break;
    case "deadline":
      router.deadline(Number(words[0]), Number(words[1]));
      break;
    case "topology":
      router.topology(api.SlotMap.fromNodes(words.join(" ").replaceAll(";", "\n"), ASKED), now);
      break;
    case "topology_failed":
      router.topologyFailed(now);
      break;
    case "tick":
      router.tick(now);
      break;
    default:
      throw new Error(`an unknown call: ${line}`);
  }
  return [];
}

function told(api, output) {
  switch (output.kind) {
    case "send":
      return `send ${output.id} ${shown(output.node)} ${output.readonly ? "readonly " : ""}${output.blocking ? "blocking " : ""}${output.replies} ${quote(output.bytes)}`;
    case "refresh":
      return `refresh ${output.nodes.map(shown).join(" ")}`;
    case "changed":
      return `changed ${output.changes.length}`;
    case "reconnect":
      return `reconnect ${shown(output.node)}`;
    case "close":
      return `close ${output.id}`;
    default:
      return output.error ? `failed ${output.request} ${output.error.code}` : `done ${output.request} ${render(api, output.reply)}`;
  }
}
