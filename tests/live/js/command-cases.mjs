// Calls of every command method. Each runs on the data of `command-data.txt`, in Quorate and in node-redis.

/** @type {[method: string, ...parameters: unknown[]][]} */
export const CASES = [];

const r = new Proxy(
  {},
  {
    get:
      (_, method) =>
      (...parameters) =>
        CASES.push([method, ...parameters]),
  },
);
const DATE = new Date("2090-01-01");

r.copy("text", "number");
r.copy("text", "number", { REPLACE: true });
r.copy("text", "text", { DB: 1 });
r.dbSize();
r.del("text");
r.del(["text", "hash", "missing"]);
r.exists(["text", "missing", "list"]);
for (const [name, time] of [
  ["expire", 50_000],
  ["pExpire", 5e7],
  ["expireAt", DATE],
  ["expireAt", 3.9e9],
  ["pExpireAt", DATE],
]) {
  for (const mode of [undefined, "NX", "XX", "GT", "LT"]) r[name]("brief", time, mode);
}
r.expireTime("brief");
r.keys("tex*");
r.persist("brief");
r.pExpireTime("brief");
r.pTTL("text");
r.randomKey();
r.rename("text", "new");
r.renameNX("text", "number");
r.scan("0", { MATCH: "tex*", COUNT: 1000 });
r.scan("0", { MATCH: "h*", COUNT: 1000, TYPE: "list" });
r.touch(["text", "missing"]);
r.ttl("missing");
r.type("zset");
r.unlink(["text", "list"]);

r.append("text", "!");
r.decr("number");
r.decrBy("number", 4);
for (const key of ["text", "queued", "missing"]) r.get(key);
r.getBit("text", 1);
r.getDel("text");
r.getEx("brief", { PERSIST: true });
r.getEx("brief", { type: "PERSIST" });
for (const [type, value] of [
  ["EX", 50_000],
  ["PX", 5e7],
  ["EXAT", 3.9e9],
  ["PXAT", 3.9e12],
]) {
  r.getEx("text", { [type]: value });
  r.getEx("text", { type, value });
  r.set("text", "new", { [type]: value });
  r.set("text", "new", { expiration: { type, value } });
}
r.getEx("text", { type: "EXAT", value: DATE });
r.getRange("text", 1, -2);
r.getSet("text", "new");
r.incr("number");
r.incrBy("number", 4);
r.incrByFloat("number", 0.5);
r.mGet(["text", "missing"]);
for (const pairs of [
  { text: "1", new: "2" },
  [
    ["text", "1"],
    ["new", "2"],
  ],
  ["text", "1", "new", "2"],
])
  r.mSet(pairs);
r.mSetNX({ text: "1", new: "2" });
r.pSetEx("new", 5e7, "x");
r.set("brief", "GET");
r.set("brief", "new", { KEEPTTL: true, NX: false });
r.set("brief", "new", { expiration: "KEEPTTL" });
for (const key of ["text", "missing"]) {
  for (const options of [
    { NX: true },
    { XX: true },
    { GET: true },
    { condition: "NX", EX: 50_000 },
    { condition: "XX", GET: true },
  ]) {
    r.set(key, "new", options);
  }
}
r.setBit("text", 1, 0);
r.setEx("new", 50_000, "x");
r.setNX("new", "x");
r.setRange("text", 4, "ooo");
r.strLen("text");

r.hDel("hash", ["a", "z"]);
r.hExists("hash", "a");
r.hGet("hash", "b");
r.hGetAll("field");
r.hGetAll("missing");
r.hIncrBy("hash", "a", 5);
r.hIncrByFloat("hash", "a", 0.25);
r.hKeys("hash");
r.hLen("hash");
r.hmGet("hash", ["a", "z"]);
r.hRandField("field");
r.hRandFieldCount("field", -2);
r.hRandFieldCountWithValues("field", -2);
r.hScan("hash", "0", { MATCH: "[a_]*", COUNT: 10 });
r.hSet("hash", "c", 0);
for (const fields of [
  { a: 5, c: "" },
  new Map([["c", 1]]),
  [
    ["c", 1],
    ["d", 2],
  ],
  ["c", 1],
])
  r.hSet("hash", fields);
r.hSetNX("hash", "c", "1");
r.hStrLen("hash", "a");
r.hVals("hash");

