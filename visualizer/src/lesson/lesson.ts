/** The layout of a lesson: one large sentence, and a picture of its subject. */
import { type TemplateResult, html, nothing } from "lit";
import { drawCard } from "../card.js";
import type { Scene } from "../kinds/kind.js";
import { FRAME_FIELD, frameOf } from "../link.js";
import { inLanguage } from "../narration.js";
import type { Page, Session } from "../session.js";
import { situationOf } from "../situation.js";
import { withLabels } from "../stage/figures.js";
import type { Stage } from "../stage/stage.js";
import type { Tab } from "../tabs.js";
import { texts, time } from "../texts.js";
import { toursOf } from "../tour.js";
import { PATH, VIEWS } from "../views.js";
import { words } from "../words.js";
import { castOf } from "./cast.js";
import { drawQueue, drawWatchers } from "./etcd.js";
import { flowsOf } from "./flows.js";
import { drawRevisions } from "./revisions.js";
import { faultsOf, pictureOf } from "./servers.js";
import { drawSlotBar } from "./slot-bar.js";
import { drawOwners } from "./slots.js";
import { lessonStyle } from "./style.js";
import { type Subject, subjectOf } from "./subject.js";

export { linkOf } from "../share.js";

const say = texts(
  {
    noMessage: (topic: string) => `This step shows ${topic}, but no such message was sent.`,
    unknown: (word: string) => `This step names “${word}”, which this world does not know.`,
  },
  {
    noMessage: (topic) => `这一步要显示 ${topic}，但没有这样的消息。`,
    unknown: (word) => `这一步提到了“${word}”，但这个世界里没有它。`,
  },
);

/** The parts of the element that a lesson uses. */
export interface Host {
  readonly page: Page & { show(tour: string): void; lessons(): void };
  readonly stage: Stage;
  readonly tabs: readonly Tab[];
  answered(isRight: boolean): void;
}

export function drawLesson(session: Session, scene: Scene, host: Host): TemplateResult {
  const { subject } = session;
  const panel = host.tabs.find(({ id }) => id === subject);
  const named = subjectOf(session);
  return html`${lessonStyle}<main class="lesson ${named ? "guided" : ""}" data-subject=${subject}>
    ${drawStep(session, host)}
    <section class="panel scene" aria-label=${words(scene.language).stage}>
      ${scene.run.kind === "cluster" && named?.planned.includes("slots") ? drawSlotBar(scene, named) : nothing}
      ${!panel || panel.isSecondary ? (named ? drawCast(session, scene, host.stage, named) : drawServers(session, scene, host.stage)) : nothing}
      ${panel && html`<div class="leaf wide ${subject}">${drawPanel(panel, session, scene, named)}</div>`}
      ${!panel && named?.planned.includes("writes") ? html`<div class="leaf wide ledger"></div>` : nothing}
      ${named?.unknown.map((word) => html`<p class="fault">${say(scene.language).unknown(word)}</p>`)}
    </section>
  </main>`;
}

function drawPanel(panel: Tab, session: Session, scene: Scene, named: Subject | undefined): unknown {
  if (panel.id === "history" && named) return drawRevisions(scene, named);
  if (panel.id === "slots") return drawOwners(scene, session.tour.chapters[session.place - 1]?.moment);
  if (panel.id === "lock") return drawQueue(scene, named);
  return [panel.draw(scene), panel.id === "history" ? drawWatchers(scene) : nothing];
}

function drawCast(session: Session, scene: Scene, stage: Stage, subject: Subject): TemplateResult {
  const { run, language } = scene;
  const flows = flowsOf(run, subject, language);
  const missing = session.isPlaying
    ? []
    : subject.routes.filter(
        ({ topic }) =>
          !subject.unknown.some((word) => word.startsWith(topic)) && !flows.some((flow) => flow.topic === topic),
      );
  // The sentence is the only text to read. The caption describes the picture to a screen reader.
  return html`<div class="headline unseen"><h2>${situationOf(run, language, session.hidesAnswer).text}</h2></div>
    ${stage.draw(session, scene, words(language), castOf(session, subject, flows, language, stage.size))}
    ${missing.map(({ topic }) => html`<p class="fault">${say(language).noMessage(topic)}</p>`)}`;
}

function drawServers(session: Session, scene: Scene, stage: Stage): TemplateResult {
  const { run, language } = scene;
  const picture = pictureOf(session, language, stage.size);
  const caption =
    session.subject === "values"
      ? nothing
      : html`<div class="headline"><h2>${situationOf(run, language, session.hidesAnswer).text}</h2></div>`;
  return html`${caption}${stage.draw(session, scene, words(language), picture)}
    ${faultsOf(session, language).map((fault) => html`<p class="fault">${fault}</p>`)}`;
}

/** Returns the next lesson of the path, or else the next deeper one of the same system. */
function tourAfter(name: string): ReturnType<typeof toursOf>[number] | undefined {
  const path: readonly string[] = PATH;
  const all = VIEWS.flatMap(toursOf);
  if (path.includes(name)) return all.find((tour) => tour.name === path[path.indexOf(name) + 1]);
  const own = toursOf(name.split("/")[0]!).filter((tour) => !path.includes(tour.name));
  return own[own.findIndex((tour) => tour.name === name) + 1];
}

function drawStep(session: Session, host: Host): TemplateResult {
  const { tour, place } = session;
  const { page } = host;
  const [chapter, w] = [session.chapter!, words(page.language)];
  const following = tour.name === undefined ? undefined : tourAfter(tour.name);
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
      isPrediction: session.isPrediction,
      prediction: session.prediction,
      hint:
        place > 0 && tour.chapters[place - 1]!.branch !== chapter.branch
          ? w.wentBack(time(chapter.moment.at))
          : undefined,
      beside: html`${wholePage}${autoplay}`,
      relabel: (text) => withLabels(text, session.run.view),
      following: following
        ? { label: w.nextTour(inLanguage(following.title, page.language)), show: () => page.show(following.name) }
        : tour.name === PATH.at(-1)
          ? { label: w.lessons, show: () => page.lessons() }
          : undefined,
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
