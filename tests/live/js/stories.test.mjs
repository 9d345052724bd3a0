// The stories of `tests/live/stories/client.txt`, with `quorate/node`. What a step means stands there.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "quorate/node";

const { CI, QUORATE_CUT_PORT: cut, QUORATE_REDIS_PORT: port } = process.env;
const skip = port && cut ? false : "SKIPPED: QUORATE_REDIS_PORT or QUORATE_CUT_PORT is not set: `cargo xtask test` has a redis-server and a proxy there";
if (skip && CI === "true") throw new Error(skip);
if (skip) console.error(skip);

const [, ...stories] = readFileSync(new URL("../stories/client.txt", import.meta.url), "utf8").split("\n# ");
assert.notEqual(stories.length, 0);
const me = `story${process.pid}`;
const names = { HOST: `127.0.0.1:${port}`, CUT: `127.0.0.1:${cut}`, ME: me };

/** As Python and the corpus write it: a space behind commas. */
function shown(reply) {
  return Array.isArray(reply) ? `[${reply.map(shown).join(", ")}]` : JSON.stringify(reply);
}

function ended(asked) {
  return asked.then(
    (reply) => `= ${shown(reply)}`,
    (error) => `! ${error.code}`,
  );
}

class Story {
  clients = {};
  sessions = {};
  messages = {};
  later = {};
  close = () => {};

  async step(line) {
    const [name, kind, ...rest] = line.split(" ");
    if (name === "client") {
      this.clients[kind] = connect(rest[0]);
      return;
    }
    const redis = this.clients[name];
    const sign = line.includes(" ! ") ? "!" : "=";
    const [said, wanted] = line.split(` ${sign} `);
    const asked = said.split(" ").slice(2).join(" ").split("; ").map((command) => command.split(" "));
    let told;
    switch (kind) {
      case "later":
        this.later[name] = ended(redis.call(...rest));
        return;
      case "login":
        redis.login(rest[1], { username: rest[0] });
        return;
      case "hears":
        this.messages[name] = await redis.subscribe(rest[0]);
        return;
      case "heard":
        assert.equal((await this.messages[name].next()).value.payload, rest[0]);
        return;
      case "until": {
        const [command, text] = rest.join(" ").split(" ~ ");
        for (;;) {
          const reply = shown(await redis.call(...command.split(" ")));
          if (text.split(" ").every((word) => reply.includes(word))) return;
          await sleep(10);
        }
      }
      case "counts":
        await count(redis, rest[0], Number(rest[1]));
        return;
      case "ends":
        told = this.later[name];
        break;
      case "own":
        this.sessions[name] ??= await new Promise((begun) => {
          void redis.session((own) => {
            begun(own);
            return new Promise((over) => (this.close = over));
          });
        });
        told = ended(this.sessions[name].call(...asked[0]));
        break;
      case "all":
        told = ended(redis.pipeline(asked, { throwOnError: false }));
        break;
      case "once":
        told = ended(redis.transaction(asked, { throwOnError: false }));
        break;
      default:
        told = ended(redis.call(...said.split(" ").slice(1)));
    }
    const reply = await told;
    if (wanted !== "*") assert.equal(reply, `${sign} ${wanted}`, line);
  }
}

async function count(redis, key, times) {
  let done = 0;
  let unknown = 0;
  while (done < times) {
    try {
      await redis.call("INCR", key);
      done += 1;
    } catch ({ mayBeDone }) {
      unknown += mayBeDone;
    }
  }
  const seen = Number(await redis.get(key));
  assert.ok(done <= seen && seen <= done + unknown, `${done} <= ${seen} <= ${done + unknown}`);
  assert.ok(unknown > 0, "no connection was cut where it matters");
}

describe("stories", { skip, timeout: 60_000 }, () => {
  let admin;
  before(async () => {
    admin = connect(`redis://${names.HOST}/9`);
    await admin.call("ACL", "SETUSER", me, "reset", "on", ">first", "~*", "&*", "+@all");
  });
  after(async () => {
    await admin.call("FLUSHDB");
    await admin.call("ACL", "DELUSER", me);
    admin.close();
  });

  for (const text of stories) {
    const [title, ...lines] = text.split("\n");
    test(title, async () => {
      const story = new Story();
      try {
        for (const line of lines.filter(Boolean)) await story.step(line.replace(/HOST|CUT|ME(?=[:@ ]|$)/gu, (name) => names[name]));
      } finally {
        story.close();
        for (const redis of Object.values(story.clients)) redis.close();
      }
    });
  }
});
