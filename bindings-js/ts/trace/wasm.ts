/** The checker's module, and its instance. */
import * as raw from "../../pkg/trace.js";
import { instanceOf } from "../instance.js";

export { raw };

export const instance = instanceOf(raw, "quorate/trace/slim");
