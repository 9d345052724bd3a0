// quorate/trace, on the samples of examples/trace.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { ArgumentError, FreedError, Trace, TraceError, check } from "quorate/trace";

const sample = (name) => readFileSync(new URL(`../../examples/trace/samples/${name}.jsonl`, import.meta.url));

test("the correct sample has evidence for every property", () => {
  const report = check(sample("correct"));
  assert.deepEqual([report.ok, report.violations, report.nodes, report.skippedLines], [true, [], ["1", "2", "3"], 0]);
  assert.deepEqual(
    report.properties.map(({ checks }) => checks > 0),
    Array(5).fill(true),
  );
});

for (const [name, property, cause] of [
  ["forgotten-vote", "election_safety", "double_vote"],
  ["old-term-commit", "leader_completeness", "old_term_commit"],
  ["stale-truncation", "leader_completeness", "truncation"],
]) {
  test(`${name} is found and explained`, () => {
    const text = String(sample(name));
    const report = check([
      { name: "空", text: "" },
      { name, text },
    ]);
    const [first] = report.violations;
    assert.deepEqual([report.ok, first.property, first.cause.kind], [false, property, cause]);
    for (const event of first.events)
      assert.deepEqual([event.file, event.text], [name, text.split("\n")[event.line - 1]]);
    assert.ok(report.text.includes(first.explanation));
  });
}

test("a trace shows its events and its state", () => {
  const trace = new Trace(sample("forgotten-vote"));
  const { at } = trace.check().violations[0];
  assert.deepEqual(
    trace.view(at).nodes.map(({ role, votedFor }) => [role, votedFor]),
    [
      ["leader", "1"],
      ["leader", "2"],
      ["follower", "2"],
    ],
  );
  assert.deepEqual(
    trace.events(at, 2 ** 40).map(({ number, kind }) => [number, kind]),
    [[at, "state"]],
  );
  assert.deepEqual(
    trace.milestones().map(({ term }) => term),
    [1, null, 1],
  );
  trace[Symbol.dispose]();
  assert.throws(() => trace.check(), FreedError);
});

test("a view shows the log around an index", () => {
  const trace = new Trace(
    Array.from({ length: 100 }, (_, index) => JSON.stringify({ raft: "append", node: 1, index, term: 1 })).join("\n"),
  );
  const indexes = (index) => trace.view(99, index).nodes[0].log.map((entry) => entry.index);
  assert.deepEqual([indexes().length, indexes().at(-1), indexes(40).includes(40)], [24, 99, true]);
});

test("a name that looks like a BigInt stays text", () => {
  assert.deepEqual(check('{"raft":"crash","node":"12345678901234567890n"}').nodes, ["12345678901234567890n"]);
});

test("errors are typed, and name a bad line", () => {
  assert.throws(() => check([{ name: "b", text: 'output\n{"raft":"commit","node":1}\n' }]), {
    name: "TraceError",
    code: "invalid_trace",
    file: "b",
    line: 2,
  });
  assert.throws(
    () => check("trace.jsonl"),
    (error) => error instanceof TraceError && error.code === "empty_trace" && error.line === undefined,
  );
  assert.throws(() => check(Array(5_000).fill({ name: "a", text: new Uint8Array(2 ** 20) })), {
    code: "trace_too_large",
  });
  for (const input of [undefined, 1, ["text"], [{ name: 1, text: "" }], [{ name: "a" }]])
    assert.throws(() => check(input), ArgumentError);
});

test("a broken rule without harm is a warning", () => {
  const { ok, warnings, gaps } = check(
    [2, 1].map((index) => JSON.stringify({ raft: "commit", node: 1, index })).join("\n"),
  );
  assert.deepEqual(
    [ok, warnings[0].kind, warnings[0].events[1].line, gaps[0]],
    [true, "commit_went_back", 2, "no_leader"],
  );
});
