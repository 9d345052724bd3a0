/** Loads the checker, and turns files into a screen. */
import { html } from "lit";
import { keyed } from "lit/directives/keyed.js";
import wasm from "quorate/trace.wasm?url";
import { Trace, TraceError, type TraceFile, init } from "quorate/trace/slim";
import type { Screen } from "../screen.js";
import { compile } from "../wasm.js";
import "./element.js";
import { style } from "./style.js";
import { say } from "./words.js";

let checker: WebAssembly.Module | undefined;

export async function screenOf(files: readonly TraceFile[]): Promise<Screen> {
  checker ??= await compile(wasm);
  await init(checker);
  try {
    const trace = new Trace(files);
    const report = trace.check();
    return (host) =>
      html`${style}${keyed(trace, html`<quorum-trace .trace=${trace} .report=${report} .host=${host}></quorum-trace>`)}`;
  } catch (error) {
    if (error instanceof TraceError) return errorScreen(error);
    throw error;
  }
}

function errorScreen({ code, file, line, message }: TraceError): Screen {
  return (host) => {
    const t = say(host.language);
    return html`${style}<main class="unreadable">
      <section class="panel verdict violated" role="alert">
        <div class="title"><h2>${file !== undefined && line !== undefined ? t.badLine(file, line) : t.unreadable}</h2><button @click=${host.close}>${t.close}</button></div>
        <p>${t.errors[code]}</p>
        <code lang="en">${message}</code>
      </section>
    </main>`;
  };
}
