// Pages through a lesson, and reports what each step shows.
import { checkHeadline } from "./headlines.mjs";

export const PHONE = { width: 390, height: 664, touch: true, still: true };

/** Opens a tour, pages through it, and returns what each step shows. `checkHeadline` must be defined in the page. */
export const walk = (page, name) =>
  page.locator("quorum-lab").evaluate(async (lab, name) => {
    const ready = new Promise((resolve) => lab.addEventListener("ql-ready", resolve, { once: true }));
    Object.assign(lab, { view: name.split("/")[0], scenario: name });
    await ready;
    const find = (selector) => lab.renderRoot.querySelector(selector);
    const pageDown = () =>
      find(".lab").dispatchEvent(new KeyboardEvent("keydown", { key: "PageDown", bubbles: true, composed: true }));
    const steps = [];
    for (const { question, text, panel, show, act } of lab.tour.chapters) {
      while (!(await lab.updateComplete));
      // A resized picture is drawn again after the next frame.
      const floor = find(".floor");
      const isStale = () =>
        Math.abs(
          floor.firstElementChild.viewBox.baseVal.width / floor.firstElementChild.viewBox.baseVal.height -
            floor.clientWidth / floor.clientHeight,
        ) > 0.02;
      while (floor && isStale()) await new Promise(requestAnimationFrame);
      const all = (selector) => [...lab.renderRoot.querySelectorAll(selector)].filter((part) => part.checkVisibility());
      const boxes = (selector) => all(selector).map((part) => [part.textContent.trim(), part.getBoundingClientRect()]);
      const isOutside =
        (outer) =>
        ([, box]) =>
          box.height > 0 &&
          (box.top < outer.top - 1 ||
            box.bottom > outer.bottom + 1 ||
            box.left < outer.left - 1 ||
            box.right > outer.right + 1);
      const headline = find(".headline h2")?.textContent;
      const labels = boxes(".stage :is(.label, .role, .note, .badge, .cell)");
      const overlap = (a, b) =>
        Math.min(a.right, b.right) - Math.max(a.left, b.left) > 2 &&
        Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 2;
      const points = all(".stage :is(.link, .tie, .trace, .knife, .shaft)").flatMap((line) => {
        const matrix = line.getScreenCTM();
        return Array.from({ length: line.getTotalLength() / 10 }, (_, at) =>
          line.getPointAtLength(at * 10).matrixTransform(matrix),
        );
      });
      const step = {
        covered: [
          ...labels.flatMap(([name, box], at) =>
            labels
              .slice(0, at)
              .filter(([, other]) => overlap(box, other))
              .map(([other]) => `${name} covers ${other}`),
          ),
          ...labels
            .filter(([, box]) =>
              points.some(({ x, y }) => x > box.left + 2 && x < box.right - 2 && y > box.top + 2 && y < box.bottom - 2),
            )
            .map(([name]) => `a line crosses ${name}`),
        ],
        number: steps.length + 1,
        text: (question?.text ?? text).en,
        isQuestion: Boolean(question),
        headline,
        wrong: headline && globalThis.checkHeadline(headline, lab.run),
        panel,
        controls: all("button, select, input, summary, a, [role=button]").length,
        cutOff: [
          ...boxes(".scene :is(tr, li, text, .counts, .meter, .pin)").filter(
            isOutside(find(".scene").getBoundingClientRect()),
          ),
          ...boxes(".scene, .card :is(button, .sentence)").filter(
            isOutside(new DOMRect(0, 0, innerWidth, innerHeight)),
          ),
        ]
          .map(([text]) => text.slice(0, 20))
          .join(),
        shown: find(".scene").innerText,
        show,
        isInteractive: Boolean(question ?? act),
        sentence: find(".sentence").textContent,
        fault: find(".scene > .fault")?.textContent,
        // The classes of all that is drawn.
        parts: [
          ...new Set(
            all(".scene *")
              .filter((part) => part.checkVisibility({ visibilityProperty: true }))
              .filter((part) => !part.matches(".timer") || getComputedStyle(part).stroke !== "none")
              .flatMap((part) => [...part.classList]),
          ),
        ],
        figures: all(".scene [data-id]").map(({ dataset }) => dataset.id),
        places: all(".figure").map((figure) => {
          const { e, f } = figure.getScreenCTM();
          return [figure.querySelector("[data-id]").dataset.id, e, f];
        }),
        flows: all(".flow").map(({ dataset, firstElementChild }) => ({
          ...dataset,
          length: firstElementChild.getTotalLength(),
        })),
        flowLabels: all(".flow .label").map(({ textContent }) => textContent),
        cutArrows: all(".shaft")
          .filter((shaft) => shaft.getAttribute("d").lastIndexOf("M") > 0)
          .map(({ parentNode }) => parentNode.dataset.label ?? "a replica's link"),
        hidesTimer: all(".figure:has(.timer) .badge").some(
          (badge) =>
            badge.getBoundingClientRect().bottom >
            badge.closest(".figure").querySelector(".timer").getBoundingClientRect().top,
        ),
        marked: lab.renderRoot.querySelectorAll(".options .right").length,
      };
      steps.push(step);
      // A question without a subject first reveals its answer.
      if (question && !show) pageDown();
      pageDown();
    }
    return steps;
  }, name);

export async function openForWalk(browser, options) {
  const page = await browser.open({ still: true, ...options });
  await page.evaluate(`globalThis.checkHeadline = ${checkHeadline}`);
  return page;
}
