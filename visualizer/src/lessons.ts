/** The index of all tours, by topic. */
import { type TemplateResult, html } from "lit";
import { type Language, texts } from "./texts.js";
import { inLanguage } from "./narration.js";
import { toursOf } from "./tour.js";
import { VIEWS, type ViewName } from "./views.js";

/** Each topic's names, and how the file names of its tours start. */
const TOPICS: readonly (readonly [english: string, chinese: string, files: RegExp])[] = [
  ["Start here", "从这里开始", /^(r00)/],
  ["Raft: leader election", "Raft：领导者选举", /^(r0[1-4]|r11|r19)/],
  ["Raft: log replication and safety", "Raft：日志复制与安全性", /^(r0[5-9]|r10)/],
  ["Raft: persistence and snapshots", "Raft：持久化与快照", /^(r15|r17|r20)/],
  ["Raft: membership changes", "Raft：成员变更", /^(r1[2-4])/],
  ["Raft: clients and reads", "Raft：客户端与读取", /^(r16|r18)/],
  ["Sentinel: failover", "哨兵：故障转移", /^(s0[1-36-8]|t0[13-5])/],
  ["Split brain and lost writes", "脑裂与写入丢失", /^(s0[45]|t0[26]|c05)/],
  ["Cluster: slots and failover", "集群：槽与故障转移", /^(c0[1-467])/],
  ["etcd: revisions and watches", "etcd：修订与监听", /^(e0[1-39])/],
  ["etcd: leases, locks and fencing", "etcd：租约、锁与 fencing", /^(e0[4-8]|e10)/],
  ["The RESP protocol", "RESP 协议", /^(p)/],
];

const citations = texts(
  {
    note: "In the Raft tours, § is a section of the extended Raft paper, and “thesis” is Diego Ongaro's dissertation.",
  },
  { note: "Raft 导览中的 § 指 Raft 论文（扩展版）的章节，“博士论文”指 Diego Ongaro 的博士论文。" },
);

export function drawLessons(language: Language, show: (view: ViewName, tour: string) => void): TemplateResult {
  const tours = VIEWS.flatMap((view) => toursOf(view).map((tour) => ({ ...tour, view })));
  return html`<main class="lessons">
    ${TOPICS.map(
      ([english, chinese, files]) => html`<section class="panel"><h2>${language === "en" ? english : chinese}</h2>
      <ul>${tours.filter(({ name }) => files.test(name.split("/").at(-1)!)).map(({ name, title, view }) => html`<li><button class="plain" data-tour=${name} @click=${() => show(view, name)}>${inLanguage(title, language)}</button></li>`)}</ul>
    </section>`,
    )}
    <p class="hint">${citations(language).note}</p>
  </main>`;
}
