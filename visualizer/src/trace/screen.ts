/** Loads the checker, and turns files into a screen. */
import { html } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { Trace, TraceError } from "quorate/trace/slim";
import { INVALID, startChecker } from "../decode.js";
import type { Screen } from "../screen.js";
import "./element.js";
import { style } from "./style.js";
import { say } from "./words.js";

export async function screenOf(
  files: readonly { readonly name: string; readonly text: string }[],
  askForEncoding: (file: string, line: number) => Screen,
): Promise<Screen> {
  await startChecker();
  try {
    const trace = new Trace(files);
    const report = trace.check();
    return (host) =>
      html`${style}${keyed(trace, html`<quorum-trace .trace=${trace} .report=${report} .host=${host}></quorum-trace>`)}`;
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
    const { file = "", line = 0 } = error;
    const isNoText = files.some(
      ({ name, text }) => name === file && text.split("\n", line)[line - 1]?.includes(INVALID),
    );
    return isNoText ? askForEncoding(file, line) : errorScreen(error);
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
