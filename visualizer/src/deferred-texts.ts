/** Texts whose translations load on demand. */
import type { Language, Same } from "./texts.js";

let chinese: Readonly<Record<string, unknown>> | undefined;

/** Fetches the translations of `deferredTexts`. */
export async function loadLanguage(language: Language): Promise<void> {
  if (language === "zh-CN") chinese ??= await import("./zh-CN.js");
}

/** Like `texts`, for the first screen: the translation is the export `name` of `zh-CN.ts`. Gives English until that has loaded. */
export function deferredTexts<const T extends object>(
  english: T,
  name: "words" | "situation" | "raft" | "titles",
): (language: Language) => Same<T> {
  return (language) => ((language === "zh-CN" && chinese?.[name]) || english) as Same<T>;
}
