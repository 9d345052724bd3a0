/** The sample traces. */
const FOLDER = "../../../examples/trace/samples";
// Vite needs a literal pattern.
const TEXTS = import.meta.glob<string>("../../../examples/trace/samples/*.jsonl", {
  query: "?raw",
  import: "default",
  eager: true,
});

export function sampleFile(name: string): File {
  return new File([TEXTS[`${FOLDER}/${name}.jsonl`] ?? ""], `${name}.jsonl`);
}
