// Installing the drop-ins in applications of many layouts: each is in use, or says that it is not.
import assert from "node:assert/strict";
import { exec } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import process from "node:process";
import { after, describe, test } from "node:test";
import { URL, fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { isActive } from "quorate/compat/node-redis";
import { RequestDecoder, encode } from "quorate/resp";

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url));
const TOOLS = path("../../bindings-js/node_modules");
const PAGE = readFileSync(path("../../docs/clients/replace-a-parser.md"), "utf8");
const [, EXAMPLE, OUTPUT] = PAGE.match(/```js\n(.*?)```\s+```text\n(.*?)```/s);
const RECIPES = [...PAGE.matchAll(/^\$ npx (esbuild .*?)(?: +#.*)?$/gm)].map(([, line]) => line);

// Its reply to GET shows which parser reads, whatever `isActive` says: only Quorate refuses this integer.
const server = createServer((socket) => {
  const decoder = new RequestDecoder();
  socket
    .on("error", () => {})
    .on("data", (chunk) => {
      decoder.feed(chunk);
      for (const {
        args: [name, argument],
      } of decoder.pollAll()) {
        const replies = {
          HELLO: "%1\r\n+proto\r\n:3\r\n",
          INFO: encode("loading:0"),
          PING: encode(argument ?? "PONG"),
          INCR: "-ERR no\r\n",
          GET: ":12a\r\n",
        };
        socket.write(replies[name.toUpperCase()] ?? "+OK\r\n");
      }
    });
}).listen(0, "127.0.0.1");
await once(server, "listening");
const scratch = mkdtempSync(join(tmpdir(), "quorate-drop-ins-"));
after(() => {
  server.close();
  rmSync(scratch, { recursive: true });
});

/** The name that an application imports, the package that stands for it, and the drop-in's entry. */
const CLIENTS = [
  ["ioredis", "ioredis4", "ioredis"],
  ["ioredis", "ioredis", "ioredis"],
  ["ioredis", "ioredis6", "ioredis"],
  ["iovalkey", "iovalkey", "ioredis"],
  ["redis", "redis5.0", "redis"],
  ["redis", "redis5", "redis"],
  ["redis", "redis", "redis"],
];

/** Code that creates `client` from `library`. */
function create(name) {
  const address = `host: "127.0.0.1", port: ${server.address().port}`;
  return `const client = ${name === "redis" ? `library.createClient({ socket: { ${address} } })` : `new library({ ${address}, lazyConnect: true })`};`;
}

const REPORT = `
  client.on("error", () => {}).connect().then(async () => {
    const says = await isActive(client);
    const hasClass = await client.incr("k").catch((error) => error instanceof (library.ReplyError ?? library.ErrorReply));
    const refuses = await new Promise((resolve) => client.on("error", () => resolve(true)).get("k").then(() => resolve(false), () => resolve(true)));
    console.log(JSON.stringify({ says, refuses, hasClass }));
    process.exit();
  });`;

const program = (name, entry) =>
  `import { isActive } from "quorate/compat/${entry}"; import library from "${name}"; ${create(name)} ${REPORT}`;

/** Makes an application's folder, with links to packages. */
function application(packages, files) {
  const folder = mkdtempSync(join(scratch, "app-"));
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(path("../node_modules/quorate"), join(folder, "node_modules/quorate"));
  for (const [name, target] of Object.entries(packages))
    symlinkSync(join(TOOLS, target), join(folder, "node_modules", name));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

function run(command, cwd, env = {}) {
  const PATH = [join(TOOLS, ".bin"), dirname(process.execPath), process.env.PATH].join(delimiter);
  return promisify(exec)(command, { cwd, env: { PATH, ...env }, timeout: 60_000 });
}

/** Bundles `app.mjs` with a recipe of the manual, and runs the bundle. */
async function runBundled(recipe, folder, env) {
  await run(recipe, folder, { NODE_PATH: TOOLS });
  // With an alias, the bundle needs no packages.
  if (recipe.includes("--alias")) rmSync(join(folder, "node_modules"), { recursive: true });
  return run(`node ${recipe.match(/--outfile=(\S+)/)[1]}`, folder, env);
}

async function assertActive(running) {
  const { stdout, stderr } = await running;
  assert.deepEqual({ ...JSON.parse(stdout), stderr }, { says: true, refuses: true, hasClass: true, stderr: "" });
}

async function assertInactive(running, warning) {
  const { stdout, stderr } = await running;
  assert.deepEqual(JSON.parse(stdout), { says: false, refuses: false, hasClass: true });
  assert.match(stderr, warning);
}

for (const [name, target, entry] of CLIENTS) {
  const usesRedisParser = ["ioredis4", "ioredis", "iovalkey"].includes(target);
  const module = `quorate/compat/${usesRedisParser ? "redis-parser" : "node-redis"}`;
  const start = (files) => application({ [name]: target }, { "app.mjs": program(name, entry), ...files });

  describe(`${target} as ${name}`, { concurrency: 2 }, () => {
    test("is in use from any working directory", async () => {
      const folder = start();
      await assertActive(run("node app.mjs", folder));
      await assertActive(run(`node "${folder}/app.mjs"`, scratch));
    });

    test("is in use in CommonJS, preloaded", async () => {
      const folder = start({
        "app.cjs": `const library = require("${name}"); const { isActive } = require("${module}"); ${create(name)} ${REPORT}`,
      });
      await assertActive(run(`node --import quorate/compat/${entry} app.cjs`, folder));
    });

    test("install takes the application's folder, and may be repeated", async () => {
      const install = `install("${name}", __dirname); const library = require("${name}"); install("${name}", __filename);`;
      const folder = start({
        "app.cjs": `const { install, isActive } = require("${module}"); ${install} ${create(name)} ${REPORT}`,
      });
      await assertActive(run(`node "${folder}/app.cjs"`, scratch));
    });

    test("a client that was created first is reported", async () => {
      const late = `const library = require("${name}"); ${create(name)} const { isActive } = require("quorate/compat/${entry}"); ${REPORT}`;
      const folder = start({ "app.cjs": late });
      const running = run(`node "${folder}/app.cjs"`, scratch);
      // ioredis 6 creates its decoder when it connects.
      await (target === "ioredis6"
        ? assertActive(running)
        : assertInactive(running, /quorate.*before.*keeps its own parser/));
      if (name === "ioredis" && usesRedisParser)
        await assert.rejects(run("node app.cjs", folder), /ioredis was loaded already/);
    });

    test("a bundled client is reported", async () => {
      await assertInactive(
        run("esbuild app.mjs --bundle --platform=node --outfile=app.cjs --log-level=error && node app.cjs", start()),
        /quorate.* is not in use/,
      );
    });

    for (const recipe of RECIPES.filter((line) => usesRedisParser || !line.includes("--alias"))) {
      test(`is in use after ${recipe}`, async () => {
        await assertActive(runBundled(recipe, start()));
      });

      if (entry !== "ioredis") continue;
      test(`the manual's example runs after ${recipe}`, async () => {
        const example = EXAMPLE.replace("localhost:6379", `127.0.0.1:${server.address().port}`).replace(
          'from "ioredis"',
          `from "${name}"`,
        );
        // ioredis 4 calls `url.parse`, of which Node warns outside `node_modules`.
        const env = target === "ioredis4" ? { NODE_OPTIONS: "--disable-warning=DEP0169" } : {};
        const { stdout, stderr } = await runBundled(recipe, start({ "app.mjs": example }), env);
        assert.deepEqual({ stdout, stderr }, { stdout: OUTPUT, stderr: "" });
      });
    }
  });
}

test("the manual has both recipes for bundlers, in both formats", () => {
  const kinds = RECIPES.map((line) => `${line.match(/--(external|alias)/)[1]} ${line.match(/--format=(\w+)/)?.[1]}`);
  assert.deepEqual(kinds, ["external esm", "external cjs", "alias esm", "alias cjs"]);
});

test("a dependency's own copy of a client is covered, beside other clients", async () => {
  for (const [name, target, entry] of CLIENTS) {
    const others = {
      ioredis: target === "ioredis6" ? "ioredis" : "ioredis6",
      redis: target === "redis" ? "redis5" : "redis",
    };
    const folder = application(others, { "queue/app.mjs": program(name, entry), "queue/node_modules/.keep": "" });
    symlinkSync(join(TOOLS, target), join(folder, "queue/node_modules", name));
    await assertActive(run("node queue/app.mjs", folder));
  }
});

test("a program that keeps running is warned before it exits", async () => {
  const app = `process.on("warning", ({ message }) => (console.log(message), clearInterval(alive))); const alive = setInterval(() => {}, 1000); require("quorate/compat/redis");`;
  const { stdout } = await run("node app.cjs", application({}, { "app.cjs": app }));
  assert.match(stdout, /^quorate\/compat\/redis is not in use[^\n]*\n$/);
});

test("an unsupported version is named by the import, and refused by install", async () => {
  const folder = application(
    {},
    {
      "app.mjs": program("ioredis", "ioredis"),
      "install.cjs": 'require("quorate/compat/node-redis").install("ioredis");',
    },
  );
  const copy = join(folder, "node_modules/ioredis");
  cpSync(join(TOOLS, "ioredis6"), copy, { recursive: true });
  writeFileSync(
    join(copy, "package.json"),
    JSON.stringify({ ...JSON.parse(readFileSync(join(copy, "package.json"), "utf8")), version: "7.0.0" }),
  );
  const refusal = /ioredis 7\.0\.0 is not supported.*4, 5, 6/;
  await assertInactive(run("node app.mjs", folder, { NODE_PATH: TOOLS }), refusal);
  await assert.rejects(run("node install.cjs", folder, { NODE_PATH: TOOLS }), refusal);
});

test("install refuses a client that has the other parser", async () => {
  for (const [module, target, other] of [
    ["node-redis", "ioredis", "redis-parser"],
    ["redis-parser", "ioredis6", "node-redis"],
  ]) {
    const folder = application(
      { ioredis: target },
      { "app.cjs": `require("quorate/compat/${module}").install("ioredis");` },
    );
    await assert.rejects(run("node app.cjs", folder), new RegExp(`call install\\(\\) of quorate/compat/${other}`));
  }
});

test("isActive refuses what it cannot judge", async () => {
  await assert.rejects(isActive(), { name: "ArgumentError" });
  await assert.rejects(isActive({ ping: async () => "QUEUED" }), /QUEUED/);
});
