/** How the lab looks. One shadow root holds all of it, so that a page around it changes nothing, nor it the page. */
import { base } from "./base.js";
import { layout } from "./layout.js";
import { panels } from "./panels.js";
import { stage } from "./stage.js";

export const style = [base, panels, stage, layout];
