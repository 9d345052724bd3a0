/** Draws etcd's history as a row of revisions, with the writer above it and the readers below. */
import { type TemplateResult, html, nothing } from "lit";
import type { Scene } from "../kinds/kind.js";
import { storeOf } from "../kinds/revision.js";
import { reaches } from "../stage/layout.js";
import { texts } from "../texts.js";
import type { Subject } from "./subject.js";

/** The least number of places in the row, so that a new revision moves no other. */
const PLACES = 6;

const say = texts(
  {
    revision: "revision",
    empty: "empty",
    deleted: "deleted",
    compacted: "gone",
    wrote: "wrote",
    watcher: "watcher",
    cut: "cut off",
    read: (key: string) => `read “${key}”`,
    none: "no key",
    error: "error",
    now: "The store now:",
  },
  {
    revision: "修订",
    empty: "空",
    deleted: "已删除",
    compacted: "已丢弃",
    wrote: "写入",
    watcher: "监听者",
    cut: "被隔离",
    read: (key) => `读取“${key}”`,
    none: "没有键",
    error: "错误",
    now: "当前的存储：",
  },
);

export function drawRevisions({ run, view, language }: Scene, subject: Subject): TemplateResult {
  const t = say(language);
  const store = storeOf(view);
  if (!store) return html``;
  const { node, revision: latest, compactRevision } = store;
  const ask = (question: string) =>
    run
      .ask(question)
      .split(" ")
      .filter((word) => word !== "none");
  const keysAt = (revision: number) => (revision < Math.max(compactRevision, 1) ? [] : ask(`keys ${node} ${revision}`));
  const changes = (revision: number) => {
    const keys = keysAt(revision);
    const written = keys.filter((key) => run.ask(`changed ${node} ${key} ${revision}`) === String(revision));
    const deleted = keysAt(revision - 1).filter((key) => !keys.includes(key));
    return [
      ...written.map((key) => html`<code>${key}=${run.ask(`at ${node} ${key} ${revision}`)}</code>`),
      ...deleted.map((key) => html`<small>“${key}” ${t.deleted}</small>`),
    ];
  };
  const clients = [...subject.known].filter((id) => /^c\d+$/.test(id));
  const watchers = clients.filter((id) => ask(`told ${id}`).length > 0);
  const writers = clients.filter((id) => subject.named.has(id) && !watchers.includes(id));
  const tag = (id: string, words: string, fault = false) =>
    html`<div class="tag ${subject.named.has(id) ? "subject" : ""} ${fault ? "down" : ""}" data-id=${id}><b>${id}</b><small>${words}</small></div>`;
  const below = (revision: number) => [
    ...watchers.map((id) => {
      const told = ask(`told ${id}`).map(Number);
      const isCut = view.machines.every((machine) => !reaches(view, id, String(machine.node)));
      if (revision === told.at(-1)) return tag(id, isCut ? t.cut : t.watcher, isCut);
      // Revision 1 is the empty store, for which etcd sends nothing.
      return revision > 1 && told.includes(revision) ? html`<span class="received">✓</span>` : nothing;
    }),
    ...subject.argumentsOf("read").map((word) => {
      const [key = "", at] = word.split("@");
      if (Number(at) !== revision) return nothing;
      const value = run.ask(`at ${node} ${key} ${revision}`);
      const answer = { none: t.none, compacted: t.error }[value] ?? value;
      return html`<div class="tag subject read"><small>${t.read(key)}</small><b>${answer}</b></div>`;
    }),
  ];
  const first = Math.max(1, latest - PLACES + 1);
  const column = (revision: number) => {
    if (revision > latest) return html`<li aria-hidden="true"><div></div><div class="revision future"></div></li>`;
    const isGone = revision < compactRevision;
    const content = isGone
      ? html`<small>${t.compacted}</small>`
      : revision === 1
        ? html`<small>${t.empty}</small>`
        : changes(revision);
    return html`<li><div class="above">${writers.map((id) => (run.ask(`txn ${id}`) === String(revision) ? tag(id, t.wrote) : nothing))}</div>
      <div class="revision ${isGone ? "gone" : ""} ${revision === latest ? "newest" : ""}"><h3><small>${t.revision}</small>${revision}</h3>${content}</div>
      <div class="under">${below(revision)}</div></li>`;
  };
  return html`<ol class="revisions">${Array.from({ length: PLACES }, (_, index) => column(first + index))}</ol>
    <p class="now">${t.now} ${store.keys.length > 0 ? store.keys.map(({ key, value }) => html`<code>${key}=${value}</code> `) : t.empty}</p>`;
}
