/** The browser's address and history. The element changes them only on the Lab's own page. */
import { FRAME_FIELD, LARGEST, type Linked } from "./link.js";

const LANGUAGE = "quorum-lab language";

export class Address {
  constructor(private readonly lab: HTMLElement) {}

  /** Whether links are meant for this element. Of several on a page, the first with all controls takes them. */
  get isRead(): boolean {
    const all = [...(this.lab.getRootNode() as ParentNode).querySelectorAll("quorum-lab")];
    return all.find(({ controls }) => controls !== "min") === this.lab;
  }

  get isOwn(): boolean {
    return document.documentElement.hasAttribute("data-quorum-lab") && this.isRead;
  }

  /** Whether the Lab has the browser's tab to itself. A frame shares its host's focus and history. */
  get isAlone(): boolean {
    return this.isOwn && window.top === window;
  }

  /** The language that the user has chosen on an earlier visit. */
  get language(): string | undefined {
    return this.#withStorage((storage) => storage.getItem(LANGUAGE)) ?? undefined;
  }

  set language(language: string) {
    this.#withStorage((storage) => storage.setItem(LANGUAGE, language));
  }

  /** The experiment that belongs to this entry of the history. */
  get kept(): Linked | undefined {
    return this.isOwn ? ((history.state as Linked | null) ?? undefined) : undefined;
  }

  keep(script: string, at: number): void {
    if (script.length <= LARGEST) history.replaceState({ script, at }, "");
  }

  push(link: string): void {
    if (this.isAlone && link !== location.hash) history.pushState(null, "", link);
    else this.replace(link);
  }

  replace(link: string): void {
    if (this.isOwn && location.protocol !== "about:")
      history.replaceState(null, "", link + (FRAME_FIELD.exec(location.hash)?.[0] ?? ""));
  }

  #withStorage<T>(use: (storage: Storage) => T): T | undefined {
    try {
      return this.isAlone ? use(localStorage) : undefined;
    } catch {
      // The browser's settings forbid storage.
      return undefined;
    }
  }
}
