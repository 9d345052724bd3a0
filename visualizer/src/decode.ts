/** Turns a user's file into text, and asks for its encoding if it is in another one. */
import { html } from "lit";
import wasm from "quorate/trace.wasm?url";
import { decodeText, init } from "quorate/trace/slim";
import type { Screen } from "./screen.js";
import { texts } from "./texts.js";
import { compile } from "./wasm.js";

const words = texts(
  {
    title: (file: string, line: number, encoding: string) =>
      `${file}, line ${String(line)}, is not text in ${encoding}`,
    remedy: "Save the file as UTF-8, or choose the encoding that it was saved in.",
    encoding: "Encoding",
    open: "Open",
    close: "Close",
  },
  {
    title: (file, line, encoding) => `${file} 的第 ${String(line)} 行不是 ${encoding} 编码的文本`,
    remedy: "请将文件另存为 UTF-8，或选择它保存时所用的编码。",
    encoding: "编码",
    open: "打开",
    close: "关闭",
  },
);

const ENCODINGS = [
  ...["Windows-1252", "GBK", "Big5", "Shift_JIS", "EUC-JP", "EUC-KR", "KOI8-R", "Macintosh", "UTF-16LE", "UTF-16BE"],
  ...["1250", "1251", "1253", "1254", "1255", "1256", "1257", "1258", "874"].map((page) => `Windows-${page}`),
];

/** Stands for each invalid byte in a decoded text. */
export const INVALID = "\0";

let compiled: WebAssembly.Module | undefined;

/** Starts the module that decodes files and checks traces. */
export async function startChecker(): Promise<void> {
  compiled ??= await compile(wasm);
  await init(compiled);
}

/** Decodes a file as the command does. CR line ends become LF. */
export async function decode(bytes: Uint8Array, encoding: string): Promise<string> {
  await startChecker();
  const text = decodeText(bytes, encoding);
  return text.includes("\n") ? text : text.replaceAll("\r", "\n");
}

/** Returns the screen for a line that is no text in `encoding`. It opens `files` again in the one that the user chooses. */
export function encodingForm(files: readonly File[], encoding: string, file: string, line: number): Screen {
  return (host) => {
    const say = words(host.language);
    const submit = (event: SubmitEvent): void => {
      event.preventDefault();
      host.open(files, new FormData(event.target as HTMLFormElement).get("encoding") as string);
    };
    return html`<main>
      <form class="panel encoding" @submit=${submit}>
        <h2 role="alert">${say.title(file, line, encoding)}</h2>
        <p>${say.remedy}</p>
        <div class="buttons">
          <label>
            ${say.encoding}
            <select name="encoding">
              ${ENCODINGS.map((name) => html`<option>${name}</option>`)}
            </select>
          </label>
          <button class="primary">${say.open}</button>
          <button type="button" @click=${host.close.bind(host)}>${say.close}</button>
        </div>
      </form>
    </main>`;
  };
}
