import { appendFileSync, readFileSync, readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { type Plugin, defineConfig } from "vite";
import { viteSingleFile } from "vite-plugin-singlefile";

const BUNDLED_LICENSES = "LICENSE-BUNDLED.md";
const CORPUS = new URL("../tests/corpus/", import.meta.url);
/** Where the packages are, and the visualizer is to be. */
const DIST = process.env["QUORATE_DIST"] ?? fileURLToPath(new URL("../dist", import.meta.url));

const SOURCES = fileURLToPath(new URL("../bindings-js/ts", import.meta.url));
/** The npm package as its sources and the three modules that the demo compiles first. One simulator stands in for all three. */
const UNPACKAGED = [
  { find: "quorate/slim", replacement: `${SOURCES}/slim.ts` },
  { find: "quorate/sim/slim", replacement: `${SOURCES}/sim-slim.ts` },
  { find: "quorate/trace/slim", replacement: `${SOURCES}/trace-slim.ts` },
  { find: /^quorate\/trace\.wasm/, replacement: `${DIST}/lab/trace_bg.wasm` },
  { find: /^quorate\/quorate\.wasm/, replacement: `${DIST}/lab/quorate_bg.wasm` },
  { find: /^quorate\/sim(?:\/raft)?\.wasm/, replacement: `${DIST}/lab/sim_bg.wasm` },
  { find: /^(?:\.\.\/)+pkg\//, replacement: `${DIST}/lab/` },
];

/**
 * `vite build` makes the site; `vite build --mode single` one file that works from a disk, without a server; `--mode demo` the site before
 * the npm package is built; `--mode package` the npm package `quorum-lab`, with the files of `package/`.
 */
export default defineConfig(({ mode }) => {
  const single = mode === "single";
  const packaged = mode === "package";
  return {
    base: "./",
    publicDir: packaged && "package",
    plugins: [titles(), styles(), notices(single), ...(single ? [viteSingleFile()] : [])],
    // Scenarios and the lab are the project's own, beside this folder.
    resolve: { alias: [{ find: "quorate-lab", replacement: `${DIST}/lab` }, ...(mode === "demo" ? UNPACKAGED : [])] },
    server: { fs: { allow: [".."] } },
    build: {
      target: "es2022",
      outDir: `${DIST}/visualizer/${single || packaged ? mode : "site"}`,
      // A library has its WebAssembly inlined, because bundlers agree on no way to refer to a file.
      lib: packaged && { entry: "src/element.ts", formats: ["es"] },
      emptyOutDir: true,
      license: { fileName: BUNDLED_LICENSES },
      assetsInlineLimit: single ? 100_000_000 : 0,
      // Only the page preloads. A list of the later chunks' imports would count towards the first load.
      modulePreload: { polyfill: false, resolveDependencies: (_, files, { hostType }) => (hostType === "html" ? files : []) },
      reportCompressedSize: false,
      chunkSizeWarningLimit: 4_000,
      // The tours of a kind of world come together, when one of them is chosen. All that the first screen needs is one file, which packs best. Other pages load the script by its name.
      ...(single ? {} : { rolldownOptions: { output: { entryFileNames: "quorum-lab.js", codeSplitting: { groups: [{ name: (id: string) => /corpus\/(\w+)\//.exec(id)?.[1]?.concat("-tours") ?? null }, { name: "lab", test: /src\/(lab|kinds\/raft)\.ts$/ }] } } } }),
    },
  };
});

/** Adds our licences, and those of the crates in the WebAssembly modules. The single file is passed on alone, so it contains them all. */
function notices(single: boolean): Plugin {
  const names = ["LICENSE-MIT", "LICENSE-APACHE", "LICENSE-THIRD-PARTY"];
  return {
    name: "notices",
    generateBundle() {
      for (const fileName of names) this.emitFile({ type: "asset", fileName, source: readFileSync(new URL(`../${fileName}`, import.meta.url)) });
    },
    writeBundle({ dir }) {
      if (!single) return;
      const text = [...names, BUNDLED_LICENSES].map((name) => readFileSync(`${dir}/${name}`, "utf8")).join("\n");
      appendFileSync(`${dir}/index.html`, `<!--\n${text.replace(/(--!?)>/g, "$1 >")}\n-->\n`);
    },
  };
}

/** Leaves out of the styles what only people read. */
function styles(): Plugin {
  return {
    name: "styles",
    transform(code, id) {
      if (!id.includes("/src/style/")) return undefined;
      return { code: code.replace(/css`[^`]*`/g, (text) => text.replace(/\/\*.*?\*\//gs, "").replace(/\s+/g, " ").replace(/ ?([{};,]) ?/g, "$1").replaceAll(": ", ":").replaceAll(";}", "}")), map: null };
    },
  };
}

/** The titles of all tours, as `virtual:titles/LANGUAGE`: a list of them needs no tour. */
function titles(): Plugin {
  const name = "virtual:titles/";
  return {
    name: "titles",
    resolveId: (id) => (id.startsWith(name) ? `\0${id}` : undefined),
    load(id) {
      if (!id.startsWith(`\0${name}`)) return undefined;
      const files = readdirSync(CORPUS, { recursive: true, encoding: "utf8" }).filter((file) => /scenarios.*\.txt$|^resp\/p\d.*\.txt$/.test(file)).sort();
      const all = files.map((file) => {
        const path = new URL(file, CORPUS);
        this.addWatchFile(path.pathname);
        const titles = readFileSync(path, "utf8").matchAll(/^(?:# )?title (\S+) (.*)$/gm);
        return [file.replace("scenarios/", "").replace(/\.txt$/, ""), [...titles].find(([, language]) => id.endsWith(`/${language}`))?.[2]];
      });
      return `export default ${JSON.stringify(Object.fromEntries(all))}`;
    },
  };
}
