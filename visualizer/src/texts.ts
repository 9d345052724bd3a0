/** What the page says, in each of its languages. Types make sure that no translation is missing. */

export type Language = "en" | "zh-CN";
export const LANGUAGES: readonly Language[] = ["en", "zh-CN"];

/** What a translation must have: a text for a text, and what takes the same for what makes one. */
export type Same<T> = T extends string ? string : T extends (...about: infer About) => string ? (...about: About) => string : { readonly [Name in keyof T]: Same<T[Name]> };

/** Takes the same texts in all languages, and gives those of one. */
export function texts<const T extends object>(english: T, chinese: Same<T>): (language: Language) => Same<T> {
  return (language) => (language === "en" ? (english as unknown as Same<T>) : chinese);
}

/** The language of a tag such as `zh-Hans` or `en-GB`; English for one that the page does not speak. */
export function languageOf(tag: string | null | undefined): Language {
  return tag?.toLowerCase().startsWith("zh") ? "zh-CN" : "en";
}

/** A time of the simulated world: `1.250 s`, `12.5 ms`. */
export function time(microseconds: number): string {
  if (microseconds >= 1_000_000) return `${(microseconds / 1e6).toFixed(3)} s`;
  return `${(microseconds / 1e3).toFixed(1)} ms`;
}
