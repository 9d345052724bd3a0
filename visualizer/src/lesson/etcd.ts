/** Draws etcd's clients in a lesson: the workers with their queue, or the watchers. */
import { type TemplateResult, html, nothing } from "lit";
import type { ClientView, KeyView } from "quorate/sim/slim";
import type { Scene } from "../kinds/kind.js";
import { revision, storeOf } from "../kinds/revision.js";
import { idleClient } from "../run.js";
import { hasActivity } from "../stage/figures.js";
import { reaches } from "../stage/layout.js";
import { texts } from "../texts.js";
import type { Subject } from "./subject.js";

const say = texts(
  {
    workers: "What each worker believes",
    queue: "The queue in etcd: the oldest key is first",
    holds: "has the lock",
    thinksItHolds: "thinks it has the lock",
    leads: "leads",
    thinksItLeads: "thinks it leads",
    waits: "waits",
    dead: "not running",
    asleep: "paused",
    idle: "idle",
    cut: "cut off",
    refused: "write refused",
    empty: "empty",
    cast: "Workers",
    revision: (revision: string) => `revision ${revision}`,
    token: (token: string) => `token ${token}`,
    lease: (seconds: number) => `lease: ${seconds} s left`,
    ids: (count: string) => `ids made: ${count}`,
    told: (revisions: string) => `received revisions: ${revisions}`,
    legend: "Filled: written in that revision. ✕: deleted.",
    relisted: "has read all keys again",
    done: (revision: string) => `wrote revision ${revision}`,
  },
  {
    workers: "每个工作者自己认为的状态",
    queue: "etcd 中的队列：最早的键排在最前",
    holds: "持有锁",
    thinksItHolds: "以为自己持有锁",
    leads: "领导",
    thinksItLeads: "以为自己在领导",
    waits: "等待",
    dead: "未运行",
    asleep: "停顿中",
    idle: "空闲",
    cut: "被隔离",
    refused: "写入被拒绝",
    empty: "空",
    cast: "工作者",
    revision: (revision) => `修订 ${revision}`,
    token: (token) => `令牌 ${token}`,
    lease: (seconds) => `租约：剩 ${seconds} 秒`,
    ids: (count) => `已生成 ${count} 个 ID`,
    told: (revisions) => `收到的修订：${revisions}`,
    legend: "实心：在该修订中写入。✕：已删除。",
    relisted: "已重新读取所有键",
    done: (revision) => `写入了修订 ${revision}`,
  },
);

/** A step that names its subject comes before fencing, so its keys have revisions and no tokens. */
export function drawQueue(scene: Scene, subject: Subject | undefined): TemplateResult {
  const { run, view, language } = scene;
  const t = say(language);
  const store = storeOf(view);
  const isElection = run.ask("candidates").includes("@");
  const places = store?.keys.filter(({ owner }) => owner > 0).sort((a, b) => a.createRevision - b.createRevision) ?? [];
  const count = Math.max(0, ...view.clients.flatMap((one) => (hasActivity(one) ? one.client : [])));
  const workers = Array.from(
    { length: count },
    (_, index) => view.clients.find(({ client }) => client === index + 1) ?? idleClient(index + 1),
  );
  const hasQueue = run.ask("setting workers") === "0";
  const ttl = Math.max(
    1,
    Number.parseInt(run.ask("setting ttl")),
    ...(store?.leases.map(({ leftS }) => (leftS < 1e6 ? leftS : 0)) ?? []),
  );
  const isKnown = (word: string) => !subject || subject.known.has(word);
  const pointer = (client: number) => (subject?.named.has(`c${client}`) ? "subject" : "");
  const drawPlace = ({ owner: client, createRevision }: KeyView, index: number) => {
    const lease = store?.leases.find(({ owner }) => owner === client);
    const left = lease && lease.leftS >= 0 && lease.leftS < 1e6 && isKnown("leases") ? lease.leftS : undefined;
    return html`<li class="${index === 0 && isKnown("holder") ? "holder" : ""} ${pointer(client)}"><h3>c${client}</h3><p>${(subject ? t.revision : t.token)(String(createRevision))}</p>
      ${left === undefined ? nothing : html`<small>${t.lease(left)}</small><div class="lease" style="width:${(100 * left) / ttl}%"></div>`}</li>`;
  };
  const drawWorker = (worker: ClientView) => {
    const { client, process, activity } = worker;
    const token = isKnown("holder") && activity.kind === "holds" ? String(activity.token) : undefined;
    const fault = process === "awake" ? undefined : t[process];
    const isRefused = subject !== undefined && run.ask(`txn c${client}`) === "no";
    const hasKey = places.some(({ createRevision }) => String(createRevision) === token);
    const hasPlace = places.some(({ owner }) => owner === client);
    const [holds, leads] = hasKey ? [t.holds, t.leads] : [t.thinksItHolds, t.thinksItLeads];
    const belief = token
      ? isElection
        ? leads
        : holds
      : hasQueue
        ? ["waits", "stands", "holds"].includes(activity.kind)
          ? t.waits
          : t.idle
        : revision.doing!({ ...worker, process: "awake" }, language);
    return html`<li class="${hasKey ? "holder" : ""} ${fault ? "down" : ""} ${pointer(client)}" data-id="c${client}"><h3>c${client}</h3>
      <p class="fault">${fault ?? (isRefused ? t.refused : nothing)}</p><p>${process === "dead" || (isRefused && !hasPlace) ? nothing : belief}</p><small>${hasQueue ? (token && !subject ? t.token(token) : nothing) : t.ids(run.ask(`ids c${client}`))}</small></li>`;
  };
  const work = store?.keys.find(({ key }) => key === "work");
  return html`<h2>${subject ? t.cast : t.workers}</h2><ul class="boxes workers">${workers.map(drawWorker)}</ul>
    ${hasQueue && isKnown("queue") ? html`<h2>${t.queue}</h2><ol class="boxes waiting">${places.length > 0 ? places.map(drawPlace) : html`<li class="vacant"><p>${t.empty}</p></li>`}</ol>` : nothing}
    ${work && scene.details?.includes("work") ? html`<p class="stored"><code>work = ${work.value}</code></p>` : nothing}`;
}

/** Draws what each client has received or last written, and the numbers of the keys that the step names. */
export function drawWatchers({ run, view, language, details = [] }: Scene): TemplateResult {
  const t = say(language);
  const lines = Array.from({ length: 9 }, (_, index) => `c${index + 1}`).flatMap((id) => {
    const isWatcher = view.clients.find(({ client }) => `c${client}` === id)?.activity.kind === "watches";
    const result = run.ask(`txn ${id}`);
    const notes = isWatcher
      ? [
          t.told(run.ask(`told ${id}`).replace("none", "–")),
          Number(run.ask(`relists ${id}`)) > 1 && t.relisted,
          view.machines.every(({ node }) => !reaches(view, id, String(node))) && t.cut,
        ]
      : [result === "no" ? t.refused : /^\d+$/.test(result) && t.done(result)];
    return notes[0] ? html`<li><b>${id}</b> ${notes.filter(Boolean).join(" · ")}</li>` : [];
  });
  const keys = storeOf(view)?.keys.filter(({ key }) => details.includes(key)) ?? [];
  return html`<small>${t.legend}</small><ul class="replies">${lines}${keys.map(({ key, createRevision, modRevision, version }) => html`<li><code>${key}: create_revision ${createRevision}, mod_revision ${modRevision}, version ${version}</code></li>`)}</ul>`;
}