r.blMove("list", "new", "RIGHT", "LEFT", 1);
r.blPop(["missing", "list"], 1);
r.brPop("list", 0);
r.brPopLPush("list", "new", 0);
r.lIndex("list", 1);
r.lInsert("list", "AFTER", "b", "x");
r.lLen("list");
r.lMove("list", "list", "LEFT", "RIGHT");
for (const key of ["list", "missing"]) {
  r.lPop(key);
  r.lPopCount(key, 2);
  r.rPop(key);
  r.rPopCount(key, 2);
}
r.lPos("list", "b", { RANK: 2 });
r.lPosCount("list", "a", 0, { MAXLEN: 2 });
for (const name of ["lPush", "lPushX", "rPush", "rPushX"]) r[name]("list", ["x", "y"]);
r.lRange("list", 1, -2);
r.lRem("list", -1, "a");
r.lSet("list", 1, "x");
r.lTrim("list", 1, 2);
r.rPopLPush("list", "new");

r.sAdd("set", ["3", "9"]);
r.sCard("set");
for (const name of ["sDiff", "sInter", "sUnion"]) {
  r[name](["set", "others"]);
  r[`${name}Store`]("new", ["set", "others"]);
}
r.sInterCard(["set", "others"], { LIMIT: 1 });
r.sIsMember("set", "1");
r.sMembers("set");
r.smIsMember("set", ["1", "9"]);
r.sMove("set", "others", "1");
r.sPop("member");
r.sPopCount("member", 2);
r.sRandMember("member");
r.sRandMemberCount("member", -2);
r.sRem("set", ["1", "9"]);
r.sScan("set", "0", { MATCH: "[12]" });

r.bzPopMax(["missing", "zset"], 1);
r.bzPopMin("zothers", 0);
for (const options of [undefined, { NX: true }, { condition: "XX", LT: true }, { comparison: "GT", CH: true }]) {
  r.zAdd(
    "zset",
    [
      { value: "a", score: 5 },
      { value: "b", score: 0 },
      { value: "z", score: Infinity },
    ],
    options,
  );
}
r.zAdd("zset", { value: "z", score: 1e-9 });
r.zCard("zset");
r.zCount("zset", "(1", Infinity);
r.zDiffStore("new", ["zset", "zothers"]);
r.zIncrBy("zset", 2, "a");
r.zInterStore("new", [
  { key: "zset", weight: 2 },
  { key: "zothers", weight: 3 },
]);
r.zLexCount("names", "(a", "+");
r.zmScore("zset", ["b", "z", "e"]);
for (const name of ["zPopMax", "zPopMin"]) {
  r[name]("zset");
  r[name]("missing");
  r[`${name}Count`]("zset", 2);
}
r.zRandMember("zmember");
for (const suffix of ["", "WithScores"]) {
  r[`zDiff${suffix}`](["zset", "zothers"]);
  r[`zInter${suffix}`](["zset", "zothers"], { AGGREGATE: "MAX" });
  r[`zUnion${suffix}`]([
    { key: "zmember", weight: 2 },
    { key: "zothers", weight: 0.5 },
  ]);
  r[`zRandMemberCount${suffix}`]("zmember", -2);
  r[`zRange${suffix}`]("zset", 0, -1);
  r[`zRange${suffix}`]("zset", 3, 1, { BY: "SCORE", REV: true, LIMIT: { offset: 1, count: 1 } });
  r[`zRangeByScore${suffix}`]("zset", -Infinity, 3, { LIMIT: { offset: 0, count: 2 } });
}
r.zRange("names", "[b", "+", { BY: "LEX" });
r.zRangeByLex("names", "-", "+", { LIMIT: { offset: 1, count: 1 } });
r.zRangeStore("new", "zset", 3, 1, { BY: "SCORE", REV: true, LIMIT: { offset: 0, count: 2 } });
r.zRank("zset", "a");
r.zRem("zset", ["a", "z"]);
r.zRemRangeByLex("names", "-", "(c");
r.zRemRangeByRank("zset", 0, 1);
r.zRemRangeByScore("zset", 2, 3);
r.zRevRank("zset", "a");
r.zScan("zset", "0", { MATCH: "[bde]" });
r.zScore("zset", "a");
r.zScore("zset", "z");
r.zUnionStore("new", ["zset", "zothers"], { AGGREGATE: "MIN" });

