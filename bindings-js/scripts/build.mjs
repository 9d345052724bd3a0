// Makes dist/ of ts/ and of what wasm-bindgen left in pkg/ (target web, with the reset function, without a default path):
// JavaScript file by file, declarations, the WebAssembly as a file and, for the entries that need no init, as text.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { deflateRawSync, gzipSync } from "node:zlib";
import { build, transformSync } from "esbuild";

const root = resolve(dirname(fileURLToPath(import.meta.url)), "..");
const [ts, pkg, dist] = ["ts", "pkg", "dist"].map((folder) => join(root, folder));
const entries = ["index", "slots", "resp", "client", "client-slim", "node", "etcd", "testing", "gateway", "compat/redis-parser", "compat/ioredis", "compat/node-redis", "compat/redis", "compat/cluster-key-slot", "cluster", "cluster-slim", "cluster-node", "cluster-node-slim", "slim", "raft", "raft-slim", "revision", "revision-slim", "sentinel", "sentinel-slim", "replication", "replication-slim", "sim", "sim-slim"];
/**
 * The modules: each is the WebAssembly of some entries, so that nobody loads what they do not import. Here with an entry, and what
 * an application pays for importing that, bundled, minified and compressed.
 */
const modules = {
  quorate: { entry: "index", budget: 64 * 1024 },
  client: { entry: "client", budget: 235 * 1024 },
  cluster: { entry: "cluster", budget: 375 * 1024 },
  node: { entry: "cluster-node", budget: 195 * 1024 },
  gateway: { entry: "gateway", budget: 300 * 1024 },
  raft: { entry: "raft", budget: 120 * 1024 },
  revision: { entry: "revision", budget: 320 * 1024 },
  sentinel: { entry: "sentinel", budget: 375 * 1024 },
  sim: { entry: "sim", budget: 1160 * 1024 },
};

/** What the glue lacks: another module in place of its own. */
const REPLACE = "\nexport function __wbg_replace(module) { wasmModule = module; __wbg_reset_state(); }\n";

rmSync(dist, { recursive: true, force: true });
execFileSync(process.execPath, [join(root, "node_modules/typescript/bin/tsc"), "-p", root], { stdio: "inherit" });
for (const file of sources(ts)) write(join(dist, file.replace(/\.ts$/, ".js")), script(read(join(ts, file)), "ts"));
write(join(dist, "compat/redis-parser.cjs"), read(join(ts, "compat/redis-parser.cjs")));
for (const name of Object.keys(modules)) embed(name);
// Worlds of Raft alone, behind the same glue: for pages that have to load fast.
writeFileSync(join(dist, "sim-raft.wasm"), readFileSync(join(root, "pkg/sim-raft/sim_bg.wasm")));
for (const license of ["LICENSE-MIT", "LICENSE-APACHE"]) {
  if (existsSync(join(root, "..", license))) write(join(dist, license), read(join(root, "..", license)));
}
prune();
// Packages that are only tried on this machine are not made small.
if (!process.env.QUORATE_DIST) await report();

/** Puts a module in: its glue, its bytes as a file and, for the entries that need no init, as text. */
function embed(name) {
  const glue = read(join(pkg, `${name}.js`));
  const wasm = readFileSync(join(pkg, `${name}_bg.wasm`));
  if (!glue.includes("export function __wbg_reset_state")) fail(`pkg/${name}.js has no __wbg_reset_state: run wasm-bindgen with it`);
  if (/new URL\(/.test(glue)) fail(`pkg/${name}.js loads a file of its own: run wasm-bindgen without a default module path`);
  write(join(dist, `raw/${name}.js`), script(glue + REPLACE, "js"));
  const packed = deflateRawSync(wasm, { level: 9 }).toString("base64");
  write(join(dist, `embedded/${name}.js`), `import { unpack } from "../inflate.js";\nexport default () => unpack("${packed}", ${wasm.length});\n`);
  // Where no WebAssembly may be compiled while a program runs, it is compiled before, and an import gives the module.
  write(join(dist, `embedded/${name}.workerd.js`), `import module from "../${name}.wasm";\nexport default () => module;\n`);
  writeFileSync(join(dist, `${name}.wasm`), wasm);
}

function sources(folder) {
  return readdirSync(folder, { recursive: true }).filter((file) => file.endsWith(".ts") && !file.endsWith(".d.ts"));
}

/** The comments stand in the declarations, where editors show them. */
function script(source, loader) {
  const { code } = transformSync(source, { loader, format: "esm", target: "es2022", treeShaking: true, legalComments: "none" });
  // dist/ has the glue in it, and pkg/ is beside ts/.
  return code.replace(/"\.\.\/((?:\.\.\/)*)pkg\/(\w+)\.js"/, (_, up, name) => `"${up || "./"}raw/${name}.js"`);
}

/** Keeps the declarations that can be reached from the entries: the others speak of files that are not here. */
function prune() {
  const kept = new Set();
  const next = entries.map((entry) => join(dist, `${entry}.d.ts`));
  for (const file of next) {
    if (kept.has(file)) continue;
    kept.add(file);
    // What is imported for its effect has no types.
    const text = read(file).replace(/^import "[^"]+";\n/gm, "");
    writeFileSync(file, text);
    for (const [, path] of text.matchAll(/from "(\.[^"]+)\.js"/g)) next.push(resolve(dirname(file), `${path}.d.ts`));
  }
  for (const file of readdirSync(dist, { recursive: true })) {
    const path = join(dist, file);
    if (file.endsWith(".d.ts") && !kept.has(path)) rmSync(path);
  }
}

async function report() {
  for (const [name, { entry, budget }] of Object.entries(modules)) {
    const { outputFiles } = await build({
      entryPoints: [join(dist, `${entry}.js`)],
      bundle: true,
      minify: true,
      format: "esm",
      write: false,
      logLevel: "warning",
    });
    const wasm = readFileSync(join(dist, `${name}.wasm`));
    const [{ contents }] = outputFiles;
    for (const [what, bytes] of [[`${name}.wasm`, wasm], [`a bundle of ${entry}`, contents]]) {
      console.log(`${what}: ${bytes.length} bytes, ${packed(bytes)} compressed`);
    }
    if (packed(contents) > budget) fail(`a bundle of ${entry} must stay below ${budget} bytes compressed`);
  }
}

function packed(bytes) {
  return gzipSync(bytes, { level: 9 }).length;
}

function read(file) {
  if (!existsSync(file)) fail(`${relative(root, file)} is missing: build the WebAssembly first (cargo xtask dist --only js)`);
  return readFileSync(file, "utf8");
}

function write(file, text) {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

function fail(message) {
  console.error(message);
  process.exit(1);
}
