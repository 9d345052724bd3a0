// Writes the reference of the installed package into the folder that is named. TypeDoc needs an older TypeScript than the package is built with.
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { Application } from "typedoc";

const installed = (path) => fileURLToPath(new URL(`../../tests/node_modules/quorate/${path}`, import.meta.url));
const entries = Object.entries(JSON.parse(readFileSync(installed("package.json"), "utf8")).exports).filter(([, { types }]) => types);
const typedoc = await Application.bootstrap({
  entryPoints: entries.map(([, { types }]) => installed(types)).sort((a, b) => /slim|index/.test(a) - /slim|index/.test(b)),
  tsconfig: fileURLToPath(new URL("tsconfig.json", import.meta.url)),
  readme: installed("README.md"),
  projectDocuments: [process.argv[3]],
  name: "Quorate",
  externalPattern: ["**/typescript/lib/**"],
  excludeExternals: true,
  disableSources: true,
});
const project = await typedoc.convert();
// A module goes by the name that imports it.
for (const [entry, { types }] of entries) project.getChildByName([types.slice("./dist/".length, -".d.ts".length)]).name = `quorate${entry.slice(1)}`;
await typedoc.generateDocs(project, process.argv[2]);
