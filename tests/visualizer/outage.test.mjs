// Incident reports of outages that are staged on real servers.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Browser } from "./browser.mjs";
import { cluster, etcd, sentinel } from "./outages.mjs";
import { headlines, report, simulated, under } from "./report.mjs";

let browser;
let page;
/** The outages run side by side, and take turns on the page. */
let turn = Promise.resolve();
before(async () => {
  browser = await Browser.start();
  page = await browser.open({ still: true });
});
after(() => browser?.close());

/**
 * Stages an outage and checks its report. `expected` receives the servers' names, and returns patterns: for the last headlines, for the
 * cause, for the text under each heading, for text that must not appear, and for the end of the simulation, which is offered only if there
 * is a pattern.
 */
function outage(name, stage, expected) {
  test(name, async (context) => {
    const staged = await stage(context);
    const checked = turn.then(async () => {
      const { last, cause, never, simulation, ...sections } = expected(staged);
      const text = await report(page, staged.logs);
      const found = await headlines(page);
      // A busy machine can add an election before the staged event.
      for (const pattern of last)
        assert.ok(
          found.slice(-last.length).some((headline) => new RegExp(pattern).test(headline)),
          `${pattern} in ${text}`,
        );
      // Without an expected cause, only a busy machine may supply one.
      const causes = await page.locator(".incident").last().locator("h3:not(:last-child)").allInnerTexts();
      assert.match(String(causes), new RegExp(cause ?? "^$|waited for its disk|heartbeats late"), text);
      for (const [heading, pattern] of Object.entries(sections))
        assert.match(await under(page, heading), new RegExp(pattern), text);
      if (never) assert.doesNotMatch(await page.locator(".incident").last().innerText(), never);
      const end = await simulated(page);
      if (simulation) assert.match(end ?? "not offered", simulation);
      else assert.equal(end, undefined);
    });
    turn = checked.catch(() => {});
    await checked;
  });
}

describe("outages", { concurrency: 3 }, () => {
  outage("Sentinel replaces a dead master", sentinel.failover, ({ old, next }) => ({
    last: [`^${next} took over from ${old}$`],
    shown: `considered ${old} down[^]*voted for[^]* s passed from the replica's loss`,
    unknown: "Whether writes were lost",
    simulation: /S2 is the master/,
  }));
  outage("two of three sentinels are dead", sentinel.noMajority, ({ old }) => ({
    last: [`^${old} .*too few sentinels`],
    inferred: "No majority: 2 of the 3",
    simulation: /master is down/,
  }));
  outage("no replica is fit", sentinel.noFitReplica, ({ old }) => ({
    last: [`^No replica was fit to replace ${old}$`],
    checks: "slave-priority",
    simulation: /master is down/,
  }));
  outage("CONFIG is renamed", sentinel.promotionTimesOut, ({ next }) => ({
    last: [`^The promotion of ${next} .* timed out`],
    checks: "rename-command",
  }));
  outage("SENTINEL FAILOVER", sentinel.planned, ({ old, next }) => ({
    last: [`^${next} took over from ${old} in a planned`],
    unknown: "Whether writes were lost",
    never: /crashed/,
    simulation: /S2 is the master/,
  }));
  outage("a master restarts empty", sentinel.restartsEmpty, ({ old }) => ({
    last: [`^The master ${old} restarted, and .* empty dataset`],
    inferred: "gone from both",
    checks: "appendonly",
  }));
  outage("one sentinel lacks the password", sentinel.oneLacksThePassword, ({ old, sentinels }) => ({
    last: [`^Only one sentinel, ${sentinels[0]}, considered ${old} down`],
    unknown: "was really down",
    checks: "auth-pass",
    never: /failed|lost/,
  }));

  outage("a cluster replaces a dead master", cluster.failover, ({ old, next }) => ({
    last: [`^${next} took over from ${old}$`],
    shown: `voted for ${next}[^]*state was fail for`,
    simulation: /3 masters/,
  }));
  outage("CLUSTER FAILOVER", cluster.planned, ({ old, next }) => ({
    last: [`^${next} took over from ${old} in a planned`],
    inferred: "lost no acknowledged write",
    never: /Whether writes were lost/,
    simulation: /3 masters/,
  }));
  outage("two of three masters die", cluster.twoDeadMasters, () => ({
    last: ["state was fail on(?![^]*[Mm]arked as failed)"],
    checks: "majority of the masters",
    never: /took over/,
  }));
  outage("a master without a replica dies", cluster.noReplica, ({ old }) => ({
    last: [`^${old} failed .* no election`],
    unknown: "had a replica",
    simulation: /^5,46[12] slots have no running master/,
  }));
  outage("a replica dies, then another shard's master", cluster.replicaThenOtherMaster, ({ replica, old, next }) => ({
    last: [`^The replica ${replica} was marked`, `^${next} took over from ${old}$`],
    never: new RegExp(`reach ${replica}`),
    simulation: /3 masters/,
  }));

  // etcd 3.4 logs text by default, and JSON with this flag.
  for (const [format, flags] of [
    ["default log", ""],
    ["JSON log", "--logger zap"],
  ]) {
    const ofEtcd = (name, stage, expected) =>
      outage(`etcd, ${format}: ${name}`, (context) => stage(context, flags), expected);
    ofEtcd("the leader dies", etcd.failover, ({ old, next }) => ({
      last: [`^${next} took over from ${old}$`],
      shown: `could not reach ${old}`,
      simulation: /S[23] (leads|is the leader)/,
    }));
    ofEtcd("move-leader", etcd.planned, ({ old, next }) => ({
      last: [`^${next} took over from ${old} in a planned`],
      cause: `^${old} stepped down to hand leadership to ${next}$`,
      never: /crashed/,
      simulation: /S2 (leads|is the leader)/,
    }));
    ofEtcd("both followers die", etcd.followersDie, ({ survivor }) => ({
      last: [`^${survivor} has no leader, and cannot reach a majority`],
      cause: `^${survivor} stepped down .* could not reach e., e.$`,
      shown: "stepped down",
      never: /failed/,
      simulation: /No majority/,
    }));
    ofEtcd("all die and one returns", etcd.oneOfThreeReturns, ({ survivor }) => ({
      last: [`^${survivor} has no leader`],
      inferred: "No majority: 2 of the 3",
      simulation: /No majority/,
    }));
    ofEtcd("a new cluster is forced", etcd.forcedNewCluster, ({ survivor }) => ({
      last: [`^${survivor} was restarted with --force-new-cluster`],
      inferred: "are gone",
      never: /lost none/,
    }));
    ofEtcd("the quota is exceeded", etcd.noSpace, () => ({
      last: ["NOSPACE"],
      inferred: "refuse puts",
      checks: "alarm disarm",
    }));
    ofEtcd("certificates name another host", etcd.badCertificates, () => ({
      last: ["certificate", "^No leader"],
      cause: "^$|^Certificate errors",
      checks: "alternative names",
    }));
  }
});

test("nothing is logged to the console", () => assert.deepEqual(browser.complaints, []));
