/** The rules of the Raft paper's Figure 2, with those that just applied. */
import { type TemplateResult, html } from "lit";
import type { Scene } from "../kinds/kind.js";
import { texts, time } from "../texts.js";
import { type Rule, lastApplied } from "./rules.js";

const say = texts(
  {
    higherTerm: "On seeing a higher term, adopt it as currentTerm and become a follower.",
    staleTerm: "Never act on a request whose term is below currentTerm.",
    apply: "While lastApplied is behind commitIndex, apply the next entry.",
    campaign: "After an election timeout, raise currentTerm, vote for yourself and send RequestVote.",
    elected: "With the votes of a majority, become the leader.",
    concede: "On AppendEntries from the leader of your term, become a follower.",
    grant: "Grant the vote if votedFor allows it and the candidate's log is not behind yours.",
    refuse: "Otherwise refuse the vote.",
    mismatch: "Reject it unless your entry at prevLogIndex has the term prevLogTerm.",
    conflict: "Where a new entry's term differs from yours, cut your log there.",
    append: "Add the entries that you lack.",
    followCommit: "Raise commitIndex towards leaderCommit, but not past the entries known to match.",
    heartbeat: "Send heartbeats, so that no follower times out.",
    command: "Add a client's command to your log, and send it with AppendEntries.",
    success: "When a follower accepts, advance its matchIndex and nextIndex.",
    failure: "When a follower rejects, lower its nextIndex and retry.",
    commit: "Move commitIndex to the latest entry of currentTerm that a majority's matchIndex has reached.",
    groups: ["All servers", "Candidates", "On RequestVote", "On AppendEntries", "Leaders"],
    applied: (node: number, at: string) => `S${node} applied at ${at}`,
    none: "No rule has applied recently.",
    differs: "Where this Raft follows etcd, and differs from the paper",
    differences: [
      "A group starts in term 1, from a snapshot at index 1 that lists its members.",
      "A heartbeat carries leaderCommit, but no prevLogIndex.",
      "A candidate that can no longer win becomes a follower at once.",
      "commitIndex is saved along with the log. After a restart it may be lower, but does not start at 0.",
      "A server uses a new configuration once it has applied its entry. In the paper, it does so as soon as it has the entry.",
    ],
  },
  {
    higherTerm: "看到更高的任期，就把它作为 currentTerm，并成为跟随者。",
    staleTerm: "不处理任期低于 currentTerm 的请求。",
    apply: "lastApplied 落后于 commitIndex 时，应用下一个条目。",
    campaign: "选举超时后，增加 currentTerm，投自己一票，并发送 RequestVote。",
    elected: "得到多数派的选票后，成为领导者。",
    concede: "收到本任期领导者的 AppendEntries，就成为跟随者。",
    grant: "如果 votedFor 允许，且候选者的日志不比自己的旧，就投票给它。",
    refuse: "否则拒绝投票。",
    mismatch: "prevLogIndex 处条目的任期不是 prevLogTerm，就拒绝。",
    conflict: "新条目与已有条目的任期不同，就从那里截断日志。",
    append: "追加自己缺少的条目。",
    followCommit: "让 commitIndex 跟上 leaderCommit，但不超过已确认一致的条目。",
    heartbeat: "发送心跳，防止跟随者超时。",
    command: "把客户端的命令加入日志，并用 AppendEntries 发送。",
    success: "跟随者接受后，推进它的 matchIndex 和 nextIndex。",
    failure: "跟随者拒绝后，减小它的 nextIndex 并重试。",
    commit: "多数派的 matchIndex 达到 currentTerm 的某个条目时，把 commitIndex 推进到那里。",
    groups: ["所有服务器", "候选者", "收到 RequestVote", "收到 AppendEntries", "领导者"],
    applied: (node, at) => `S${node} 在 ${at} 应用了`,
    none: "最近没有应用任何规则。",
    differs: "这个 Raft 依照 etcd 而与论文不同之处",
    differences: [
      "集群从任期 1 开始，索引 1 处是一份列出成员的快照。",
      "心跳带有 leaderCommit，但不带 prevLogIndex。",
      "已不可能获胜的候选者会立即成为跟随者。",
      "commitIndex 随日志一起保存。重启后它可能变小，但不会从 0 开始。",
      "服务器应用了配置条目之后才使用新配置。论文中是一收到该条目就使用。",
    ],
  },
);

const GROUPS: readonly (readonly Rule[])[] = [
  ["higherTerm", "staleTerm", "apply"],
  ["campaign", "elected", "concede"],
  ["grant", "refuse"],
  ["mismatch", "conflict", "append", "followCommit"],
  ["heartbeat", "command", "success", "failure", "commit"],
];

const STYLE = html`<style>
  .leaf.rules { font-size: var(--small); }
  .applied { position: sticky; top: 0; min-height: 8em; margin-bottom: 6px; padding: 6px 10px; border-radius: 8px; background: var(--wash); }
  .applied code { display: block; color: var(--accent); font-weight: 650; }
  .rules li { padding: 1px 8px; border-radius: 4px; }
  .rules li[aria-current="true"] { background: var(--accent); color: var(--on-accent); }
</style>`;

export function drawFigure2({ run, language }: Scene): TemplateResult {
  const t = say(language);
  const applied = lastApplied(run);
  return html`${STYLE}<div class="applied" data-node=${applied?.node ?? ""}>
      <b>${applied ? t.applied(applied.node, time(applied.at)) : t.none}</b>
      ${[...(applied?.rules ?? [])].map(([rule, values]) => html`<p data-rule=${rule}>${t[rule]} <code>${values}</code></p>`)}
    </div>
    ${GROUPS.map(
      (rules, index) => html`<b>${t.groups[index]}</b>
      <ul>${rules.map((rule) => html`<li aria-current=${applied?.rules.has(rule) ?? false}>${t[rule]}</li>`)}</ul>`,
    )}
    <b>${t.differs}</b>
    <ul>${t.differences.map((difference) => html`<li>${difference}</li>`)}</ul>`;
}
