// What the test's page runs: the whole corpus, slots, a Raft group, sentinels, clients of etcd and simulated worlds, on the package as bundled for a browser.
import * as codec from "quorate";
import * as cluster from "quorate/cluster";
import * as sim from "quorate/sim";
import { init, prepareReplace, replace } from "quorate/sim/slim";
import { answers, parse } from "../js/corpus.mjs";
import { consumers } from "../js/etcd.mjs";
import { Group } from "../js/raft-group.mjs";
import { differences } from "../js/scenarios.mjs";
import { sentinels } from "../js/sentinel-net.mjs";

const api = { ...codec, ...cluster };

/** Runs the cases of all files and returns how many there were, and what differed. */
globalThis.runCorpus = (files) => {
  const report = { cases: 0, answers: 0, failures: [] };
  for (const [name, text] of Object.entries(files)) {
    for (const each of parse(text)) {
      report.cases += 1;
      try {
        for (const answer of answers(api, each)) {
          report.answers += 1;
          if (answer.join("\n") !== each.expected.join("\n")) {
            report.failures.push(`${name}:${each.line}: expected ${each.expected.join("\n").slice(0, 300)}, found ${answer.join("\n").slice(0, 300)}`);
            break;
          }
        }
      } catch (error) {
        report.failures.push(`${name}:${each.line}: ${error.stack}`);
      }
    }
  }
  return report;
};

/** Slots of texts, short and long, as what the page's own TextEncoder sends. */
globalThis.runSlots = (texts) => texts.map((text) => [api.keySlot(text), api.keySlot(new TextEncoder().encode(text)), api.keySlot(`{${text}}${"x".repeat(400)}`)]);

/** What a visitor's first lines do. */
globalThis.runFirstLines = () => {
  const decoder = new api.Decoder();
  decoder.feed(api.encode(["é", "x".repeat(5000), 2n ** 60n, 1.5]));
  const [[accented, long, large, half]] = decoder.pollAll();
  decoder.free();
  return [accented, long.length, String(large), half, new TextDecoder().decode(api.encodeCommand("SET", "ключ", 1))];
};

/** Runs a Raft group, and returns the hash of each member's state. */
globalThis.runGroup = () => {
  const group = new Group(3, { trace: true });
  group.elect(2).propose("é");
  group.tick(25);
  const hashes = group.hashes().map(String);
  group.free();
  return hashes;
};

/** Runs a scenario, and returns what is wrong with how it went. */
globalThis.runScenario = (scenario) => differences(sim, scenario);

/** Runs three sentinels through a failover, and returns the hash of each one's state. */
globalThis.runSentinels = () => sentinels();

/** Runs clients of etcd against a store, and returns what they said and the hash of each one's state. */
globalThis.runConsumers = () => consumers();

/** Replaces the simulator by a module that is too large to instantiate synchronously, and returns the outcome of each step. */
globalThis.runOversized = async (base64) => {
  const outcome = (act) => {
    try {
      act();
      return "ok";
    } catch (error) {
      return error.name;
    }
  };
  const elect = () => sim.World.fromScript("raft\nuntil leader != none").run();
  const module = await WebAssembly.compile(Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0)));
  const old = new sim.World("raft");
  const found = { synchronously: outcome(() => replace(module)) };
  const swap = await prepareReplace(module);
  found.oldWorldBeforeSwap = outcome(() => old.ask("leader"));
  swap();
  found.oldWorldAfterSwap = outcome(() => old.ask("leader"));
  const world = new sim.World("raft");
  swap();
  found.afterSecondSwap = outcome(() => world.ask("leader"));

  // The package treats any foreign exception during a call as a trap.
  const { encodeInto } = TextEncoder.prototype;
  TextEncoder.prototype.encodeInto = () => {
    throw new WebAssembly.RuntimeError("unreachable");
  };
  found.trap = outcome(elect);
  TextEncoder.prototype.encodeInto = encodeInto;
  found.worldAfterTrap = outcome(() => world.ask("leader"));
  found.beforeInit = outcome(elect);
  await init(module);
  found.afterInit = outcome(elect);
  return found;
};
