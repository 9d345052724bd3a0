/** The files of all tours. The first screen does not need this list. */

/** The tours, as `raft/r07-old-term-commit`, and what loads each: scenarios of worlds, and cases of RESP. */
export const FILES: Record<string, () => Promise<string>> = Object.fromEntries(
  Object.entries(
    import.meta.glob<string>(["../../tests/corpus/*/scenarios/**/*.txt", "../../tests/corpus/resp/p[0-9]*.txt"], {
      query: "?raw",
      import: "default",
    }),
  ).map(([path, load]) => [
    path
      .replace(/^.*corpus\//, "")
      .replace("scenarios/", "")
      .replace(/\.txt$/, ""),
    load,
  ]),
);
