// Joins modules into fewer files, because Node spends more time on finding and linking a file than on running it.
//
// Each module stays in exactly one file, so all entries share their classes and their state. Bundlers drop unused
// files more reliably than unused statements, so only modules that are used together are joined.
//
// esbuild's own splitting is not used, because it joins all that an entry imports. That makes a bundle with only
// `keySlot` from `quorate/cluster` 14% larger, and it shows users classes with names such as `_Router`.
import { posix } from "node:path";
import { build } from "esbuild";

/** The entries that take in the modules which no other entry reaches. */
const JOINED_ENTRIES = ["node.js", "etcd.js", "testing.js"];

/** Files that replace modules which several entries share. The names that a file's modules export must differ. */
const SHARED_FILES = {
  "joined/base.js": ["instance", "json", "check", "call", "argument", "scratch", "secrets", "client/options"],
  "joined/telemetry.js": ["telemetry", "client/constants"],
  "joined/values.js": ["resp/value", "resp/shape"],
  "joined/reader.js": ["resp/limits", "resp/long", "resp/text", "resp/token", "resp/tape", "resp/reader"],
  "joined/revision.js": ["revision/wasm", "revision/codec", "revision/call"],
  "joined/client.js": ["client/wasm", "client/error", "client/inbox", "client/reports", "client/machine"],
};

const RELATIVE_IMPORT = /(?<=^(?:import|export|\} from)\b[^"\n]*")\.[^"]+(?=";$)/gm;

/** Takes a map from paths to ES modules, and returns another with fewer files. */
export async function joinModules(modules, entries) {
  const roots = new Map(modules);
  /** The file that each module moves to. */
  const homes = new Map();
  for (const entry of JOINED_ENTRIES) {
    const others = entries.filter((other) => other !== entry);
    const shared = reachable(others, modules);
    for (const file of reachable([entry], modules)) if (!shared.has(file)) homes.set(file, entry);
  }
  for (const [home, names] of Object.entries(SHARED_FILES)) {
    for (const name of names) homes.set(`${name}.js`, home);
    homes.set(home, home);
    roots.set(home, names.map((name) => `export * from "${specifier(home, `${name}.js`)}";\n`).join(""));
  }

  const files = new Map();
  for (const [file, code] of modules) if (!homes.has(file)) files.set(file, redirectImports(file, code, homes));
  await Promise.all(
    Array.from(new Set(homes.values()), async (home) => files.set(home, await bundle(home, roots, homes))),
  );
  return files;
}

/** Returns the modules that the entries import, directly or not, and the entries themselves. */
function reachable(entries, modules) {
  const found = new Set(entries);
  for (const file of found) {
    for (const [path] of modules.get(file)?.matchAll(RELATIVE_IMPORT) ?? []) found.add(resolve(file, path));
  }
  return found;
}

function redirectImports(file, code, homes) {
  return code.replace(RELATIVE_IMPORT, (path) => {
    const home = homes.get(resolve(file, path));
    if (home === undefined) return path;
    if (code.includes(`export * from "${path}"`)) throw new Error(`${file} would export all of ${home}`);
    return specifier(file, home);
  });
}

/** Returns the code of the file `home`. */
async function bundle(home, modules, homes) {
  const plugin = {
    name: "join",
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /./ }, ({ path, importer, kind }) => {
        if (kind !== "entry-point" && !path.startsWith(".")) return { path, external: true };
        const file = resolve(importer, path);
        if (homes.get(file) === home) return { path: file, namespace: "quorate" };
        return { path: specifier(home, homes.get(file) ?? file), external: true };
      });
      onLoad({ filter: /./ }, ({ path }) => ({ contents: modules.get(path) }));
    },
  };
  const { outputFiles } = await build({
    entryPoints: [home],
    bundle: true,
    format: "esm",
    target: "es2022",
    plugins: [plugin],
    write: false,
  });
  return restoreDeclarations(outputFiles[0].text);
}

/**
 * Undoes two changes that esbuild makes in bundles. It names a class that refers to itself `_Name`, which users would
 * see. And it declares with `var`, which V8 does not treat as a constant, unlike a `let` that is never assigned again.
 */
function restoreDeclarations(code) {
  const classes = new Set(Array.from(code.matchAll(/^var (\w+) = class _\1\b/gm), ([, name]) => name));
  const named = code.replace(/\b_(\w+)/g, (word, name) => (classes.has(name) ? name : word));
  const declared = named.replace(/^var (\w+) = class \1\b/gm, "class $1");
  // An enum reads its own variable before that is initialized.
  return declared.replace(/^var (?!\w+ = \/\* @__PURE__ \*\/ \(\()/gm, "let ");
}

function resolve(importer, path) {
  return posix.join(posix.dirname(importer), path);
}

function specifier(importer, file) {
  const path = posix.relative(posix.dirname(importer), file);
  return path.startsWith(".") ? path : `./${path}`;
}
