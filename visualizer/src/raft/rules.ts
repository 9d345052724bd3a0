/** Finds the rules of the Raft paper's Figure 2 that applied last, by comparing a node's state before and after a step. */
import type { Event, View } from "quorate/sim/slim";
import type { RaftNode } from "../quorum.js";
import type { Run } from "../run.js";

export type Rule =
  | "apply"
  | "higherTerm"
  | "campaign"
  | "elected"
  | "concede"
  | "grant"
  | "refuse"
  | "staleTerm"
  | "mismatch"
  | "conflict"
  | "append"
  | "followCommit"
  | "heartbeat"
  | "command"
  | "success"
  | "failure"
  | "commit";

/** The rules that one node applied in one step, each with its values. */
export interface Applied {
  readonly node: number;
  readonly at: number;
  readonly rules: ReadonlyMap<Rule, string>;
}

/** How many steps are searched. Each costs two seeks. */
const STEPS = 30;

export function lastApplied(run: Run): Applied | undefined {
  const { events } = run;
  let { actions } = run.view;
  for (let end = run.known(), left = STEPS; end > 0 && left > 0; left--) {
    const { number, at } = events[end - 1]!;
    // An action and its effects have the number of the engine's next event.
    let start = end - 1;
    while (
      !/^(acted|delivered|durable)$/.test(events[start]!.what) &&
      events[start - 1]?.number === number &&
      events[start - 1]!.at === at
    )
      start--;
    const step = events.slice(start, end);
    const isAction = step[0]!.what === "acted";
    if (!isAction && number >= run.view.events) return undefined;
    const after = { at, events: isAction ? number : number + 1, actions };
    if (isAction) actions--;
    const [old, now] = run.viewsAt({ at, events: number, actions }, after) as [View, View];
    for (const [index, machine] of (now.machines as RaftNode[]).entries()) {
      const before = old.machines[index] as RaftNode;
      const rules = before.up && machine.up ? rulesOf(before, machine, step) : undefined;
      if (rules?.size) return { node: machine.node, at, rules };
    }
    end = start;
  }
  return undefined;
}

function rulesOf(before: RaftNode, after: RaftNode, step: readonly Event[]): Map<Rule, string> {
  const rules = new Map<Rule, string>();
  const id = String(after.node);
  const message = step.find((event) => event.what === "delivered" && event.to === id && !before.paused) as
    (Event & { what: "delivered" }) | undefined;
  const { term = 0, index = 0, logTerm = 0 } = message?.raft ?? {};
  const kind = message?.kind;
  const told = (channel: string) =>
    step.some((event) => event.what === "told" && event.node === after.node && event.channel === channel);
  const change = (name: string, old: number, now: number) => `${name} ${old} → ${now}`;
  const termAt = (node: RaftNode, at: number) => node.log[at - node.first]?.term;
  const votedFor = `votedFor ${after.vote ? `S${after.vote}` : "–"}`;
  const [wasLeader, isLeader] = [before.role === "leader", after.role === "leader"];

  if (after.term > before.term && after.term === term && after.role === "follower")
    rules.set("higherTerm", change("currentTerm", before.term, after.term));
  if (after.term > before.term && after.vote === after.node)
    rules.set("campaign", `${change("currentTerm", before.term, after.term)}, ${votedFor}`);
  if (before.role === "candidate" && after.role === "follower" && after.term === before.term && after.lead)
    rules.set("concede", `leaderId S${after.lead}, term ${after.term}`);
  if (isLeader && !wasLeader) rules.set("elected", `currentTerm ${after.term}`);
  if ((kind === "Vote" || kind === "App" || kind === "Heartbeat") && term < before.term)
    rules.set("staleTerm", `term ${term} < currentTerm ${before.term}`);
  if (kind === "Vote" && (told("votes") || told("refuses")))
    rules.set(
      told("votes") ? "grant" : "refuse",
      `candidateId S${message!.from}, lastLogIndex ${index}, lastLogTerm ${logTerm}; ${votedFor}`,
    );
  if (kind === "App" && told("rejects"))
    rules.set(
      "mismatch",
      `prevLogIndex ${index}, prevLogTerm ${logTerm}; log[${index}].term ${termAt(before, index) ?? "–"}`,
    );
  const added = after.log.find((entry) => entry.index >= before.first && entry.term !== termAt(before, entry.index));
  if (added && kind === "App") {
    if (added.index <= before.last)
      rules.set("conflict", change(`log[${added.index}].term`, termAt(before, added.index)!, added.term));
    rules.set("append", `log[${added.index}${after.last > added.index ? `…${after.last}` : ""}]`);
  }
  if (added && wasLeader && isLeader) rules.set("command", `log[${added.index}] = ${added.command || "-"}`);
  if (step.some((event) => event.what === "sent" && event.from === id && event.kind === "Heartbeat"))
    rules.set("heartbeat", `currentTerm ${after.term}`);
  const [was, is] = [before, after].map(({ progress }) => progress.find(({ peer }) => String(peer) === message?.from));
  if (kind === "AppResp" && was && is) {
    if (is.matched > was.matched)
      rules.set(
        "success",
        `${change(`matchIndex[S${is.peer}]`, was.matched, is.matched)}, nextIndex[S${is.peer}] ${is.next}`,
      );
    // A repeated acknowledgement can lower `next` too, but it ends the probing.
    else if (is.state !== "replicate" && is.next < was.next)
      rules.set("failure", change(`nextIndex[S${is.peer}]`, was.next, is.next));
  }
  if (after.commit > before.commit) {
    const moved = change("commitIndex", before.commit, after.commit);
    if (isLeader)
      rules.set(
        "commit",
        `${moved}; matchIndex ${after.progress.map(({ peer, matched }) => `S${peer}:${matched}`).join(" ")}; currentTerm ${after.term}`,
      );
    else if (kind === "App" || kind === "Heartbeat") rules.set("followCommit", moved);
  }
  if (after.applied > before.applied && step.some(({ what }) => what === "applied"))
    rules.set("apply", change("lastApplied", before.applied, after.applied));
  return rules;
}
