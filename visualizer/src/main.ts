/** The page: one lab, which shows what the address says. Who comes without a wish sees an election. */
import { QuorumLab } from "./lab.js";
import { languageOf } from "./texts.js";

const lab = document.querySelector("quorum-lab");
// An element with attributes is somebody else's, who said what it is to show.
if (lab instanceof QuorumLab && lab.attributes.length === 0) {
  lab.lang = document.documentElement.lang = languageOf(navigator.language);
  // So that keys work from the start.
  void lab.updateComplete.then(() => lab.renderRoot.querySelector<HTMLElement>(".lab")?.focus({ preventScroll: true }));

}