r.xAck("stream", "group", ["1-1", "3-1"]);
r.xAdd("stream", "4-*", { d: "4" });
r.xAdd("stream", "4-1", { d: "4" }, { TRIM: { strategy: "MAXLEN", threshold: 2 } });
r.xAdd("stream", "4-1", { d: "4" }, { TRIM: { strategy: "MINID", strategyModifier: "~", threshold: 3, limit: 10 } });
for (const suffix of ["", "JustId"]) {
  r[`xAutoClaim${suffix}`]("stream", "group", "bob", 0, "0", { COUNT: 1 });
  r[`xAutoClaim${suffix}`]("log", "group", "bob", 0, "0");
  r[`xClaim${suffix}`]("stream", "group", "bob", 0, ["1-1", "3-1"], {
    IDLE: 5,
    RETRYCOUNT: 3,
    FORCE: true,
    LASTID: "3-1",
  });
}
r.xClaim("stream", "group", "bob", 0, "1-1", { TIME: new Date(5) });
r.xDel("stream", ["1-1", "9-9"]);
r.xGroupCreate("new", "group", "$", { MKSTREAM: true, ENTRIESREAD: 1 });
r.xGroupCreateConsumer("stream", "group", "bob");
r.xGroupDelConsumer("stream", "group", "ann");
r.xGroupDestroy("stream", "group");
r.xGroupSetId("stream", "group", "3-1", { ENTRIESREAD: 3 });
r.xInfoConsumers("stream", "group");
r.xInfoGroups("stream");
r.xLen("stream");
for (const key of ["stream", "empty"]) {
  r.xInfoStream(key);
  r.xPending(key, "group");
}
for (const options of [undefined, { consumer: "bob" }, { IDLE: 1e9 }])
  r.xPendingRange("stream", "group", "-", "+", 10, options);
r.xRange("stream", "3", "+");
r.xRange("stream", "-", "+", { COUNT: 1 });
r.xRead(
  [
    { key: "stream", id: "0" },
    { key: "log", id: "0" },
  ],
  { COUNT: 1, BLOCK: 1000 },
);
r.xRead({ key: "stream", id: "$" });
r.xReadGroup("group", "bob", { key: "stream", id: ">" }, { COUNT: 5, NOACK: true });
r.xReadGroup("group", "ann", { key: "log", id: "0" });
r.xRevRange("stream", "+", "-", { COUNT: 1 });
r.xTrim("stream", "MAXLEN", 1, { strategyModifier: "~", LIMIT: 10 });
r.xTrim("stream", "MINID", 3);

r.publish("news", "x");
r.pubSubChannels();
r.pubSubChannels("x*");
r.pubSubNumPat();
r.pubSubNumSub(["news", "missing"]);
r.pubSubNumSub();
r.pubSubShardChannels("sh*");
r.pubSubShardNumSub("shard");
r.sPublish("shard", "x");

r.sort("set", { LIMIT: { offset: 0, count: 2 }, GET: ["#", "missing:*"], DIRECTION: "DESC" });
r.bitCount("text");
r.bitCount("text", { start: 0, end: 9, mode: "BIT" });
r.bitOp("XOR", "new", ["text", "number"]);
r.hExpire("hash", ["a", "missing"], 0, "NX");
r.hTTL("hash", "a");
r.pfAdd("visitors", ["a", "c"]);
r.pfCount("visitors");
r.pfMerge("new", ["visitors"]);
r.geoAdd("map", { longitude: 1.5, latitude: 2.5, member: "west" }, { CH: true });
r.geoDist("map", "west", "east", "km");
r.geoSearch("map", "west", { radius: 500, unit: "km" }, { SORT: "DESC", COUNT: 1 });
r.geoSearch("map", { longitude: 15, latitude: 37 }, { width: 900, height: 900, unit: "m" });
r.eval("return {KEYS[1], ARGV[1], 3}", { keys: ["a"], arguments: ["b"] });
r.scriptLoad("return 1");
r.evalSha("e0e1f9fabfc9d4800c877a703b823ac0578ff8db");
r.functionLoad(
  "#!lua name=l\nredis.register_function{function_name='f',callback=function(k,a) return a end,flags={'no-writes'}}",
  { REPLACE: true },
);
r.fCall("f", { keys: ["a"], arguments: ["b"] });
r.fCallRo("f", { keys: ["a"], arguments: ["b"] });
r.flushAll();
r.flushDb("ASYNC");
r.info("cluster");
r.ping();
r.ping("hello");
