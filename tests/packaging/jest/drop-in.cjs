/* global expect, jest, test */
const { AsyncResource } = require("node:async_hooks");
const { withServers } = require("quorate/testing");

jest.setTimeout(60_000);

module.exports = (name) =>
  test.each(["at first", "after resetModules"])(
    `${name} reads with the drop-in %s`,
    withServers("redis", async ({ url }) => {
      // node-redis binds a function while it loads. Jest reports that as an open handle until it is garbage collected.
      const bind = jest.spyOn(AsyncResource, "bind").mockImplementation((unbound) => unbound);
      const { isActive } = require(`quorate/compat/${name === "redis" ? "redis" : "ioredis"}`);
      const library = require(name);
      bind.mockRestore();
      const client = name === "redis" ? await library.createClient({ url }).connect() : new library(url);
      try {
        expect(await isActive(client)).toBe(true);
        await client.set("key", Buffer.from("text"));
        expect(await client.keys("*")).toStrictEqual(["key"]);
        await expect(client.incr("key")).rejects.toBeInstanceOf(library.ReplyError ?? library.ErrorReply);
      } finally {
        await client.disconnect();
        jest.resetModules();
      }
    }),
  );
