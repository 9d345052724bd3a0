// Makes dist/ of ts/ and of what wasm-bindgen left in pkg/ (target web, with the reset function, without a default path):
// JavaScript, declarations, the WebAssembly as a file and, for the entries that need no init, as text.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { deflateRaw } from "node:zlib";
import { build, transform } from "esbuild";
import { addCommonJs } from "./commonjs.mjs";
import { modulesForNode } from "./from-file.mjs";
import { joinModules } from "./join.mjs";

const root = resolve(dirname(fileURLToPath(import.meta.url)), "..");
const [ts, pkg, dist, tools] = ["ts", "pkg", "dist", "scripts/node_modules"].map((folder) => join(root, folder));
const entries = ["index", "slots", "resp", "client", "client-slim", "node", "etcd", "testing", "gateway", "compat/redis-parser", "compat/ioredis", "compat/node-redis", "compat/redis", "compat/cluster-key-slot", "cluster", "cluster-slim", "cluster-node", "cluster-node-slim", "slim", "raft", "raft-slim", "revision", "revision-slim", "sentinel", "sentinel-slim", "replication", "replication-slim", "sim", "sim-slim", "trace", "trace-slim"];
/** The modules: each is the WebAssembly of some entries, so that nobody loads what they do not import. */
const modules = ["quorate", "client", "cluster", "node", "gateway", "raft", "revision", "sentinel", "sim", "trace"];

rmSync(dist, { recursive: true, force: true });
await Promise.all([runTsc("tsconfig.json"), runTsc("tsconfig.portable.json"), compile(), ...modules.map(embed)]);
write(join(dist, "compat/redis-parser.cjs"), read(join(ts, "compat/redis-parser.cjs")));
await addFflate();
write(join(dist, "LICENSE-fflate"), read(join(tools, "fflate/LICENSE")));
// Worlds of Raft alone, behind the same glue: for pages that have to load fast.
writeFileSync(join(dist, "sim-raft.wasm"), readFileSync(join(root, "pkg/sim-raft/sim_bg.wasm")));
for (const [folder, license] of [[root, "LICENSE-MIT"], [root, "LICENSE-APACHE"], [dist, "LICENSE-THIRD-PARTY"]]) {
  if (existsSync(join(root, "..", license))) write(join(folder, license), read(join(root, "..", license)));
}
prune();
await addCommonJs(dist, entries, modules);

/** Checks the types. The main configuration also writes the declarations. */
async function runTsc(configuration) {
  const [status] = await once(spawn(process.execPath, [join(tools, "typescript/bin/tsc"), "-p", join(root, configuration)], { stdio: "inherit" }), "exit");
  if (status !== 0) fail("tsc failed");
}

/** Writes the ES modules. */
async function compile() {
  const scripts = await Promise.all(sources(ts).map(async (file) => [file.replaceAll(sep, "/").replace(/\.ts$/, ".js"), await script(read(join(ts, file)), "ts")]));
  for (const [file, code] of await joinModules(new Map(scripts), entries.map((entry) => `${entry}.js`))) write(join(dist, file), code);
}

/** Defines the function `loadFflate`, which ts/inflate.ts declares. */
async function addFflate() {
  const stdin = { contents: 'export { inflateSync } from "fflate/browser";', resolveDir: dirname(tools) };
  const { outputFiles } = await build({ stdin, bundle: true, format: "iife", globalName: "library", target: "es2022", write: false });
  appendFileSync(join(dist, "inflate.js"), `function loadFflate() {\n${outputFiles[0].text}return library;\n}\n`);
}

/** Puts a module in: its glue, its bytes as a file and, for the entries that need no init, as text. */
async function embed(name) {
  const glue = read(join(pkg, `${name}.js`));
  const wasm = readFileSync(join(pkg, `${name}_bg.wasm`));
  if (!glue.includes("export function __wbg_instantiate")) fail(`pkg/${name}.js has no __wbg_instantiate: generate it with xtask/glue`);
  if (/new URL\(/.test(glue)) fail(`pkg/${name}.js loads a file of its own: run wasm-bindgen without a default module path`);
  write(join(dist, `raw/${name}.js`), await script(glue, "js"));
  // Only a release is worth the slowest level.
  const packed = (await promisify(deflateRaw)(wasm, { level: process.env.QUORATE_DIST ? 4 : 9, chunkSize: wasm.length })).toString("base64");
  write(join(dist, `embedded/${name}.js`), `import { unpack } from "../inflate.js";\nexport const ${name} = () => unpack("${packed}", ${wasm.length});\n`);
  for (const [file, code] of modulesForNode(name)) write(join(dist, "embedded", file), code);
  // Where no WebAssembly may be compiled while a program runs, it is compiled before, and an import gives the module.
  write(join(dist, `embedded/${name}.workerd.js`), `import module from "../${name}.wasm";\nexport const ${name} = () => module;\n`);
  writeFileSync(join(dist, `${name}.wasm`), wasm);
}

function sources(folder) {
  return readdirSync(folder, { recursive: true }).filter((file) => file.endsWith(".ts") && !file.endsWith(".d.ts"));
}

/** The comments stand in the declarations, where editors show them. */
async function script(source, loader) {
  const { code } = await transform(source, { loader, format: "esm", target: "es2022", treeShaking: true, legalComments: "none" });
  // esbuild keeps the comments of class members, whose tags are expanded only in the declarations.
  const bare = code.replace(/^ *\/\*\*[^]*?\*\/\n/gm, "");
  // dist/ has the glue in it, and pkg/ is beside ts/.
  return bare.replace(/"\.\.\/((?:\.\.\/)*)pkg\/(\w+)\.js"/, (_, up, name) => `"${up || "./"}raw/${name}.js"`);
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
