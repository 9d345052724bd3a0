/** Draws a Raft group's logs as an even grid: a row for each server, and a column for each index. */
import { type TemplateResult, html, nothing } from "lit";
import type { Scene } from "../kinds/kind.js";
import { leaderOf, nodesOf, roleOf, say } from "../kinds/raft.js";
import { type RaftNode, type Tally, shortfall, tally } from "../quorum.js";

type Words = ReturnType<typeof say>;

/** The most columns, which show the latest entries. */
const COLUMNS = 24;
/** The most columns of a lesson whose cells have room for their commands. */
const ROOMY = 8;

export function drawLogs(scene: Scene): TemplateResult {
  const { view, language, chosen, choose, hidesAnswer, details } = scene;
  const t = say(language);
  const nodes = nodesOf(view).map((node) => beforeCrash(node, scene));
  const last = Math.max(4, ...nodes.map((node) => node.last));
  const indexes = Array.from({ length: Math.min(last, COLUMNS) }, (_, back) => last - back).reverse();
  const isDense = details !== undefined && indexes.length > ROOMY;
  return html`<div class="scroll latest" tabindex=${details ? nothing : 0} role="group" aria-label=${t.log}>
      <table class="logs grid ${isDense ? "dense" : ""}" style="--columns:${indexes.length}">
        <thead><tr><th scope="col">${t.index}</th>${indexes.map((index) => html`<th scope="col">${index}</th>`)}</tr></thead>
        <tbody>
          ${nodes.map(
            (node) => html`<tr class="${node.role} ${chosen === String(node.node) ? "chosen" : ""}">
            <th scope="row">${details ? describe(node, scene, t) : html`<button class="plain" @click=${() => choose(String(node.node))}>S${node.node}</button>`}</th>
            ${drawSnapshot(node, indexes[0]!, t)} ${indexes.map((index) => (index < node.first ? nothing : node.log[index - node.first] ? drawEntry(node, index, isDense, t) : drawGap(node, index, index === last && !details, scene, t)))}
          </tr>`,
          )}
        </tbody>
      </table>
    </div>
    <div class="why">${view.flights.map(({ kind, from, to }) => (kind === "Snap" ? html`<p>InstallSnapshot: S${from} → S${to}</p>` : nothing))}${hidesAnswer ? nothing : reasons(scene, t).map((reason) => html`<p>${reason}</p>`)}</div>
    <p class="hint">${t.logHint}</p>`;
}

function describe(node: RaftNode, { view, details = [] }: Scene, t: Words): TemplateResult {
  const progress = details.includes("match") && leaderOf(view)?.progress.find(({ peer }) => peer === node.node);
  return html`<b>S${node.node}</b> <span class=${!node.up || node.fenced ? "fault" : ""}>${node.fenced ? t.fenced : t[roleOf(node, view)]}</span>
    <small>${progress ? `matchIndex ${progress.matched}, nextIndex ${progress.next}` : t.inTerm(node.term)}</small>
    ${details.includes("votes") && node.up && node.vote ? html`<small><b>${t.votedFor(node.vote)}</b></small>` : nothing}`;
}

/** Every group starts from a snapshot at index 1. */
function drawSnapshot({ first, snapshot }: RaftNode, firstShown: number, t: Words): TemplateResult | typeof nothing {
  return first > firstShown
    ? html`<td class="snapshot" colspan=${first - firstShown}>${first === 2 ? t.start : t.snapshotTo(Math.max(snapshot, first - 1))}</td>`
    : nothing;
}

/** A short log may be scrolled out of sight, so with `namesEnd` the cell says where it ends. */
function drawGap(
  { node, up, last }: RaftNode,
  index: number,
  namesEnd: boolean,
  { view }: Scene,
  t: Words,
): TemplateResult {
  const flight = view.flights.find(
    ({ to, raft }) => up && to === String(node) && raft?.entries.some((entry) => entry.index === index),
  );
  return html`<td class="gap">${namesEnd && last + 3 < index ? t.endsAt(last) : flight && (flight.held ? t.held : t.coming)}</td>`;
}

/** A crash clears the commit index. In a lesson, entries would then seem to lose their commit. */
function beforeCrash(node: RaftNode, { run, details }: Scene): RaftNode {
  const last =
    details &&
    !node.up &&
    run.events.slice(0, run.known()).findLast((event) => event.what === "committed" && event.node === node.node);
  return last && last.what === "committed" ? { ...node, commit: last.index } : node;
}

function drawEntry(node: RaftNode, index: number, isDense: boolean, t: Words): TemplateResult {
  const entry = node.log[index - node.first]!;
  const [isCommitted, isUnsaved] = [index <= node.commit, index > node.durable];
  const command =
    entry.kind === "conf-change"
      ? entry.command.replace(/\d+/g, "S$&").replaceAll("-", "−").replaceAll("~", `${t.learner} `)
      : entry.command;
  return html`<td class="entry tone-${entry.term % 7} ${isCommitted ? "committed" : ""} ${isUnsaved ? "unsaved" : ""}" title="${t.inTerm(entry.term)}: ${entry.text} ${isUnsaved ? t.unsaved : ""}">
    ${isDense || command === "" ? html`<span>${isDense ? entry.term : t.empty}</span>` : html`<b>${command}</b>`}<span>${isDense ? "" : t.inTerm(entry.term)}${isCommitted ? " ✓" : ""}</span>
  </td>`;
}

function copies(leader: RaftNode, index: number): Tally[] {
  return tally(leader, (voter) => leader.progress.some(({ peer, matched }) => peer === voter && matched >= index));
}

/** Returns the engine's reason why each leader has not committed its next entry. */
function reasons({ run, view, details }: Scene, t: Words): string[] {
  const leaders = nodesOf(view).filter(({ up, role }) => up && role === "leader");
  return leaders.flatMap((leader) => {
    const waiting = leader.commit + 1;
    const entry = leader.log[waiting - leader.first];
    const reason = entry ? run.ask(`why ${leader.node} ${waiting}`) : "";
    const who = leaders.length > 1 ? `S${leader.node}: ` : "";
    const missing = !details && reason === "too-few" && shortfall(copies(leader, waiting));
    if (missing)
      return [`${who}${t.tooFew(waiting, missing)}${waiting > leader.durable ? ` ${t.notOnDisk(leader.node)}` : ""}`];
    // Of several such entries, the last says most: those before it are on the same machines.
    const old =
      reason === "old-term" &&
      leader.log.findLast(({ index, term }) => term < leader.term && !shortfall(copies(leader, index)));
    return old ? [who + t.oldTerm(old.index, old.term, leader.term)] : [];
  });
}
