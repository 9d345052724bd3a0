// The Node driver's spans and metrics, through OpenTelemetry's SDK and its in-memory exporters.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import process from "node:process";
import { after, before, describe, test } from "node:test";
import { fileURLToPath } from "node:url";
import { Etcd } from "quorate/etcd";
import { Servers as Simulated } from "quorate/testing";
import { freePort } from "./cluster-net.mjs";
import { Servers, failureOf, open, skip } from "./servers.mjs";

const pathOf = (relative) => fileURLToPath(new URL(relative, import.meta.url));
const require = createRequire(pathOf("../../../bindings-js/package.json"));
const { SpanKind, SpanStatusCode, context } = require("@opentelemetry/api");
const { AsyncLocalStorageContextManager } = require("@opentelemetry/context-async-hooks");
const {
  AggregationTemporality,
  InMemoryMetricExporter,
  MeterProvider,
  PeriodicExportingMetricReader,
} = require("@opentelemetry/sdk-metrics");
const { TracerProvider, InMemorySpanExporter, SimpleSpanProcessor } = require("@opentelemetry/sdk-trace");
const names = require("@opentelemetry/semantic-conventions");

context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());

/** Returns a tracer and a meter, and functions that read what they have exported. */
function startSdk(t) {
  const [spans, metrics] = [new InMemorySpanExporter(), new InMemoryMetricExporter(AggregationTemporality.CUMULATIVE)];
  const tracers = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter: spans })] });
  const meters = new MeterProvider({
    readers: [new PeriodicExportingMetricReader({ exporter: metrics, exportIntervalMillis: 3_600_000 })],
  });
  t.after(() => Promise.all([tracers.shutdown(), meters.shutdown()]));
  return {
    telemetry: { tracer: tracers.getTracer("test"), meter: meters.getMeter("test") },
    spans: () => spans.getFinishedSpans(),
    async metrics() {
      await meters.forceFlush();
      return Object.fromEntries(
        metrics
          .getMetrics()
          .at(-1)
          .scopeMetrics[0].metrics.map((metric) => [metric.descriptor.name, metric]),
      );
    },
  };
}

