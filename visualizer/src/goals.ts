/** Things to bring about, or to try in vain: what holds shows best to those who have tried to break it. */
import { type TemplateResult, html, nothing } from "lit";
import type { Run } from "./run.js";
import { type Language, texts } from "./texts.js";

export interface Goal {
  readonly text: string;
  /** The announcement of success, if it is not simply "Done:" and the text. */
  readonly done?: string;
  /** Whether it is so at this moment; left out where it can never be. */
  readonly met?: (run: Run) => boolean;
  /** What it teaches. */
  readonly why: string;
}

const say = texts(
  { hint: "Click a machine for its menu. Draw a line to split the network. Go back in time and try again.", met: "Done:", count: (count: number) => `Goals reached in this run: ${count}`, give: "Can it be done?", no: "It cannot be done." },
  { hint: "点击机器打开菜单，画一条线分割网络；不对就退回去重来。", met: "做到了：", count: (count) => `这次运行达成的目标：${count}`, give: "做得到吗？", no: "做不到。" },
);

/** What was brought about so far, in each run. */
const reached = new WeakMap<Run, Set<string>>();

/** The most moments of a saved run at which the goals are checked, and the most time for that, in milliseconds. */
const MOMENTS = 1_000;
const PATIENCE = 3_000;

/** Finds the goals that a saved run has reached at any time, and leaves it at its start. */
export function findReached(goals: readonly Goal[], run: Run): void {
  const changes = run.events.filter((event) => /^(role|told|learned|violated|acted)$/.test(event.what) || (event.what === "answered" && event.fate === "unknown"));
  const times = [...new Set(changes.map(({ at }) => at))];
  const [done, until] = [new Set<string>(), performance.now() + PATIENCE];
  for (const time of [run.end, ...times.filter((_, index) => index % Math.ceil(times.length / MOMENTS) === 0)]) {
    run.seek(time);
    for (const [at, goal] of goals.entries()) if (goal.met?.(run)) done.add(String(at));
    if (performance.now() > until) break;
  }
  reached.set(run, done);
  run.seekMoment({ at: 0, events: 0, actions: 0 });
}

/** Looks what is reached now, and announces the latest. */
export function drawSuccess(goals: readonly Goal[], run: Run, language: Language, show: () => void): TemplateResult | typeof nothing {
  const done = reached.get(run) ?? new Set();
  reached.set(run, done);
  for (const [at, goal] of goals.entries()) if (run.isTouched && goal.met?.(run)) done.add(String(at));
  const latest = goals[Number([...done].at(-1))];
  return latest ? html`<p class="success" role="status"><button class="plain" @click=${show}>★ ${latest.done ?? `${say(language).met} ${latest.text}`}</button></p>` : nothing;
}

export function drawGoals(goals: readonly Goal[], run: Run, language: Language): TemplateResult {
  const t = say(language);
  const done = reached.get(run) ?? new Set();
  return html`<p class="hint">${t.hint}</p><p><b>${t.count(done.size)}</b></p><ul>
    ${goals.map(({ text, met, why }, at) =>
      done.has(String(at))
        ? html`<li><p class="met">✓ ${t.met} ${text}</p><p>${why}</p></li>`
        : html`<li><p>${text}</p><details><summary>${t.give}</summary><p>${met ? nothing : t.no} ${why}</p></details></li>`,
    )}
  </ul>`;
}
