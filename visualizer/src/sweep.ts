/** The panel that runs a sweep, and draws what comes out while it does. */
import type { Kind } from "quorate/sim/slim";
import { type TemplateResult, html, nothing, svg } from "lit";
import { engineModule } from "./engine.js";
import SweepWorker from "./sweep.worker.js?worker&inline";
import type { Found, Order } from "./sweep.worker.js";
import { SWEEPS, type Sweep, type SweepName, sweepWords } from "./sweeps.js";
import type { Language } from "./texts.js";

export class Sweeping {
  readonly #refresh: () => void;
  #worker: Worker | undefined;
  #name: SweepName | undefined;
  #found: Found | undefined;
  #error: ErrorEvent | undefined;

  constructor(refresh: () => void) {
    this.#refresh = refresh;
  }

  cancel(): void {
    this.#worker?.terminate();
    this.#worker = undefined;
    this.#refresh();
  }

  #start(name: SweepName): void {
    this.cancel();
    const worker = new SweepWorker();
    this.#worker = worker;
    this.#name = name;
    this.#found = undefined;
    this.#error = undefined;
    worker.onerror = (error) => {
      this.#error = error;
      this.cancel();
    };
    worker.onmessage = ({ data }: MessageEvent<Found>) => {
      this.#found = data;
      if (data.done === this.#seeds) this.cancel();
      this.#refresh();
    };
    worker.postMessage({ name, seeds: this.#seeds, module: engineModule() } satisfies Order);
    this.#refresh();
  }

  get #seeds(): number {
    return this.#name ? SWEEPS[this.#name].seeds : 0;
  }

  draw(kind: Kind, language: Language): TemplateResult {
    const t = sweepWords(language);
    const names = (Object.keys(SWEEPS) as SweepName[]).filter((name) => SWEEPS[name].kind === kind);
    const number = new Intl.NumberFormat(language);
    const found = this.#found;
    return html`${names.map((name) => {
        const { values, seeds } = SWEEPS[name];
        const isRunning = this.#worker !== undefined && this.#name === name;
        const count = seeds * values.length;
        return html`<div class="question"><p>${t.names[name]}</p>
          ${isRunning
            ? html`<button @click=${() => this.cancel()}>${t.cancel}</button> <progress max=${this.#seeds} value=${found?.done ?? 0} aria-label=${t.progress(number.format(found?.done ?? 0), number.format(this.#seeds))}></progress>`
            : html`<button @click=${() => this.#start(name)}>${t.run(number.format(count))}</button>`}
          ${this.#name === name && this.#error ? html`<p class="wrong" role="alert">${this.#error.message || t.blocked}</p>` : nothing}
          ${this.#name === name && found ? html`${plot(SWEEPS[name], found, language)}${isRunning ? nothing : html`<p class="hint">${t.why[name]}</p>`}` : nothing}</div>`;
      })}`;
  }
}

function plot({ values, unit, setting }: Sweep, { sums, counts }: Found, language: Language): TemplateResult {
  const means = sums.map((sum, at) => (counts[at] ? sum / counts[at]! : 0));
  const most = Math.max(...means, 1e-9);
  const step = 300 / values.length;
  const write = new Intl.NumberFormat(language, { maximumFractionDigits: 1 });
  const says = values.map((value, at) => `${value}: ${write.format(means[at]!)}${unit}`).join(", ");
  return html`<svg class="plot" viewBox="0 0 320 220" role="img" aria-label="${setting}: ${says}">
    ${means.map((mean, at) => {
      const [x, height] = [10 + at * step, (mean / most) * 150];
      return svg`<rect class="bar" x=${x + step * 0.15} y=${180 - height} width=${step * 0.7} height=${height} />
        <text x=${x + step / 2} y=${172 - height} text-anchor="middle">${write.format(mean)}${unit}</text>
        <text x=${x + step / 2} y="197" text-anchor="middle">${values[at]}</text>`;
    })}
    <path class="axis" d="M10 180H310" /><text x="160" y="216" text-anchor="middle">${setting}</text>
  </svg>`;
}
