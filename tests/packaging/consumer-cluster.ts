// What an application may write with the cluster's entries, as the strictest compiler sees it.
import { ClusterError, ReadRouter, Router, ShardSubscriptions, SlotMap, createCluster, decide, keySlot, keysOf, merge, parseRedirect, plan } from "quorate/cluster";
import type {
  Address, Asked, Balance, Change, ClusterNode, CommandInfo, Coverage, Creation, Decision, Done, Health, KeyAccess, KeyPosition, KeySpec, MapChanged,
  Merged, Moved, NodeRole, OpenSlot, Owner, Part, PartFailure, Plan, ReadPolicy, Redirect, RefreshMap, RequestPolicy, ResponsePolicy,
  RouterConfig, RouterOutput, Scope, SendCommand, Shard, SlotMove, SlotRange, SlotServing, Slots, SubscriptionOutput,
} from "quorate/cluster";
import * as slim from "quorate/cluster/slim";
import { Message, Node, NodeError, NodeFlags } from "quorate/cluster/node";
import type * as node from "quorate/cluster/node";
import * as nodeSlim from "quorate/cluster/node/slim";
import { Decoder, encodeCommand } from "quorate/resp";
import { type ClusterSettings, type MemberView, type PeerView, World } from "quorate/sim";

const asked: Address = { host: "10.0.0.1", port: 6379 };
const map: SlotMap = SlotMap.fromSlots(new Decoder().poll() ?? [], asked);
const same: slim.SlotMap = map;
const found: ClusterNode | undefined = map.nodeForKey("foo");
const zone: string | null | undefined = found?.zone;
const moved: Moved = map.applyMoved(keySlot("foo"), asked);

const policy: ReadPolicy = { kind: "zone", zone: "eu" };
const config: RouterConfig = { seeds: new Set([asked]), reads: policy, seed: 2n ** 63n, maxRetries: undefined };
const router = new Router(config);
const request: number = router.submit(["SET", new Uint8Array(1), "x", "EX", 5], 0);
router.deadline(request, 1_000);
router.cancel(request);

/** Every output, taken apart: nothing is left at the end. */
export function perform(output: RouterOutput): string | Uint8Array {
  switch (output.kind) {
    case "send":
      return output.readonly || output.blocking ? `${output.id + output.replies} ${output.node.host}` : output.bytes;
    case "refresh":
      return output.nodes.map(({ port }) => port + 1).join();
    case "changed":
      return output.changes.map(told).join();
    case "done":
      if (output.error !== undefined) return output.error.failed?.[0]?.error?.code ?? output.error.code;
      return `${output.request === request} ${JSON.stringify(output.reply)}`;
    case "reconnect":
      return output.node.host;
    case "close":
      return `${output.id + 1}`;
  }
  const nothing: never = output;
  return nothing;
}

function told(change: Change): string {
  switch (change.kind) {
    case "slots":
      return `${change.slots.start} ${change.why} ${change.to ?? ""}`;
    case "address":
      return `${change.node} ${change.to?.port}`;
    case "role":
    case "health":
    case "joined":
    case "left":
      return change.node;
  }
  const nothing: never = change;
  return nothing;
}

const whole: Plan = plan(["MGET", "a", "b"], map, new ReadRouter("random", 1));
const argv = ["MGET", "a", "b"];
for (const part of whole.parts) encodeCommand(part.arguments.map((at) => argv[at] ?? ""));
const reply = merge(whole, [["a"], undefined]);
const redirect: Redirect | undefined = parseRedirect("MOVED 1 a:2");
if (redirect?.kind === "moved") console.log(redirect.address.port + redirect.slot);
const decision: Decision = decide(1, { owner: { kind: "other", address: asked } }, { keys: 1 });
const creation: Creation = createCluster([asked], 1);
const accesses: KeyAccess[] = keysOf(["GET", "a"]).flatMap(({ access }) => access);

const outputs: RouterOutput[] = router.drain();
console.log(outputs.length);

const subscriptions = new ShardSubscriptions();
export function listen(output: SubscriptionOutput): string {
  switch (output.kind) {
    case "subscribe":
    case "unsubscribe":
      return `${output.node.port} ${output.channels.length}`;
    case "message":
      return typeof output.payload === "string" ? output.payload : `${output.payload.length}`;
    case "interrupted":
    case "resubscribed":
      return String(output.channel);
    case "refresh":
      subscriptions.topology(map);
      return "";
  }
  const nothing: never = output;
  return nothing;
}

const member = new Node({ id: "a".repeat(40), port: 7000, seed: 1, profile: "valkey" }, 0);
export function work(output: node.Output): string | Uint8Array {
  switch (output.kind) {
    case "connect":
    case "become_replica_of":
      return `${output.ip}:${output.port}`;
    case "close":
      return `${output.link}`;
    case "send":
      return Message.decode(output.bytes).header.flags & NodeFlags.master ? output.bytes : "";
    case "persist":
      if (output.fsync) member.persisted(output.ticket);
      return output.text;
    case "state_changed":
      return output.state;
    case "slots_lost":
      return `${output.slots[0]?.start}`;
    case "pause_writes":
      return `${output.until + 1}`;
    case "published":
      return output.message;
    case "module_message":
      return output.payload;
    case "trace":
      return output.trace.event === "vote_refused" && typeof output.trace.reason !== "string" ? output.trace.reason.kind : output.trace.event;
    case "become_primary":
    case "delete_all_keys":
    case "resume_writes":
      return output.kind;
  }
  const nothing: never = output;
  return nothing;
}
const status: node.Status = member.status();
const copies: [Router, Node, SlotMap] = [Router.fromState(router.state()), Node.restore({ id: "a".repeat(40), port: 1, seed: 1 }, "", 0), router.map()];
for (const copy of copies) copy[Symbol.dispose]();
slim.initSync(new Uint8Array(0));
const loaded: Promise<void> = nodeSlim.init("node.wasm");

const settings: ClusterSettings = { masters: 3, nodeTimeout: "1s", profile: "valkey" };
const world = new World("cluster", settings);
const members: MemberView[] = world.view().machines.flatMap((machine) => (machine.kind === "member" ? [machine] : []));
const peer: PeerView | undefined = members[0]?.peers[0];

// @ts-expect-error: only a send has bytes
router.drain()[0]?.bytes;
// @ts-expect-error: there is no such policy
new ReadRouter("nearest");
// @ts-expect-error: an address has a port
map.applyMoved(1, { host: "a" });
// @ts-expect-error: a router wants to know where to ask
new Router({ seed: 1 });

export const errors: (typeof ClusterError | typeof NodeError)[] = [ClusterError, NodeError];
export type Rest = [
  Asked, Balance, CommandInfo, Coverage, Done, Health, KeyPosition, KeySpec, MapChanged, Merged, NodeRole, OpenSlot, Owner, Part,
  PartFailure, RefreshMap, RequestPolicy, ResponsePolicy, Scope, SendCommand, Shard, SlotMove, SlotRange, SlotServing, Slots,
];
export { accesses, creation, decision, loaded, moved, peer, reply, same, status, zone };
