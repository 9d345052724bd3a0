/** The tokens of the wire. */
import { type raw, memory } from "../wasm.js";

/** {@core resp::Token} */
export interface Token {
  readonly kind: TokenKind;
  readonly streamed: boolean;
  readonly offset: number;
  readonly depth: number;
  readonly header: number;
  readonly length: number;
  readonly elements: number;
  readonly size: number;
}

const KINDS = [
  "simple_string",
  "simple_error",
  "integer",
  "bulk_string",
  "null",
  "null_bulk",
  "null_array",
  "boolean",
  "double",
  "big_number",
  "bulk_error",
  "verbatim",
  "array",
  "map",
  "set",
  "push",
  "attribute",
  "streamed_string",
  "chunk",
  "end",
] as const;

/** The kind of a {@link Token}. `null_bulk` is `$-1` and `null_array` is `*-1`, the nulls of RESP2. */
export type TokenKind = (typeof KINDS)[number];

/** What `decoder` says of its tokens: of those of the last batch, or of the reply that is not complete. Its report starts at `report`. @internal */
export function tokensOf(decoder: raw.RawDecoder, last: boolean, report: number): Token[] {
  const count = decoder.tokens(last);
  const { u32, f64 } = memory();
  const table = u32[report + 5]! >>> 3;
  return Array.from({ length: count }, (_, i) => {
    const at = table + i * 8;
    return {
      kind: KINDS[f64[at]! - 1]!,
      streamed: f64[at + 1] !== 0,
      offset: f64[at + 2]!,
      depth: f64[at + 3]!,
      header: f64[at + 4]!,
      length: f64[at + 5]!,
      elements: f64[at + 6]!,
      size: f64[at + 7]!,
    };
  });
}
