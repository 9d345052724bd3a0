/** The tab for Figure 2. Its content loads when it is first opened. */
import { html } from "lit";
import type { Panel } from "../kinds/kind.js";
import type { Language } from "../texts.js";

let figure: typeof import("./figure2.js") | undefined;

export function figure2Panel(language: Language): Panel {
  return {
    id: "rules",
    title: language === "en" ? "Figure 2" : "图 2 规则",
    about: /\bFigure 2\b/,
    draw(scene) {
      if (figure) return figure.drawFigure2(scene);
      void import("./figure2.js").then((loaded) => {
        figure = loaded;
        scene.refresh();
      });
      return html``;
    },
  };
}
