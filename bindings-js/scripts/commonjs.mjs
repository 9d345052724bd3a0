// Adds dist/cjs for loaders that cannot `require` an ES module, such as Jest's.
//
// All others must keep getting the ES modules, or a program could have two copies of each class. So the manifest offers dist/cjs only under the
// condition `node-addons`, which Jest sets and bundlers do not, and only after `module-sync` (Node) and `bun`.
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { transform } from "esbuild";

/** Honours the export "module.exports", as Node does. Replaces esbuild's getters, on which `jest.spyOn` fails. */
const ENTRY_FOOTER =
  'module.exports = module.exports["module.exports"] ?? Object.defineProperty({ ...module.exports }, "__esModule", { value: true });';
/** Jest's copy of `process` prints no warnings, and its `nextTick` stops under fake timers. */
const REAL_PROCESS = 'require("node:vm").runInThisContext("process")';

/** Converts the ES modules in `dist`. The result shares their declarations and their WebAssembly files. */
export async function addCommonJs(dist, entries, modules) {
  const read = (file) => readFileSync(join(dist, file), "utf8");
  const write = (file, text) => {
    mkdirSync(dirname(join(dist, "cjs", file)), { recursive: true });
    writeFileSync(join(dist, "cjs", file), text);
  };
  const convert = async (file) => {
    const source = read(file).replace(/from "#(\w+)"/g, `from "./${posix.relative(dirname(file), "embedded")}/$1.js"`);
    const footer = entries.includes(file.replace(/\.js$/, "")) ? ENTRY_FOOTER : "";
    const { code } = await transform(source, { format: "cjs", target: "es2022", banner: '"use strict";', footer });
    write(file, file === "node.js" ? code.replaceAll('loadBuiltin("node:process")', REAL_PROCESS) : code);
  };
  const isConverted = (file) => /\.c?js$/.test(file) && !file.startsWith("embedded") && file !== "inflate.js";
  await Promise.all(readdirSync(dist, { recursive: true }).filter(isConverted).map(convert));
  for (const name of modules) {
    // Unlike `require`, this is not affected by `jest.mock("fs")`.
    write(
      `embedded/${name}.js`,
      `exports.${name} = () => process.getBuiltinModule("node:fs").readFileSync(__dirname + "/../../${name}.wasm");\n`,
    );
  }
  for (const entry of entries) {
    const from = posix.relative(dirname(`cjs/${entry}`), `${entry}.js`);
    const names = /^export default /m.test(read(`${entry}.d.ts`)) ? ["*", "{ default }"] : ["*"];
    write(
      `${entry}.d.ts`,
      names
        .map((name) => `// @ts-ignore: only the types come from an ES module.\nexport ${name} from "${from}";\n`)
        .join(""),
    );
  }
  // For bundlers: publint expects the main entry to have the format of its declarations.
  write("../index.cjs", 'module.exports = require("./index.js");\n');
  write("package.json", '{ "type": "commonjs" }\n');
}
