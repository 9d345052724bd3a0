// What a process loads before its first result. Node spends more time on finding and linking a file than on running it.
import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { Servers } from "quorate/testing";

const TESTS = fileURLToPath(new URL("..", import.meta.url));
const require = createRequire(import.meta.url);
const servers = await Servers.start("redis");
after(() => servers.close());

/** The most files of the package that each entry may load. */
const MAX_FILES = {
  quorate: 21,
  "quorate/resp": 16,
  "quorate/node": 10,
  "quorate/etcd": 20,
  "quorate/testing": 11,
  "quorate/compat/ioredis": 16,
  "quorate/compat/redis": 16,
};

/** Runs `program` in a new process. Returns the package's files, Node's modules and the sizes of the WebAssembly that it loaded. */
async function observe(program, flags = []) {
  const source = `
    const seen = { files: [], compiled: [] };
    const inspector = new (process.getBuiltinModule("node:inspector").Session)();
    inspector.connect();
    inspector.on("Debugger.scriptParsed", ({ params }) => seen.files.push(...params.url.split("/quorate/dist/").slice(1)));
    inspector.post("Debugger.enable");
    WebAssembly.Module = new Proxy(WebAssembly.Module, {
      construct: (Module, [bytes]) => (seen.compiled.push(bytes.byteLength), new Module(bytes)),
    });
    (async () => {
      ${program};
      console.log(JSON.stringify({ ...seen, builtins: process.moduleLoadList }));
    })();`;
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, "--eval", source], {
    cwd: TESTS,
  });
  const seen = JSON.parse(stdout);
  assert.ok(seen.files.length > 0 && seen.builtins.includes("NativeModule fs"), "nothing was observed");
  return seen;
}

function assertNotLoaded({ builtins }, names) {
  assert.deepEqual(
    names.filter((name) => builtins.includes(`NativeModule ${name}`)),
    [],
  );
}

for (const [type, load] of [
  ["module", "await import"],
  ["commonjs", "require"],
]) {
  test(`the first reply needs only the client's WebAssembly, and no TLS: ${type}`, async () => {
    const seen = await observe(
      `const redis = (${load}("quorate/node")).connect("${servers.url}"); await redis.ping(); redis.close()`,
      [`--input-type=${type}`],
    );
    assert.deepEqual(seen.compiled, [statSync(require.resolve("quorate/client.wasm")).size]);
    assertNotLoaded(seen, ["tls", "http2", "zlib"]);
    assert.ok(seen.files.length <= MAX_FILES["quorate/node"], seen.files.join(" "));
  });
}

for (const [entry, limit] of Object.entries(MAX_FILES)) {
  test(`${entry} loads few files, and neither TLS nor HTTP`, async () => {
    const seen = await observe(`await import("${entry}")`);
    assert.ok(seen.files.length <= limit, `${seen.files.length} files: ${seen.files.join(" ")}`);
    assertNotLoaded(seen, ["tls", "http", "http2"]);
  });
}

// Without addons, Node selects the same modules as a bundler.
test("Node unpacks embedded WebAssembly natively", async () => {
  const program = 'new (await import("quorate/resp")).Decoder()';
  const native = await observe(program, ["--no-addons"]);
  assert.equal(native.compiled.length, 1);
  assert.ok(native.builtins.includes("NativeModule zlib"));
  const portable = await observe(`delete process.getBuiltinModule; ${program}`, ["--no-addons"]);
  assert.deepEqual(portable.compiled, native.compiled);
  assertNotLoaded(portable, ["zlib"]);
});

test("a deployment without the .wasm files uses the embedded copies", (t) => {
  const project = mkdtempSync(join(tmpdir(), "quorate-traced-"));
  t.after(() => rmSync(project, { recursive: true }));
  const filter = (path) => !path.endsWith(".wasm");
  cpSync(dirname(require.resolve("quorate/package.json")), join(project, "node_modules/quorate"), {
    recursive: true,
    filter,
  });
  const source = 'console.log((await import("quorate/client")).scriptHash(""))';
  const output = execFileSync(process.execPath, ["--input-type=module", "--eval", source], {
    cwd: project,
    encoding: "utf8",
  });
  assert.equal(output, "da39a3ee5e6b4b0d3255bfef95601890afd80709\n");
});

test("a stub of readFileSync does not replace the WebAssembly", () => {
  const source = `const fs = process.getBuiltinModule("node:fs"), read = fs.readFileSync;
    fs.readFileSync = (path, ...rest) => (String(path).endsWith(".wasm") ? "{}" : read(path, ...rest));
    console.log((await import("quorate/client")).scriptHash("").length)`;
  const options = { cwd: TESTS, encoding: "utf8" };
  assert.equal(execFileSync(process.execPath, ["--input-type=module", "--eval", source], options), "40\n");
});

test("a tracer finds the module that reads the .wasm files, and a bundle does not have it", async () => {
  const { build } = createRequire(new URL("../../bindings-js/package.json", import.meta.url))("esbuild");
  const stdin = { contents: 'export * from "quorate/node";', resolveDir: TESTS };
  const has = ({ inputs }) => Object.keys(inputs).some((path) => path.endsWith("/client.file.js"));
  // Bun's bundler sets `node-addons` even for browsers, and tracers set `module-sync`.
  for (const conditions of [[], ["node-addons"], ["module-sync"]]) {
    const options = { bundle: true, platform: "node", conditions, format: "cjs", metafile: true, write: false };
    const { metafile } = await build({ stdin, ...options });
    assert.deepEqual([metafile, ...Object.values(metafile.outputs)].map(has), [true, false], conditions.join());
  }
});

test("a bundle that is built with Node's own conditions has the embedded copy", async (t) => {
  const { build } = createRequire(new URL("../../bindings-js/package.json", import.meta.url))("esbuild");
  const folder = mkdtempSync(join(tmpdir(), "quorate-bundled-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const contents = 'import { scriptHash } from "quorate/client"; console.log(scriptHash("").length);';
  const options = { bundle: true, platform: "node", conditions: ["module-sync", "node-addons"] };
  for (const [format, name] of Object.entries({ esm: "bundle.mjs", cjs: "bundle.cjs" })) {
    const outfile = join(folder, name);
    await build({ stdin: { contents, resolveDir: TESTS }, format, outfile, ...options });
    assert.equal(execFileSync(process.execPath, [outfile], { encoding: "utf8" }), "40\n");
  }
});

test("joining files renames no exported class or function", async () => {
  const { exports } = JSON.parse(readFileSync(require.resolve("quorate/package.json"), "utf8"));
  for (const entry of [
    ...Object.keys(exports).filter((path) => path.endsWith("slim")),
    "./node",
    "./etcd",
    "./testing",
  ]) {
    for (const [name, value] of Object.entries(await import(`quorate${entry.slice(1)}`))) {
      if (typeof value === "function") assert.equal(value.name, name, entry);
    }
  }
});
