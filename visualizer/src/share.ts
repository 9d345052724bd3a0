/** Copies a link to what is shown, or the HTML that embeds it. Each function returns the message for the user. */
import type { Address } from "./address.js";
import { LARGEST, LONGEST, isRun, toLink } from "./link.js";
import type { RespView } from "./resp.js";
import type { Session } from "./session.js";
import { type Language, texts } from "./texts.js";

const say = texts(
  {
    shared: "The link is in the address bar",
    copied: "Link copied",
    longLink: ". It is long: check that your mail or chat program does not cut it.",
    shareLong: "This run is too long for most links. Save it as a file instead",
    noLink: "Your files stay in this browser, so there is no link to them.",
    frameCopied: "Embed code copied",
  },
  {
    shared: "当前内容的链接已在地址栏中",
    copied: "链接已复制",
    longLink: "。链接较长：请确认邮件或聊天软件没有截断它。",
    shareLong: "这次运行太长，多数链接放不下。请保存为文件",
    noLink: "你的文件只留在这个浏览器中，所以没有链接。",
    frameCopied: "代码已复制：粘贴到你网页的 HTML 中即可",
  },
);

export async function copyEmbedCode(session: Session, title: string, language: Language): Promise<string> {
  const w = say(language);
  const link = await linkOf(session);
  if (!link) return w.shareLong;
  const address = `${location.href.split("#")[0]}${link}&frame=${language}`;
  const element = `<iframe src="${address}" title="${title}" width="100%" height="760" style="border:0"></iframe>`;
  return (await isCopied(element)) ? w.frameCopied : element;
}

export async function copyLink(
  opened: Session | RespView | undefined,
  language: Language,
  address: Address,
): Promise<string> {
  const w = say(language);
  if (!opened) return w.noLink;
  const link = await ("run" in opened ? linkOf(opened) : opened.link());
  const isLong = "run" in opened && location.href.split("#")[0]!.length + (link?.length ?? 0) > LONGEST;
  // A tour's texts often exceed the limit, and its author has the file already.
  if (!link || (isLong && !opened.isTold)) return w.shareLong;
  address.replace(link);
  const url = new URL(link, location.href).href;
  return `${(await isCopied(url)) ? w.copied : address.isOwn ? w.shared : url}${isLong ? w.longLink : ""}`;
}

/** Returns the link to what is shown. Until the user changes a tour's world, that is the tour: by its name, or with its texts. */
export async function linkOf({ run, tour, chapter, place, isTold }: Session): Promise<string | undefined> {
  const at = run.now;
  const step = isTold && (place > 0 || at > 0) && chapter!.moment.at >= at ? place + 1 : undefined;
  // A time alone is one on the tour's first branch.
  if (!isTold || (!step && run.branch !== tour.chapters[0]!.branch)) return toLink({ script: run.toScript(), at });
  if (tour.name) return toLink({ tour: tour.name, at, step });
  return isRun(tour.timed) && new Blob([tour.timed]).size <= LARGEST
    ? toLink({ script: tour.timed, at, step })
    : undefined;
}

async function isCopied(text: string): Promise<boolean> {
  return (
    (await navigator.clipboard?.writeText(text).then(
      () => true,
      () => false,
    )) ?? false
  );
}
