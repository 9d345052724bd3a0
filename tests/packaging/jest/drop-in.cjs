/* global expect, jest, test */
const { withServers } = require("quorate/testing");

jest.setTimeout(60_000);

module.exports = (name) =>
  test.each(["at first", "after resetModules"])(
    `${name} reads with the drop-in %s`,
    withServers("redis", async ({ url }) => {
      const { isActive } = require(`quorate/compat/${name === "redis" ? "redis" : "ioredis"}`);
      const library = require(name);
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
