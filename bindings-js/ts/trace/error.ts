import { QuorateError } from "../error.js";

/** A trace cannot be read. `code` is `invalid_trace`, `empty_trace` or `trace_too_large`. */
export class TraceError extends QuorateError {
  /** The name of the file with the invalid line. */
  readonly file: string | undefined;
  /** The number of the invalid line, starting at 1. */
  readonly line: number | undefined;

  constructor(code: string, message: string, file?: string, line?: number) {
    super(code, message);
    this.file = file;
    this.line = line;
  }
}

// The name is a string, so that it survives a minifier.
Object.defineProperty(TraceError.prototype, "name", { value: "TraceError", configurable: true, writable: true });
