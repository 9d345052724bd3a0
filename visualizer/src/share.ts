/** Copies a link to what is shown, or the HTML that embeds it. Each function returns the message for the user. */
import { LARGEST, LONGEST, isRun, toLink } from "./link.js";
import type { RespView } from "./resp.js";
import type { Session } from "./session.js";
import type { Language } from "./texts.js";
import type { Words } from "./words.js";

export async function copyEmbedCode(session: Session, w: Words, language: Language): Promise<string> {
  const link = await linkOf(session);
  if (!link) return w.shareLong;
  const address = `${location.href.split("#")[0]}${link}&frame=${language}`;
  const element = `<iframe src="${address}" title="${w.title}" width="100%" height="760" style="border:0"></iframe>`;
  return (await isCopied(element)) ? w.frameCopied : element;
}

export async function copyLink(opened: Session | RespView | undefined, w: Words): Promise<string> {
  if (!opened) return w.noLink;
  const link = await ("run" in opened ? linkOf(opened) : opened.link());
  const isLong = "run" in opened && location.href.split("#")[0]!.length + (link?.length ?? 0) > LONGEST;
  // A tour's texts often exceed the limit, and its author has the file already.
  if (!link || (isLong && (opened.run.isTouched || !opened.chapter))) return w.shareLong;
  history.replaceState(null, "", link);
  return `${(await isCopied(location.href)) ? w.copied : w.shared}${isLong ? w.longLink : ""}`;
}

/** Returns the link to what is shown. Until the user changes a tour's world, that is the tour: by its name, or with its texts. */
async function linkOf({ run, tour, chapter, place, isTold }: Session): Promise<string | undefined> {
  const at = run.now;
  const step = isTold && (place > 0 || at > 0) && chapter!.moment.at === at ? place + 1 : undefined;
  // A time alone is one on the tour's first branch.
  if (run.isTouched || !chapter || (!step && run.branch !== tour.chapters[0]!.branch)) return toLink({ script: run.toScript(), at });
  if (tour.name) return toLink({ tour: tour.name, at, step });
  return isRun(tour.timed) && new Blob([tour.timed]).size <= LARGEST ? toLink({ script: tour.timed, at, step }) : undefined;
}

async function isCopied(text: string): Promise<boolean> {
  return (await navigator.clipboard?.writeText(text).then(() => true, () => false)) ?? false;
}
