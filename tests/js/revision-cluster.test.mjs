// The etcd cluster client and the proxy's addresses, with a store in place of a member.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Gateway } from "quorate/gateway";
import { ArgumentError, ClusterClient, Store } from "quorate/revision";

for (const [isBrowser, headers] of [
  [false, { Accept: "application/json", "Grpc-Metadata-hasleader": "true" }],
  [true, { Accept: "application/json" }],
]) {
  test(`a write goes to the member that passes its check, ${isBrowser ? "from a page" : "with hasleader"}`, () => {
    const [client, store] = [new ClusterClient({ endpoints: ["dead", "alive"], isBrowser }), new Store()];
    const id = client.call({ put: { key: "a", value: "1" } }, 0, "team/");
    const sent = [];
    let output;
    while ((output = client.drain()[0]).kind === "send") {
      sent.push([output.member, output.path, output.headers]);
      if (output.member === 0) {
        client.failed(output.stream, "not_sent", "refused", 0);
      } else {
        client.received(output.stream, 200, store.serve(output.path, output.body).body, 0);
        client.ended(output.stream, 200, 0);
      }
    }
    assert.deepEqual(sent, [
      [0, "/v3/kv/range", headers],
      [1, "/v3/kv/range", headers],
      [1, "/v3/kv/put", headers],
    ]);
    assert.deepEqual(
      [output.id, output.response.put.header.revision, client.member, client.nextTickMs],
      [id, 2, 1, undefined],
    );
    assert.deepEqual(store.get("team/a"), Uint8Array.of(0x31));
  });
}

test("invalid settings are refused", () => {
  assert.throws(() => new ClusterClient({ endpoints: [] }), { code: "invalid_argument" });
  assert.throws(() => new ClusterClient({ endpoints: ["a"], timeout: 1 }), ArgumentError);
  assert.throws(() => Gateway.ofProxyAt("http://proxy", ["a\r\nb"]), ArgumentError);
});

test("a proxy sends its member's host and path prefix", () => {
  const proxy = Gateway.ofProxyAt("http://proxy", ["http://member:2379/etcd"]);
  proxy.received(proxy.accept(), "GET /version HTTP/1.1\r\n\r\n", 0);
  proxy.connected(proxy.drain()[0].link);
  assert.match(
    new TextDecoder().decode(proxy.drain()[0].bytes),
    /^GET \/etcd\/version HTTP\/1.1\r\nHost: member:2379\r\n/u,
  );
});
