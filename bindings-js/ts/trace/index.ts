export { ArgumentError, FreedError, InternalError, NotInitializedError, QuorateError } from "../error.js";
export { TraceError } from "./error.js";
export { decodeText } from "./text.js";
export { Trace, type TraceFile, type TraceInput, check } from "./trace.js";
export type {
  Cause,
  EntryView,
  Event,
  MessageView,
  Milestone,
  NodeView,
  Property,
  Report,
  Role,
  View,
  Violation,
} from "./types.js";
