/** The layout of a lesson: one large sentence, and a picture of its subject. */
import { type TemplateResult, html, nothing } from "lit";
import { drawCard } from "../card.js";
import type { Scene } from "../kinds/kind.js";
import { FRAME_FIELD, frameOf } from "../link.js";
import { inLanguage } from "../narration.js";
import type { Page, Session } from "../session.js";
import { situationOf } from "../situation.js";
import type { Stage } from "../stage/stage.js";
import type { Tab } from "../tabs.js";
import { time } from "../texts.js";
import { toursOf } from "../tour.js";
import { words } from "../words.js";
import { drawQueue, drawWatchers } from "./etcd.js";
import { faultsOf, pictureOf } from "./servers.js";
import { drawOwners } from "./slots.js";
import { lessonStyle } from "./style.js";

export { linkOf } from "../share.js";

/** The parts of the element that a lesson uses. */
export interface Host {
  readonly page: Page & { show(tour: string): void };
  readonly stage: Stage;
  readonly tabs: readonly Tab[];
  answered(isRight: boolean): void;
}

export function drawLesson(session: Session, scene: Scene, host: Host): TemplateResult {
  const { subject } = session;
  const panel = host.tabs.find(({ id }) => id === subject);
  return html`${lessonStyle}<main class="lesson" data-subject=${subject}>
    ${drawStep(session, host)}
    <section class="panel scene" aria-label=${words(scene.language).stage}>
      ${!panel || panel.isSecondary ? drawServers(session, scene, host.stage) : nothing}
      ${panel && html`<div class="leaf wide ${subject}">${drawPanel(panel, session, scene)}</div>`}
    </section>
  </main>`;
}

function drawPanel(panel: Tab, session: Session, scene: Scene): unknown {
  if (panel.id === "slots") return drawOwners(scene, session.tour.chapters[session.place - 1]?.moment);
  if (panel.id === "lock") return drawQueue(scene);
  return [panel.draw(scene), panel.id === "history" ? drawWatchers(scene) : nothing];
}

function drawServers(session: Session, scene: Scene, stage: Stage): TemplateResult {
  const { run, language } = scene;
  const picture = pictureOf(session, language, stage.size);
  const caption =
    session.subject === "values"
      ? nothing
      : html`<div class="headline"><h2>${situationOf(run, language, session.hidesAnswer).text}</h2></div>`;
  return html`${caption}${stage.draw(session, { ...scene, view: picture.view }, words(language), picture)}
    ${faultsOf(session, language).map((fault) => html`<p class="fault">${fault}</p>`)}`;
}

function drawStep(session: Session, host: Host): TemplateResult {
  const { tour, place } = session;
  const { page } = host;
  const [chapter, w] = [session.chapter!, words(page.language)];
  const all = toursOf(session.run.kind);
  const following = tour.name ? all[all.findIndex(({ name }) => name === tour.name) + 1] : undefined;
  const toggle = () => {
    page.watch = !page.watch;
    session.read();
  };
  const autoplay =
    chapter.question && !page.watch
      ? nothing
      : html`<label><input type="checkbox" .checked=${page.watch} @change=${toggle} />${w.byItself}</label>`;
  const wholePage =
    frameOf(location.hash) &&
    html`<a href=${location.href.replace(FRAME_FIELD, "")} target="_blank">${w.wholePage}</a>`;
  return drawCard(
    {
      title: inLanguage(tour.title, page.language),
      place,
      count: tour.chapters.length,
      chapter,
      answer: session.answer,
      hint:
        place > 0 && tour.chapters[place - 1]!.branch !== chapter.branch
          ? w.wentBack(time(chapter.moment.at))
          : undefined,
      beside: html`${wholePage}${autoplay}`,
      following: following && {
        title: inLanguage(following.title, page.language),
        show: () => page.show(following.name),
      },
      choose: (option) => {
        session.answer = option;
        session.read();
        host.answered(option === chapter.question?.answer);
        page.refresh();
      },
      back: () => session.tell(place - 1),
      next: () => session.page(1),
      experiment: () => session.experiment(),
    },
    w,
    page.language,
  );
}