describe("OpenTelemetry", { skip, timeout: 120_000 }, () => {
  let servers, server, common;

  before(async () => {
    servers = new Servers();
    server = await servers.data("user app on >secret-password ~* &* +@all");
    common = {
      [names.ATTR_DB_SYSTEM_NAME]: "redis",
      [names.ATTR_DB_NAMESPACE]: "3",
      [names.ATTR_SERVER_ADDRESS]: "127.0.0.1",
      [names.ATTR_SERVER_PORT]: server.port,
    };
  });
  after(() => servers.stop());

  test("a batch with an error reply is an error", async (t) => {
    const sdk = startSdk(t);
    const redis = open(t, server.url, { telemetry: sdk.telemetry });
    for (const batch of [redis.pipeline(), redis.multi()])
      await assert.rejects(batch.set("text", "a").lPush("text", "b").exec());
    const failures = sdk.spans().map((span) => [span.status.code, span.attributes[names.ATTR_ERROR_TYPE]]);
    assert.deepEqual(failures, Array(2).fill([SpanStatusCode.ERROR, "WRONGTYPE"]));
  });

  test("a command is a client span under the active one, and a duration in seconds", async (t) => {
    const sdk = startSdk(t);
    const redis = open(t, `${server.url}/3`, { telemetry: sdk.telemetry });
    const parent = await sdk.telemetry.tracer.startActiveSpan("request", (span) =>
      redis.call("blpop", "empty", 0.05).then(() => span),
    );
    const [span] = sdk.spans();
    const attributes = {
      ...common,
      [names.ATTR_DB_OPERATION_NAME]: "BLPOP",
      [names.ATTR_NETWORK_PEER_ADDRESS]: "127.0.0.1",
      [names.ATTR_NETWORK_PEER_PORT]: server.port,
    };
    assert.deepEqual(
      [span.name, span.kind, span.status.code, span.attributes],
      ["BLPOP", SpanKind.CLIENT, SpanStatusCode.UNSET, attributes],
    );
    assert.equal(span.parentSpanContext.spanId, parent.spanContext().spanId);
    const { descriptor, dataPoints } = (await sdk.metrics())[names.METRIC_DB_CLIENT_OPERATION_DURATION];
    const [{ value }] = dataPoints;
    assert.deepEqual(
      [descriptor.unit, dataPoints[0].attributes, value.count, value.buckets.boundaries[0]],
      ["s", attributes, 1, 0.001],
    );
    assert.ok(Math.abs(value.sum - (span.duration[0] + span.duration[1] / 1e9)) < 10, `${value.sum}`);
  });

  test("every kind of call has one span with its name", async (t) => {
    const sdk = startSdk(t);
    const redis = open(t, server.url, { telemetry: { tracer: sdk.telemetry.tracer } });
    await redis.get("a");
    await redis.call("CONFIG", "GET", "port");
    assert.deepEqual(await redis.pipeline([["GET", "a"].values(), ["GET", "b"]].values()), [null, null]);
    await redis.pipeline([["PING"], ["GET", "a"], ["GET", "b"]]);
    await redis.transaction([["INCR", "n"]]);
    await redis.multi().incr("n").get("n").exec();
    await redis.script("return 1").run();
    await redis.session((own) => own.call("WATCH", "a"));
    await redis.callOnEach("all", "DBSIZE");
    assert.deepEqual(
      sdk
        .spans()
        .map(({ attributes }) =>
          [attributes[names.ATTR_DB_OPERATION_NAME], attributes[names.ATTR_DB_OPERATION_BATCH_SIZE]].join(" ").trim(),
        ),
      ["GET", "CONFIG GET", "PIPELINE GET 2", "PIPELINE 3", "MULTI INCR", "MULTI 2", "EVALSHA", "WATCH", "DBSIZE"],
    );
    assert.equal(sdk.spans()[6].attributes[names.ATTR_DB_STORED_PROCEDURE_NAME], redis.script("return 1").sha);
  });

  test("a failure has its code, but no key, value or password", async (t) => {
    const sdk = startSdk(t);
    const redis = open(t, `redis://app:secret-password@${server.address}`, { telemetry: sdk.telemetry });
    const closed = await freePort();
    await redis.set("secret-key", "secret-value");
    assert.match((await failureOf(redis.call("NOSUCH", "secret-key"))).message, /secret-key/);
    await failureOf(redis.call("LPUSH", "secret-key", "secret-value"));
    await failureOf(redis.call("AUTH secret-password"));
    await failureOf(redis.call("CONFIG", "secret-key"));
    await failureOf(redis.script("return redis.error_reply(ARGV[1] .. ' is wrong')").run({ arguments: ["SECRET"] }));
    await failureOf(redis.callOn(`127.0.0.1:${closed}`, "GET", "secret-key"));
    const failed = sdk.spans().slice(1);
    assert.deepEqual(
      failed.map(({ name, attributes }) => [
        name,
        attributes[names.ATTR_ERROR_TYPE],
        attributes[names.ATTR_DB_RESPONSE_STATUS_CODE],
      ]),
      [
        ["NOSUCH", "ERR", "ERR"],
        ["LPUSH", "WRONGTYPE", "WRONGTYPE"],
        ["_OTHER", "ERR", "ERR"],
        ["CONFIG", "ERR", "ERR"],
        ["EVALSHA", "_OTHER", undefined],
        ["GET", "unreachable", undefined],
      ],
    );
    assert.equal(failed.at(-1).attributes[names.ATTR_SERVER_PORT], closed);
    for (const { status } of failed) assert.deepEqual(status, { code: SpanStatusCode.ERROR });
    const points = (await sdk.metrics())[names.METRIC_DB_CLIENT_OPERATION_DURATION].dataPoints;
    assert.equal(points.filter(({ attributes }) => names.ATTR_ERROR_TYPE in attributes).length, failed.length);
    assert.doesNotMatch(
      JSON.stringify([
        points,
        sdk.spans().map(({ name, attributes, events, status }) => [name, attributes, events, status]),
      ]),
      /secret/i,
    );
  });

  test("the statistics of equal clients add up, and counters outlast them", async (t) => {
    const sdk = startSdk(t);
    const clients = [1, 2].map(() => open(t, `${server.url}/3`, { telemetry: { meter: sdk.telemetry.meter } }));
    await Promise.all(clients.map((redis) => redis.call("PING")));
    const read = async (field) => {
      const { isMonotonic, dataPoints } = (await sdk.metrics())[`quorate.client.${field}`];
      assert.deepEqual(
        dataPoints.map(({ attributes }) => attributes),
        [common],
      );
      return [dataPoints[0].value, isMonotonic];
    };
    assert.deepEqual(
      [await read("connections"), await read("replies"), await read("in_flight_bytes")],
      [
        [2, false],
        [2, true],
        [0, false],
      ],
    );
    clients[0].close();
    assert.deepEqual(
      [await read("connections"), await read("replies")],
      [
        [1, false],
        [2, true],
      ],
    );
  });

  test("TypeScript accepts the API's own tracer and meter", () => {
    const file = join(servers.folder, "consumer.mts");
    const [api, quorate] = [
      "../../../bindings-js/node_modules/@opentelemetry/api/dist/index.mjs",
      "../../node_modules/quorate/dist/node.js",
    ].map(pathOf);
    const source = `import { metrics, trace } from ${JSON.stringify(api)}; import { connect } from ${JSON.stringify(quorate)};`;
    writeFileSync(
      file,
      `${source} connect("redis://db", { telemetry: { tracer: trace.getTracer("a"), meter: metrics.getMeter("a") } });`,
    );
    const options = [
      "--strict",
      "--exactOptionalPropertyTypes",
      "--noEmit",
      "--skipLibCheck",
      "--module",
      "nodenext",
      "--target",
      "es2022",
    ];
    const { status, stdout } = spawnSync(
      process.execPath,
      [pathOf("../../../bindings-js/node_modules/typescript/bin/tsc"), ...options, file],
      { cwd: servers.folder },
    );
    assert.equal(status, 0, String(stdout));
  });

  test("a tracer that throws does not change a command's outcome", async (t) => {
    const warnings = t.mock.method(process, "emit", () => {});
    const span = { end: () => assert.fail("broken") };
    assert.equal(await open(t, server.url, { telemetry: { tracer: { startSpan: () => span } } }).call("PING"), "PONG");
    assert.ok(
      warnings.mock.calls.some(({ arguments: [, warning] }) => warning?.message === "telemetry failed: broken"),
    );
  });
});

test("an etcd client has spans and statistics", async (t) => {
  const sdk = startSdk(t);
  const servers = await Simulated.start("etcd");
  const etcd = new Etcd(servers.url, { telemetry: sdk.telemetry });
  t.after(() => etcd.close().then(() => servers.close()));
  const lock = await etcd.lock("secret");
  await etcd.namespace("secret/").put("secret", "secret");
  await assert.rejects(etcd.put("secret", "secret", { lease: 5n }));
  assert.equal((await sdk.metrics())["quorate.etcd.leases"].dataPoints[0].value, 1);
  await lock.release();
  const spans = sdk.spans().map(({ name, attributes }) => ({ name, ...attributes }));
  assert.deepEqual(
    spans.map((span) => [span.name, span[names.ATTR_ERROR_TYPE]]),
    [
      ["Lock", undefined],
      ["Put", undefined],
      ["Put", "lease_not_found"],
    ],
  );
  assert.deepEqual(
    [spans[1][names.ATTR_DB_SYSTEM_NAME], spans[1][names.ATTR_NETWORK_PEER_PORT]],
    ["etcd", servers.port],
  );
  assert.doesNotMatch(JSON.stringify(spans), /secret/u);
});
