// Generated from xtask/commands.txt by `cargo xtask gen`. Do not edit.
import type { Reply } from "../resp/value.js";
import * as args from "./arguments.js";
import * as replies from "./replies.js";
import type { Argument, Arguments, Cursor, Expiration, Fields, Integer, Limit, Scores, Streams, Trim, Weighted } from "./types.js";
import type { Autoclaimed, ConsumerInfo, Delivery, Entry, Field, GroupInfo, Pending, Scored, Stream, StreamInfo } from "./types.js";
import type { Area, BitRange, Coordinates, Places } from "./types.js";
import type { Chained, Definition, IteratorDefinition, Result } from "./types.js";

/** The common commands, with node-redis' names and options. Methods return promises, or the builder if `Queued`. */
export interface Commands<Queued extends boolean = false, Text = string> {
  /** Copies a key, and returns whether it was copied. */
  copy(source: Argument, destination: Argument, options?: { DB?: Integer | undefined; REPLACE?: boolean | undefined }): Result<Queued, this, number>;
  /** Returns the number of keys. */
  dbSize(): Result<Queued, this, number>;
  /** Deletes keys, and returns the number of keys deleted. */
  del(keys: Arguments): Result<Queued, this, number>;
  /** Returns how many of the keys exist. */
  exists(keys: Arguments): Result<Queued, this, number>;
  /** Sets a key's time to live in seconds, and returns whether it was set. */
  expire(key: Argument, seconds: Integer, mode?: "NX" | "XX" | "GT" | "LT"): Result<Queued, this, number>;
  /** Sets a key's expiry as a Unix time in seconds, and returns whether it was set. */
  expireAt(key: Argument, when: Integer | Date, mode?: "NX" | "XX" | "GT" | "LT"): Result<Queued, this, number>;
  /** Returns a key's expiry as a Unix time in seconds: -1 if it has none, -2 if the key is missing. */
  expireTime(key: Argument): Result<Queued, this, number>;
  /** Returns all keys that match a pattern. It blocks the server meanwhile; prefer a scan. */
  keys(pattern: Argument): Result<Queued, this, Text[]>;
  /** Removes a key's expiry, and returns whether it had one. */
  persist(key: Argument): Result<Queued, this, number>;
  /** Sets a key's time to live in milliseconds, and returns whether it was set. */
  pExpire(key: Argument, milliseconds: Integer, mode?: "NX" | "XX" | "GT" | "LT"): Result<Queued, this, number>;
  /** Sets a key's expiry as a Unix time in milliseconds, and returns whether it was set. */
  pExpireAt(key: Argument, when: Integer | Date, mode?: "NX" | "XX" | "GT" | "LT"): Result<Queued, this, number>;
  /** Returns a key's expiry as a Unix time in milliseconds: -1 if it has none, -2 if the key is missing. */
  pExpireTime(key: Argument): Result<Queued, this, number>;
  /** Returns a key's time to live in milliseconds: -1 if it has no expiry, -2 if the key is missing. */
  pTTL(key: Argument): Result<Queued, this, number>;
  /** Returns a random key, if there is any. */
  randomKey(): Result<Queued, this, Text | null>;
  /** Renames a key, replacing any key with the new name. */
  rename(src: Argument, dst: Argument): Result<Queued, this, "OK">;
  /** Renames a key unless the new name exists, and returns whether it did. */
  renameNX(src: Argument, dst: Argument): Result<Queued, this, number>;
  /** Returns the next cursor and a page of keys. A scan starts and ends with cursor 0. */
  scan(cursor: Cursor, options?: { MATCH?: Argument | undefined; COUNT?: Integer | undefined; TYPE?: Argument | undefined }): Result<Queued, this, { cursor: string, keys: Text[] }>;
  /** Sorts the elements of a list, a set or a sorted set. */
  sort(key: Argument, options?: { BY?: Argument | undefined; LIMIT?: Limit | undefined; GET?: Arguments | undefined; DIRECTION?: "ASC" | "DESC" | undefined; ALPHA?: boolean | undefined }): Result<Queued, this, (Text | null)[]>;
  /** Updates the keys' last access time, and returns how many exist. */
  touch(keys: Arguments): Result<Queued, this, number>;
  /** Returns a key's time to live in seconds: -1 if it has no expiry, -2 if the key is missing. */
  ttl(key: Argument): Result<Queued, this, number>;
  /** Returns the name of a key's type, or "none". */
  type(key: Argument): Result<Queued, this, string>;
  /** Deletes keys, frees their memory in the background, and returns the number deleted. */
  unlink(keys: Arguments): Result<Queued, this, number>;
  /** Appends to a string, and returns its new length. */
  append(key: Argument, value: Argument): Result<Queued, this, number>;
  /** Returns the number of bits that are set. */
  bitCount(key: Argument, range?: BitRange): Result<Queued, this, number>;
  /** Stores a bitwise combination of strings, and returns its length in bytes. */
  bitOp(operation: "AND" | "OR" | "XOR" | "NOT", dest: Argument, keys: Arguments): Result<Queued, this, number>;
  /** Decrements an integer, and returns its new value. */
  decr(key: Argument): Result<Queued, this, number>;
  /** Subtracts from an integer, and returns its new value. */
  decrBy(key: Argument, amount: Integer): Result<Queued, this, number>;
  /** Returns the value of a key, if it exists. */
  get(key: Argument): Result<Queued, this, Text | null>;
  /** Returns the bit at an offset. */
  getBit(key: Argument, offset: Integer): Result<Queued, this, number>;
  /** Deletes a key, and returns the value that it had. */
  getDel(key: Argument): Result<Queued, this, Text | null>;
  /** Returns the value of a key, and changes its expiry. */
  getEx(key: Argument, options?: { EX?: Integer | undefined; PX?: Integer | undefined; EXAT?: Integer | Date | undefined; PXAT?: Integer | Date | undefined; PERSIST?: boolean | undefined; type?: "EX" | "PX" | "EXAT" | "PXAT" | "PERSIST" | undefined; value?: Integer | Date | undefined }): Result<Queued, this, Text | null>;
  /** Returns the bytes of a string between two offsets, inclusive. */
  getRange(key: Argument, start: Integer, end: Integer): Result<Queued, this, Text>;
  /** Sets a key, and returns its previous value. */
  getSet(key: Argument, value: Argument): Result<Queued, this, Text | null>;
  /** Increments an integer, and returns its new value. */
  incr(key: Argument): Result<Queued, this, number>;
  /** Adds to an integer, and returns its new value. */
  incrBy(key: Argument, amount: Integer): Result<Queued, this, number>;
  /** Adds to a floating-point number, and returns its new value. */
  incrByFloat(key: Argument, amount: number): Result<Queued, this, string>;
  /** Returns the values of keys, in their order. */
  mGet(keys: Arguments): Result<Queued, this, (Text | null)[]>;
  /** Sets several keys. */
  mSet(mapping: Fields): Result<Queued, this, "OK">;
  /** Sets several keys if none of them exists, and returns whether it did. */
  mSetNX(mapping: Fields): Result<Queued, this, number>;
  /** Sets a key with a time to live in milliseconds. */
  pSetEx(key: Argument, timeMs: Integer, value: Argument): Result<Queued, this, "OK">;
  /** Sets a key. `ex` is its time to live in seconds, which may be fractional. */
  set(key: Argument, value: Argument, options?: { ex?: number | undefined; EX?: Integer | undefined; PX?: Integer | undefined; EXAT?: Integer | Date | undefined; PXAT?: Integer | Date | undefined; KEEPTTL?: boolean | undefined; expiration?: Expiration<"KEEPTTL"> | undefined }): Result<Queued, this, "OK">;
  /** Sets a key. Returns the previous value with `GET`, and otherwise "OK", or `null` if a condition has prevented the write. */
  set(key: Argument, value: Argument, options?: { ex?: number | undefined; EX?: Integer | undefined; PX?: Integer | undefined; EXAT?: Integer | Date | undefined; PXAT?: Integer | Date | undefined; KEEPTTL?: boolean | undefined; expiration?: Expiration<"KEEPTTL"> | undefined; condition?: "NX" | "XX" | undefined; NX?: boolean | undefined; XX?: boolean | undefined; GET?: boolean | undefined }): Result<Queued, this, Text | "OK" | null>;
  /** Sets a key. `ex` is its time to live in seconds, which may be fractional. */
  set(key: Argument, value: Argument, options?: { ex?: number | undefined; EX?: Integer | undefined; PX?: Integer | undefined; EXAT?: Integer | Date | undefined; PXAT?: Integer | Date | undefined; KEEPTTL?: boolean | undefined; expiration?: Expiration<"KEEPTTL"> | undefined }): Result<Queued, this, "OK">;
  /** Sets the bit at an offset, and returns its previous value. */
  setBit(key: Argument, offset: Integer, value: Integer): Result<Queued, this, number>;
  /** Sets a key with a time to live in seconds. */
  setEx(key: Argument, time: Integer, value: Argument): Result<Queued, this, "OK">;
  /** Sets a key unless it exists, and returns whether it did. */
  setNX(key: Argument, value: Argument): Result<Queued, this, number>;
  /** Overwrites a string from an offset, and returns its new length. */
  setRange(key: Argument, offset: Integer, value: Argument): Result<Queued, this, number>;
  /** Returns the length of a string in bytes. */
  strLen(key: Argument): Result<Queued, this, number>;
  /** Deletes fields, and returns the number deleted. */
  hDel(key: Argument, fields: Arguments): Result<Queued, this, number>;
  /** Returns whether a field exists. */
  hExists(key: Argument, field: Argument): Result<Queued, this, number>;
  /** Sets fields' time to live in seconds (Redis 7.4, Valkey 9). Returns 1 for each that was set, and -2 if missing. */
  hExpire(key: Argument, fields: Arguments, seconds: Integer, mode?: "NX" | "XX" | "GT" | "LT"): Result<Queued, this, number[]>;
  /** Returns the value of a field, if it exists. */
  hGet(key: Argument, field: Argument): Result<Queued, this, Text | null>;
  /** Returns all fields of a hash with their values. */
  hGetAll(key: Argument): Result<Queued, this, Record<string, Text>>;
  /** Adds to an integer field, and returns its new value. */
  hIncrBy(key: Argument, field: Argument, amount: Integer): Result<Queued, this, number>;
  /** Adds to a floating-point field, and returns its new value. */
  hIncrByFloat(key: Argument, field: Argument, amount: number): Result<Queued, this, string>;
  /** Returns the names of a hash's fields. */
  hKeys(key: Argument): Result<Queued, this, Text[]>;
  /** Returns the number of fields. */
  hLen(key: Argument): Result<Queued, this, number>;
  /** Returns the values of fields, in their order. */
  hmGet(key: Argument, fields: Arguments): Result<Queued, this, (Text | null)[]>;
  /** Returns a random field. */
  hRandField(key: Argument): Result<Queued, this, Text | null>;
  /** Returns random fields. A negative count allows repeats. */
  hRandFieldCount(key: Argument, count: Integer): Result<Queued, this, Text[]>;
  /** Returns random fields with their values. */
  hRandFieldCountWithValues(key: Argument, count: Integer): Result<Queued, this, Field<Text>[]>;
  /** Returns the next cursor and a page of fields with their values. */
  hScan(key: Argument, cursor: Cursor, options?: { MATCH?: Argument | undefined; COUNT?: Integer | undefined }): Result<Queued, this, { cursor: string, entries: Field<Text>[] }>;
  /** Sets fields, and returns the number of new ones. */
  hSet(key: Argument, fields: Fields): Result<Queued, this, number>;
  /** Sets a field, and returns the number of new ones. */
  hSet(key: Argument, field: Argument | Fields, value?: Argument): Result<Queued, this, number>;
  /** Sets fields, and returns the number of new ones. */
  hSet(key: Argument, fields: Fields): Result<Queued, this, number>;
  /** Sets a field unless it exists. Returns 1 if it did, and otherwise 0. */
  hSetNX(key: Argument, field: Argument, value: Argument): Result<Queued, this, number>;
  /** Returns the length of a field's value in bytes. */
  hStrLen(key: Argument, field: Argument): Result<Queued, this, number>;
  /** Returns fields' time to live in seconds (Redis 7.4, Valkey 9): -1 without an expiry, -2 if missing. */
  hTTL(key: Argument, fields: Arguments): Result<Queued, this, number[]>;
  /** Returns the values of a hash's fields. */
  hVals(key: Argument): Result<Queued, this, Text[]>;
  /** Moves an element to another list and returns it. Waits up to `timeout` seconds; 0 is no limit. */
  blMove(source: Argument, destination: Argument, from: "LEFT" | "RIGHT", to: "LEFT" | "RIGHT", timeout: number): Result<Queued, this, Text | null>;
  /** Pops the head of the first list that has one. Waits up to `timeout` seconds; 0 is no limit. */
  blPop(keys: Arguments, timeout: number): Result<Queued, this, { key: Text, element: Text } | null>;
  /** Pops the tail of the first list that has one. Waits up to `timeout` seconds; 0 is no limit. */
  brPop(keys: Arguments, timeout: number): Result<Queued, this, { key: Text, element: Text } | null>;
  /** Moves a list's tail to another's head and returns it. Waits up to `timeout` seconds; 0 is no limit. */
  brPopLPush(src: Argument, dst: Argument, timeout: number): Result<Queued, this, Text | null>;
  /** Returns the element at an index. */
  lIndex(key: Argument, index: Integer): Result<Queued, this, Text | null>;
  /** Inserts before or after an element. Returns the new length, or -1 if that element is missing. */
  lInsert(key: Argument, where: "BEFORE" | "AFTER", pivot: Argument, value: Argument): Result<Queued, this, number>;
  /** Returns the length of a list. */
  lLen(key: Argument): Result<Queued, this, number>;
  /** Moves an element to another list, and returns it. */
  lMove(source: Argument, destination: Argument, from: "LEFT" | "RIGHT", to: "LEFT" | "RIGHT"): Result<Queued, this, Text | null>;
  /** Pops the first element. */
  lPop(key: Argument): Result<Queued, this, Text | null>;
  /** Pops up to `count` elements from the head. */
  lPopCount(key: Argument, count: Integer): Result<Queued, this, Text[] | null>;
  /** Returns the index of an element. */
  lPos(key: Argument, value: Argument, options?: { RANK?: Integer | undefined; MAXLEN?: Integer | undefined }): Result<Queued, this, number | null>;
  /** Returns up to `count` indexes of an element; 0 is no limit. */
  lPosCount(key: Argument, value: Argument, count: Integer, options?: { RANK?: Integer | undefined; MAXLEN?: Integer | undefined }): Result<Queued, this, number[]>;
  /** Prepends elements, and returns the new length. */
  lPush(key: Argument, values: Arguments): Result<Queued, this, number>;
  /** Prepends elements if the list exists, and returns its length. */
  lPushX(key: Argument, values: Arguments): Result<Queued, this, number>;
  /** Returns the elements between two indexes, inclusive. */
  lRange(key: Argument, start: Integer, end: Integer): Result<Queued, this, Text[]>;
  /** Removes up to `count` equal elements, or all for 0, and returns the number removed. */
  lRem(key: Argument, count: Integer, value: Argument): Result<Queued, this, number>;
  /** Replaces the element at an index. */
  lSet(key: Argument, index: Integer, value: Argument): Result<Queued, this, "OK">;
  /** Keeps only the elements between two indexes, inclusive. */
  lTrim(key: Argument, start: Integer, end: Integer): Result<Queued, this, "OK">;
  /** Pops the last element. */
  rPop(key: Argument): Result<Queued, this, Text | null>;
  /** Pops up to `count` elements from the tail. */
  rPopCount(key: Argument, count: Integer): Result<Queued, this, Text[] | null>;
  /** Moves a list's tail to another's head, and returns it. */
  rPopLPush(src: Argument, dst: Argument): Result<Queued, this, Text | null>;
  /** Appends elements, and returns the new length. */
  rPush(key: Argument, values: Arguments): Result<Queued, this, number>;
  /** Appends elements if the list exists, and returns its length. */
  rPushX(key: Argument, values: Arguments): Result<Queued, this, number>;
  /** Adds members, and returns the number of new ones. */
  sAdd(key: Argument, values: Arguments): Result<Queued, this, number>;
  /** Returns the number of members of a set. */
  sCard(key: Argument): Result<Queued, this, number>;
  /** Returns the members of the first set that are in none of the others. */
  sDiff(keys: Arguments): Result<Queued, this, Text[]>;
  /** Stores the difference of sets, and returns its size. */
  sDiffStore(dest: Argument, keys: Arguments): Result<Queued, this, number>;
  /** Returns the intersection of sets. */
  sInter(keys: Arguments): Result<Queued, this, Text[]>;
  /** Returns the size of the intersection of sets. */
  sInterCard(keys: Arguments, options?: { LIMIT?: Integer | undefined }): Result<Queued, this, number>;
  /** Stores the intersection of sets, and returns its size. */
  sInterStore(dest: Argument, keys: Arguments): Result<Queued, this, number>;
  /** Returns 1 if a value is a member, and otherwise 0. */
  sIsMember(key: Argument, value: Argument): Result<Queued, this, number>;
  /** Returns all members of a set. */
  sMembers(key: Argument): Result<Queued, this, Text[]>;
  /** Returns 1 for each value that is a member, and 0 for the others. */
  smIsMember(key: Argument, values: Arguments): Result<Queued, this, number[]>;
  /** Moves a member to another set, and returns whether it was found. */
  sMove(src: Argument, dst: Argument, value: Argument): Result<Queued, this, number>;
  /** Pops a random member. */
  sPop(key: Argument): Result<Queued, this, Text | null>;
  /** Pops up to `count` random members. */
  sPopCount(key: Argument, count: Integer): Result<Queued, this, Text[]>;
  /** Returns a random member of a set. */
  sRandMember(key: Argument): Result<Queued, this, Text | null>;
  /** Returns random members of a set. A negative count allows repeats. */
  sRandMemberCount(key: Argument, count: Integer): Result<Queued, this, Text[]>;
  /** Removes members from a set, and returns the number removed. */
  sRem(key: Argument, values: Arguments): Result<Queued, this, number>;
  /** Returns the next cursor and a page of members. */
  sScan(key: Argument, cursor: Cursor, options?: { MATCH?: Argument | undefined; COUNT?: Integer | undefined }): Result<Queued, this, { cursor: string, members: Text[] }>;
  /** Returns the union of sets. */
  sUnion(keys: Arguments): Result<Queued, this, Text[]>;
  /** Stores the union of sets, and returns its size. */
  sUnionStore(dest: Argument, keys: Arguments): Result<Queued, this, number>;
  /** Pops the highest member of the first key that has one. Waits up to `timeout` seconds; 0 is no limit. */
  bzPopMax(keys: Arguments, timeout: number): Result<Queued, this, (Scored<Text> & { key: Text }) | null>;
  /** Pops the lowest member of the first key that has one. Waits up to `timeout` seconds; 0 is no limit. */
  bzPopMin(keys: Arguments, timeout: number): Result<Queued, this, (Scored<Text> & { key: Text }) | null>;
  /** Sets members' scores. Returns the number added, or with `CH` the number changed. */
  zAdd(key: Argument, members: Scores, options?: { condition?: "NX" | "XX" | undefined; NX?: boolean | undefined; XX?: boolean | undefined; comparison?: "GT" | "LT" | undefined; GT?: boolean | undefined; LT?: boolean | undefined; CH?: boolean | undefined }): Result<Queued, this, number>;
  /** Returns the number of members of a sorted set. */
  zCard(key: Argument): Result<Queued, this, number>;
  /** Returns the number of members between two scores. */
  zCount(key: Argument, min: Argument, max: Argument): Result<Queued, this, number>;
  /** Returns the members of the first sorted set that are in none of the others. */
  zDiff(keys: Arguments): Result<Queued, this, Text[]>;
  /** Returns the difference of sorted sets, with scores. */
  zDiffWithScores(keys: Arguments): Result<Queued, this, Scored<Text>[]>;
  /** Stores the difference of sorted sets, and returns its size. */
  zDiffStore(dest: Argument, keys: Arguments): Result<Queued, this, number>;
  /** Adds to a member's score, and returns the new score. */
  zIncrBy(key: Argument, amount: number, value: Argument): Result<Queued, this, number>;
  /** Returns the intersection of sorted sets. */
  zInter(keys: Weighted, options?: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }): Result<Queued, this, Text[]>;
  /** Returns the intersection of sorted sets, with scores. */
  zInterWithScores(keys: Weighted, options?: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }): Result<Queued, this, Scored<Text>[]>;
  /** Stores the intersection of sorted sets, and returns its size. */
  zInterStore(dest: Argument, keys: Weighted, options?: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }): Result<Queued, this, number>;
  /** Returns the number of members in a lexicographic range. */
  zLexCount(key: Argument, min: Argument, max: Argument): Result<Queued, this, number>;
  /** Returns the scores of members, in their order. */
  zmScore(key: Argument, members: Arguments): Result<Queued, this, (number | null)[]>;
  /** Pops the highest member, with its score. */
  zPopMax(key: Argument): Result<Queued, this, Scored<Text> | null>;
  /** Pops up to `count` highest members, with scores. */
  zPopMaxCount(key: Argument, count: Integer): Result<Queued, this, Scored<Text>[]>;
  /** Pops the lowest member, with its score. */
  zPopMin(key: Argument): Result<Queued, this, Scored<Text> | null>;
  /** Pops up to `count` lowest members, with scores. */
  zPopMinCount(key: Argument, count: Integer): Result<Queued, this, Scored<Text>[]>;
  /** Returns a random member of a sorted set. */
  zRandMember(key: Argument): Result<Queued, this, Text | null>;
  /** Returns random members of a sorted set. A negative count allows repeats. */
  zRandMemberCount(key: Argument, count: Integer): Result<Queued, this, Text[]>;
  /** Returns random members, with scores. */
  zRandMemberCountWithScores(key: Argument, count: Integer): Result<Queued, this, Scored<Text>[]>;
  /** Returns the members in a range of ranks, scores or names. */
  zRange(key: Argument, min: Argument, max: Argument, options?: { BY?: "SCORE" | "LEX" | undefined; REV?: boolean | undefined; LIMIT?: Limit | undefined }): Result<Queued, this, Text[]>;
  /** Returns the members in a range of ranks or scores, with scores. */
  zRangeWithScores(key: Argument, min: Argument, max: Argument, options?: { BY?: "SCORE" | "LEX" | undefined; REV?: boolean | undefined; LIMIT?: Limit | undefined }): Result<Queued, this, Scored<Text>[]>;
  /** Returns the members in a lexicographic range. */
  zRangeByLex(key: Argument, min: Argument, max: Argument, options?: { LIMIT?: Limit | undefined }): Result<Queued, this, Text[]>;
  /** Returns the members between two scores, lowest first. */
  zRangeByScore(key: Argument, min: Argument, max: Argument, options?: { LIMIT?: Limit | undefined }): Result<Queued, this, Text[]>;
  /** Returns the members between two scores, with scores. */
  zRangeByScoreWithScores(key: Argument, min: Argument, max: Argument, options?: { LIMIT?: Limit | undefined }): Result<Queued, this, Scored<Text>[]>;
  /** Stores a range of a sorted set, and returns its size. */
  zRangeStore(dest: Argument, key: Argument, min: Argument, max: Argument, options?: { BY?: "SCORE" | "LEX" | undefined; REV?: boolean | undefined; LIMIT?: Limit | undefined }): Result<Queued, this, number>;
  /** Returns a member's rank, counted from the lowest score. */
  zRank(key: Argument, value: Argument): Result<Queued, this, number | null>;
  /** Removes members from a sorted set, and returns the number removed. */
  zRem(key: Argument, values: Arguments): Result<Queued, this, number>;
  /** Removes the members in a lexicographic range, and returns their number. */
  zRemRangeByLex(key: Argument, min: Argument, max: Argument): Result<Queued, this, number>;
  /** Removes the members between two ranks, and returns their number. */
  zRemRangeByRank(key: Argument, min: Integer, max: Integer): Result<Queued, this, number>;
  /** Removes the members between two scores, and returns their number. */
  zRemRangeByScore(key: Argument, min: Argument, max: Argument): Result<Queued, this, number>;
  /** Returns a member's rank, counted from the highest score. */
  zRevRank(key: Argument, value: Argument): Result<Queued, this, number | null>;
  /** Returns the next cursor and a page of members with scores. */
  zScan(key: Argument, cursor: Cursor, options?: { MATCH?: Argument | undefined; COUNT?: Integer | undefined }): Result<Queued, this, { cursor: string, members: Scored<Text>[] }>;
  /** Returns a member's score. */
  zScore(key: Argument, value: Argument): Result<Queued, this, number | null>;
  /** Returns the union of sorted sets. */
  zUnion(keys: Weighted, options?: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }): Result<Queued, this, Text[]>;
  /** Returns the union of sorted sets, with scores. */
  zUnionWithScores(keys: Weighted, options?: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }): Result<Queued, this, Scored<Text>[]>;
  /** Stores the union of sorted sets, and returns its size. */
  zUnionStore(dest: Argument, keys: Weighted, options?: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }): Result<Queued, this, number>;
  /** Acknowledges entries, and returns how many were pending. */
  xAck(key: Argument, group: Argument, ids: Arguments): Result<Queued, this, number>;
  /** Appends an entry to a stream, and returns its ID. */
  xAdd(key: Argument, id: Argument, message: Fields, options?: { TRIM?: Trim | undefined }): Result<Queued, this, string>;
  /** Claims idle pending entries. Returns the next ID to start from, the entries, and the IDs of deleted ones. */
  xAutoClaim(key: Argument, group: Argument, consumer: Argument, minIdleTime: Integer, start: Argument, options?: { COUNT?: Integer | undefined }): Result<Queued, this, Autoclaimed<Entry<Record<string, Text>> | null>>;
  /** Claims idle pending entries, and returns only their IDs. */
  xAutoClaimJustId(key: Argument, group: Argument, consumer: Argument, minIdleTime: Integer, start: Argument, options?: { COUNT?: Integer | undefined }): Result<Queued, this, Autoclaimed<string>>;
  /** Gives pending entries to a consumer, and returns them. */
  xClaim(key: Argument, group: Argument, consumer: Argument, minIdleTime: Integer, ids: Arguments, options?: { IDLE?: Integer | undefined; TIME?: Integer | Date | undefined; RETRYCOUNT?: Integer | undefined; FORCE?: boolean | undefined; LASTID?: Argument | undefined }): Result<Queued, this, (Entry<Record<string, Text>> | null)[]>;
  /** Gives pending entries to a consumer, and returns their IDs. */
  xClaimJustId(key: Argument, group: Argument, consumer: Argument, minIdleTime: Integer, ids: Arguments, options?: { IDLE?: Integer | undefined; TIME?: Integer | Date | undefined; RETRYCOUNT?: Integer | undefined; FORCE?: boolean | undefined; LASTID?: Argument | undefined }): Result<Queued, this, string[]>;
  /** Deletes entries, and returns the number deleted. */
  xDel(key: Argument, ids: Arguments): Result<Queued, this, number>;
  /** Creates a consumer group that reads the entries after `id`. */
  xGroupCreate(key: Argument, group: Argument, id: Argument, options?: { MKSTREAM?: boolean | undefined; ENTRIESREAD?: Integer | undefined }): Result<Queued, this, "OK">;
  /** Creates a consumer. Returns 1 if it is new, and otherwise 0. */
  xGroupCreateConsumer(key: Argument, group: Argument, consumer: Argument): Result<Queued, this, number>;
  /** Deletes a consumer, and returns the number of its pending entries. */
  xGroupDelConsumer(key: Argument, group: Argument, consumer: Argument): Result<Queued, this, number>;
  /** Deletes a consumer group, and returns whether it existed. */
  xGroupDestroy(key: Argument, group: Argument): Result<Queued, this, number>;
  /** Sets a group's last delivered ID. */
  xGroupSetId(key: Argument, group: Argument, id: Argument, options?: { ENTRIESREAD?: Integer | undefined }): Result<Queued, this, "OK">;
  /** Describes the consumers of a group. */
  xInfoConsumers(key: Argument, group: Argument): Result<Queued, this, ConsumerInfo[]>;
  /** Describes the consumer groups of a stream. */
  xInfoGroups(key: Argument): Result<Queued, this, GroupInfo[]>;
  /** Describes a stream. */
  xInfoStream(key: Argument): Result<Queued, this, StreamInfo<Text>>;
  /** Returns the number of entries of a stream. */
  xLen(key: Argument): Result<Queued, this, number>;
  /** Returns a summary of a group's pending entries. */
  xPending(key: Argument, group: Argument): Result<Queued, this, Pending>;
  /** Describes a group's pending entries between two IDs. */
  xPendingRange(key: Argument, group: Argument, min: Argument, max: Argument, count: Integer, options?: { IDLE?: Integer | undefined; consumer?: Argument | undefined }): Result<Queued, this, Delivery[]>;
  /** Returns the entries between two IDs, oldest first. */
  xRange(key: Argument, min: Argument, max: Argument, options?: { COUNT?: Integer | undefined }): Result<Queued, this, Entry<Record<string, Text>>[]>;
  /** Returns each stream's entries after an ID. Blocking is in milliseconds; 0 is no limit. */
  xRead(streams: Streams, options?: { COUNT?: Integer | undefined; BLOCK?: Integer | undefined }): Result<Queued, this, Stream<Text>[] | null>;
  /** Reads streams as a consumer of a group. The ID ">" asks for new entries. */
  xReadGroup(group: Argument, consumer: Argument, streams: Streams, options?: { COUNT?: Integer | undefined; BLOCK?: Integer | undefined; NOACK?: boolean | undefined }): Result<Queued, this, Stream<Text>[] | null>;
  /** Returns the entries between two IDs, newest first. */
  xRevRange(key: Argument, max: Argument, min: Argument, options?: { COUNT?: Integer | undefined }): Result<Queued, this, Entry<Record<string, Text>>[]>;
  /** Deletes a stream's oldest entries, and returns the number deleted. */
  xTrim(key: Argument, strategy: "MAXLEN" | "MINID", threshold: Argument, options?: { strategyModifier?: "=" | "~" | undefined; LIMIT?: Integer | undefined }): Result<Queued, this, number>;
  /** Publishes a message, and returns the number of subscribers that the server sent it to. */
  publish(channel: Argument, message: Argument): Result<Queued, this, number>;
  /** Returns the channels that have subscribers. */
  pubSubChannels(pattern?: Argument): Result<Queued, this, Text[]>;
  /** Returns the number of patterns that have subscribers. */
  pubSubNumPat(): Result<Queued, this, number>;
  /** Returns the number of subscribers of each channel. */
  pubSubNumSub(channels?: Arguments): Result<Queued, this, Record<string, number>>;
  /** Returns the shard channels that have subscribers. */
  pubSubShardChannels(pattern?: Argument): Result<Queued, this, Text[]>;
  /** Returns the number of subscribers of each shard channel. */
  pubSubShardNumSub(channels?: Arguments): Result<Queued, this, Record<string, number>>;
  /** Publishes a message to a shard channel, and returns the number of its subscribers. */
  sPublish(channel: Argument, message: Argument): Result<Queued, this, number>;
  /** Adds elements to a distinct count. Returns 1 if its estimate may have changed, and otherwise 0. */
  pfAdd(key: Argument, values: Arguments): Result<Queued, this, number>;
  /** Estimates the number of distinct elements that were added to any of the keys. */
  pfCount(sources: Arguments): Result<Queued, this, number>;
  /** Adds the elements of other distinct counts to one. */
  pfMerge(dest: Argument, sources: Arguments): Result<Queued, this, "OK">;
  /** Adds places, each with its longitude, latitude and name. Returns the number of new ones. */
  geoAdd(key: Argument, places: Places, options?: { NX?: boolean | undefined; XX?: boolean | undefined; CH?: boolean | undefined }): Result<Queued, this, number>;
  /** Returns the distance between two places, by default in metres. */
  geoDist(key: Argument, place1: Argument, place2: Argument, unit?: "m" | "km" | "mi" | "ft"): Result<Queued, this, number | null>;
  /** Returns the places within an area. */
  geoSearch(key: Argument, center: Argument | Coordinates, within: Area, options?: { SORT?: "ASC" | "DESC" | undefined; COUNT?: Integer | undefined }): Result<Queued, this, Text[]>;
  /** Runs a Lua script, and returns its reply. A script object saves sending the source each time. */
  eval(script: Argument, options?: { keys?: Arguments | undefined; arguments?: Arguments | undefined }): Result<Queued, this, Reply>;
  /** Runs a loaded script. Unlike a script object, it fails with `NOSCRIPT` after a restart or a failover. */
  evalSha(sha: Argument, options?: { keys?: Arguments | undefined; arguments?: Arguments | undefined }): Result<Queued, this, Reply>;
  /** Calls a function of a loaded library, and returns its reply. */
  fCall(key: Argument, options?: { keys?: Arguments | undefined; arguments?: Arguments | undefined }): Result<Queued, this, Reply>;
  /** Calls a function that cannot write, which may go to a replica. */
  fCallRo(key: Argument, options?: { keys?: Arguments | undefined; arguments?: Arguments | undefined }): Result<Queued, this, Reply>;
  /** Loads a library of functions, on all primaries of a cluster, and returns its name. */
  functionLoad(code: Argument, options?: { REPLACE?: boolean | undefined }): Result<Queued, this, Text>;
  /** Loads a script, on all nodes of a cluster, and returns its hash. */
  scriptLoad(script: Argument): Result<Queued, this, string>;
  /** Deletes the keys of all databases, on all primaries of a cluster. */
  flushAll(mode?: "ASYNC" | "SYNC"): Result<Queued, this, "OK">;
  /** Deletes the keys of this database, on all primaries of a cluster. */
  flushDb(mode?: "ASYNC" | "SYNC"): Result<Queued, this, "OK">;
  /** Returns a server's statistics and settings. */
  info(section?: Argument): Result<Queued, this, string>;
  /** Checks that the server answers, or all primaries of a cluster. */
  ping(message?: Argument): Result<Queued, this, string>;
}

/** The same commands on a builder, which records the type of each result. */
export interface QueuedCommands<Builder, Text> {
  /** Copies a key, and returns whether it was copied. */
  copy<Self>(this: Self, source: Argument, destination: Argument, options?: { DB?: Integer | undefined; REPLACE?: boolean | undefined }): Chained<Builder, Self, number>;
  /** Returns the number of keys. */
  dbSize<Self>(this: Self): Chained<Builder, Self, number>;
  /** Deletes keys, and returns the number of keys deleted. */
  del<Self>(this: Self, keys: Arguments): Chained<Builder, Self, number>;
  /** Returns how many of the keys exist. */
  exists<Self>(this: Self, keys: Arguments): Chained<Builder, Self, number>;
  /** Sets a key's time to live in seconds, and returns whether it was set. */
  expire<Self>(this: Self, key: Argument, seconds: Integer, mode?: "NX" | "XX" | "GT" | "LT"): Chained<Builder, Self, number>;
  /** Sets a key's expiry as a Unix time in seconds, and returns whether it was set. */
  expireAt<Self>(this: Self, key: Argument, when: Integer | Date, mode?: "NX" | "XX" | "GT" | "LT"): Chained<Builder, Self, number>;
  /** Returns a key's expiry as a Unix time in seconds: -1 if it has none, -2 if the key is missing. */
  expireTime<Self>(this: Self, key: Argument): Chained<Builder, Self, number>;
  /** Returns all keys that match a pattern. It blocks the server meanwhile; prefer a scan. */
  keys<Self>(this: Self, pattern: Argument): Chained<Builder, Self, Text[]>;
  /** Removes a key's expiry, and returns whether it had one. */
  persist<Self>(this: Self, key: Argument): Chained<Builder, Self, number>;
  /** Sets a key's time to live in milliseconds, and returns whether it was set. */
  pExpire<Self>(this: Self, key: Argument, milliseconds: Integer, mode?: "NX" | "XX" | "GT" | "LT"): Chained<Builder, Self, number>;
  /** Sets a key's expiry as a Unix time in milliseconds, and returns whether it was set. */
  pExpireAt<Self>(this: Self, key: Argument, when: Integer | Date, mode?: "NX" | "XX" | "GT" | "LT"): Chained<Builder, Self, number>;
  /** Returns a key's expiry as a Unix time in milliseconds: -1 if it has none, -2 if the key is missing. */
  pExpireTime<Self>(this: Self, key: Argument): Chained<Builder, Self, number>;
  /** Returns a key's time to live in milliseconds: -1 if it has no expiry, -2 if the key is missing. */
  pTTL<Self>(this: Self, key: Argument): Chained<Builder, Self, number>;
  /** Returns a random key, if there is any. */
  randomKey<Self>(this: Self): Chained<Builder, Self, Text | null>;
  /** Renames a key, replacing any key with the new name. */
  rename<Self>(this: Self, src: Argument, dst: Argument): Chained<Builder, Self, "OK">;
  /** Renames a key unless the new name exists, and returns whether it did. */
  renameNX<Self>(this: Self, src: Argument, dst: Argument): Chained<Builder, Self, number>;
  /** Returns the next cursor and a page of keys. A scan starts and ends with cursor 0. */
  scan<Self>(this: Self, cursor: Cursor, options?: { MATCH?: Argument | undefined; COUNT?: Integer | undefined; TYPE?: Argument | undefined }): Chained<Builder, Self, { cursor: string, keys: Text[] }>;
  /** Sorts the elements of a list, a set or a sorted set. */
  sort<Self>(this: Self, key: Argument, options?: { BY?: Argument | undefined; LIMIT?: Limit | undefined; GET?: Arguments | undefined; DIRECTION?: "ASC" | "DESC" | undefined; ALPHA?: boolean | undefined }): Chained<Builder, Self, (Text | null)[]>;
  /** Updates the keys' last access time, and returns how many exist. */
  touch<Self>(this: Self, keys: Arguments): Chained<Builder, Self, number>;
  /** Returns a key's time to live in seconds: -1 if it has no expiry, -2 if the key is missing. */
  ttl<Self>(this: Self, key: Argument): Chained<Builder, Self, number>;
  /** Returns the name of a key's type, or "none". */
  type<Self>(this: Self, key: Argument): Chained<Builder, Self, string>;
  /** Deletes keys, frees their memory in the background, and returns the number deleted. */
  unlink<Self>(this: Self, keys: Arguments): Chained<Builder, Self, number>;
  /** Appends to a string, and returns its new length. */
  append<Self>(this: Self, key: Argument, value: Argument): Chained<Builder, Self, number>;
  /** Returns the number of bits that are set. */
  bitCount<Self>(this: Self, key: Argument, range?: BitRange): Chained<Builder, Self, number>;
  /** Stores a bitwise combination of strings, and returns its length in bytes. */
  bitOp<Self>(this: Self, operation: "AND" | "OR" | "XOR" | "NOT", dest: Argument, keys: Arguments): Chained<Builder, Self, number>;
  /** Decrements an integer, and returns its new value. */
  decr<Self>(this: Self, key: Argument): Chained<Builder, Self, number>;
  /** Subtracts from an integer, and returns its new value. */
  decrBy<Self>(this: Self, key: Argument, amount: Integer): Chained<Builder, Self, number>;
  /** Returns the value of a key, if it exists. */
  get<Self>(this: Self, key: Argument): Chained<Builder, Self, Text | null>;
  /** Returns the bit at an offset. */
  getBit<Self>(this: Self, key: Argument, offset: Integer): Chained<Builder, Self, number>;
  /** Deletes a key, and returns the value that it had. */
  getDel<Self>(this: Self, key: Argument): Chained<Builder, Self, Text | null>;
  /** Returns the value of a key, and changes its expiry. */
  getEx<Self>(this: Self, key: Argument, options?: { EX?: Integer | undefined; PX?: Integer | undefined; EXAT?: Integer | Date | undefined; PXAT?: Integer | Date | undefined; PERSIST?: boolean | undefined; type?: "EX" | "PX" | "EXAT" | "PXAT" | "PERSIST" | undefined; value?: Integer | Date | undefined }): Chained<Builder, Self, Text | null>;
  /** Returns the bytes of a string between two offsets, inclusive. */
  getRange<Self>(this: Self, key: Argument, start: Integer, end: Integer): Chained<Builder, Self, Text>;
  /** Sets a key, and returns its previous value. */
  getSet<Self>(this: Self, key: Argument, value: Argument): Chained<Builder, Self, Text | null>;
  /** Increments an integer, and returns its new value. */
  incr<Self>(this: Self, key: Argument): Chained<Builder, Self, number>;
  /** Adds to an integer, and returns its new value. */
  incrBy<Self>(this: Self, key: Argument, amount: Integer): Chained<Builder, Self, number>;
  /** Adds to a floating-point number, and returns its new value. */
  incrByFloat<Self>(this: Self, key: Argument, amount: number): Chained<Builder, Self, string>;
  /** Returns the values of keys, in their order. */
  mGet<Self>(this: Self, keys: Arguments): Chained<Builder, Self, (Text | null)[]>;
  /** Sets several keys. */
  mSet<Self>(this: Self, mapping: Fields): Chained<Builder, Self, "OK">;
  /** Sets several keys if none of them exists, and returns whether it did. */
  mSetNX<Self>(this: Self, mapping: Fields): Chained<Builder, Self, number>;
  /** Sets a key with a time to live in milliseconds. */
  pSetEx<Self>(this: Self, key: Argument, timeMs: Integer, value: Argument): Chained<Builder, Self, "OK">;
  /** Sets a key. `ex` is its time to live in seconds, which may be fractional. */
  set<Self>(this: Self, key: Argument, value: Argument, options?: { ex?: number | undefined; EX?: Integer | undefined; PX?: Integer | undefined; EXAT?: Integer | Date | undefined; PXAT?: Integer | Date | undefined; KEEPTTL?: boolean | undefined; expiration?: Expiration<"KEEPTTL"> | undefined }): Chained<Builder, Self, "OK">;
  /** Sets a key. Returns the previous value with `GET`, and otherwise "OK", or `null` if a condition has prevented the write. */
  set<Self>(this: Self, key: Argument, value: Argument, options?: { ex?: number | undefined; EX?: Integer | undefined; PX?: Integer | undefined; EXAT?: Integer | Date | undefined; PXAT?: Integer | Date | undefined; KEEPTTL?: boolean | undefined; expiration?: Expiration<"KEEPTTL"> | undefined; condition?: "NX" | "XX" | undefined; NX?: boolean | undefined; XX?: boolean | undefined; GET?: boolean | undefined }): Chained<Builder, Self, Text | "OK" | null>;
  /** Sets a key. `ex` is its time to live in seconds, which may be fractional. */
  set<Self>(this: Self, key: Argument, value: Argument, options?: { ex?: number | undefined; EX?: Integer | undefined; PX?: Integer | undefined; EXAT?: Integer | Date | undefined; PXAT?: Integer | Date | undefined; KEEPTTL?: boolean | undefined; expiration?: Expiration<"KEEPTTL"> | undefined }): Chained<Builder, Self, "OK">;
  /** Sets the bit at an offset, and returns its previous value. */
  setBit<Self>(this: Self, key: Argument, offset: Integer, value: Integer): Chained<Builder, Self, number>;
  /** Sets a key with a time to live in seconds. */
  setEx<Self>(this: Self, key: Argument, time: Integer, value: Argument): Chained<Builder, Self, "OK">;
  /** Sets a key unless it exists, and returns whether it did. */
  setNX<Self>(this: Self, key: Argument, value: Argument): Chained<Builder, Self, number>;
  /** Overwrites a string from an offset, and returns its new length. */
  setRange<Self>(this: Self, key: Argument, offset: Integer, value: Argument): Chained<Builder, Self, number>;
  /** Returns the length of a string in bytes. */
  strLen<Self>(this: Self, key: Argument): Chained<Builder, Self, number>;
  /** Deletes fields, and returns the number deleted. */
  hDel<Self>(this: Self, key: Argument, fields: Arguments): Chained<Builder, Self, number>;
  /** Returns whether a field exists. */
  hExists<Self>(this: Self, key: Argument, field: Argument): Chained<Builder, Self, number>;
  /** Sets fields' time to live in seconds (Redis 7.4, Valkey 9). Returns 1 for each that was set, and -2 if missing. */
  hExpire<Self>(this: Self, key: Argument, fields: Arguments, seconds: Integer, mode?: "NX" | "XX" | "GT" | "LT"): Chained<Builder, Self, number[]>;
  /** Returns the value of a field, if it exists. */
  hGet<Self>(this: Self, key: Argument, field: Argument): Chained<Builder, Self, Text | null>;
  /** Returns all fields of a hash with their values. */
  hGetAll<Self>(this: Self, key: Argument): Chained<Builder, Self, Record<string, Text>>;
  /** Adds to an integer field, and returns its new value. */
  hIncrBy<Self>(this: Self, key: Argument, field: Argument, amount: Integer): Chained<Builder, Self, number>;
  /** Adds to a floating-point field, and returns its new value. */
  hIncrByFloat<Self>(this: Self, key: Argument, field: Argument, amount: number): Chained<Builder, Self, string>;
  /** Returns the names of a hash's fields. */
  hKeys<Self>(this: Self, key: Argument): Chained<Builder, Self, Text[]>;
  /** Returns the number of fields. */
  hLen<Self>(this: Self, key: Argument): Chained<Builder, Self, number>;
  /** Returns the values of fields, in their order. */
  hmGet<Self>(this: Self, key: Argument, fields: Arguments): Chained<Builder, Self, (Text | null)[]>;
  /** Returns a random field. */
  hRandField<Self>(this: Self, key: Argument): Chained<Builder, Self, Text | null>;
  /** Returns random fields. A negative count allows repeats. */
  hRandFieldCount<Self>(this: Self, key: Argument, count: Integer): Chained<Builder, Self, Text[]>;
  /** Returns random fields with their values. */
  hRandFieldCountWithValues<Self>(this: Self, key: Argument, count: Integer): Chained<Builder, Self, Field<Text>[]>;
  /** Returns the next cursor and a page of fields with their values. */
  hScan<Self>(this: Self, key: Argument, cursor: Cursor, options?: { MATCH?: Argument | undefined; COUNT?: Integer | undefined }): Chained<Builder, Self, { cursor: string, entries: Field<Text>[] }>;
  /** Sets fields, and returns the number of new ones. */
  hSet<Self>(this: Self, key: Argument, fields: Fields): Chained<Builder, Self, number>;
  /** Sets a field, and returns the number of new ones. */
  hSet<Self>(this: Self, key: Argument, field: Argument | Fields, value?: Argument): Chained<Builder, Self, number>;
  /** Sets fields, and returns the number of new ones. */
  hSet<Self>(this: Self, key: Argument, fields: Fields): Chained<Builder, Self, number>;
  /** Sets a field unless it exists. Returns 1 if it did, and otherwise 0. */
  hSetNX<Self>(this: Self, key: Argument, field: Argument, value: Argument): Chained<Builder, Self, number>;
  /** Returns the length of a field's value in bytes. */
  hStrLen<Self>(this: Self, key: Argument, field: Argument): Chained<Builder, Self, number>;
  /** Returns fields' time to live in seconds (Redis 7.4, Valkey 9): -1 without an expiry, -2 if missing. */
  hTTL<Self>(this: Self, key: Argument, fields: Arguments): Chained<Builder, Self, number[]>;
  /** Returns the values of a hash's fields. */
  hVals<Self>(this: Self, key: Argument): Chained<Builder, Self, Text[]>;
  /** Moves an element to another list and returns it. Waits up to `timeout` seconds; 0 is no limit. */
  blMove<Self>(this: Self, source: Argument, destination: Argument, from: "LEFT" | "RIGHT", to: "LEFT" | "RIGHT", timeout: number): Chained<Builder, Self, Text | null>;
  /** Pops the head of the first list that has one. Waits up to `timeout` seconds; 0 is no limit. */
  blPop<Self>(this: Self, keys: Arguments, timeout: number): Chained<Builder, Self, { key: Text, element: Text } | null>;
  /** Pops the tail of the first list that has one. Waits up to `timeout` seconds; 0 is no limit. */
  brPop<Self>(this: Self, keys: Arguments, timeout: number): Chained<Builder, Self, { key: Text, element: Text } | null>;
  /** Moves a list's tail to another's head and returns it. Waits up to `timeout` seconds; 0 is no limit. */
  brPopLPush<Self>(this: Self, src: Argument, dst: Argument, timeout: number): Chained<Builder, Self, Text | null>;
  /** Returns the element at an index. */
  lIndex<Self>(this: Self, key: Argument, index: Integer): Chained<Builder, Self, Text | null>;
  /** Inserts before or after an element. Returns the new length, or -1 if that element is missing. */
  lInsert<Self>(this: Self, key: Argument, where: "BEFORE" | "AFTER", pivot: Argument, value: Argument): Chained<Builder, Self, number>;
  /** Returns the length of a list. */
  lLen<Self>(this: Self, key: Argument): Chained<Builder, Self, number>;
  /** Moves an element to another list, and returns it. */
  lMove<Self>(this: Self, source: Argument, destination: Argument, from: "LEFT" | "RIGHT", to: "LEFT" | "RIGHT"): Chained<Builder, Self, Text | null>;
  /** Pops the first element. */
  lPop<Self>(this: Self, key: Argument): Chained<Builder, Self, Text | null>;
  /** Pops up to `count` elements from the head. */
  lPopCount<Self>(this: Self, key: Argument, count: Integer): Chained<Builder, Self, Text[] | null>;
  /** Returns the index of an element. */
  lPos<Self>(this: Self, key: Argument, value: Argument, options?: { RANK?: Integer | undefined; MAXLEN?: Integer | undefined }): Chained<Builder, Self, number | null>;
  /** Returns up to `count` indexes of an element; 0 is no limit. */
  lPosCount<Self>(this: Self, key: Argument, value: Argument, count: Integer, options?: { RANK?: Integer | undefined; MAXLEN?: Integer | undefined }): Chained<Builder, Self, number[]>;
  /** Prepends elements, and returns the new length. */
  lPush<Self>(this: Self, key: Argument, values: Arguments): Chained<Builder, Self, number>;
  /** Prepends elements if the list exists, and returns its length. */
  lPushX<Self>(this: Self, key: Argument, values: Arguments): Chained<Builder, Self, number>;
  /** Returns the elements between two indexes, inclusive. */
  lRange<Self>(this: Self, key: Argument, start: Integer, end: Integer): Chained<Builder, Self, Text[]>;
  /** Removes up to `count` equal elements, or all for 0, and returns the number removed. */
  lRem<Self>(this: Self, key: Argument, count: Integer, value: Argument): Chained<Builder, Self, number>;
  /** Replaces the element at an index. */
  lSet<Self>(this: Self, key: Argument, index: Integer, value: Argument): Chained<Builder, Self, "OK">;
  /** Keeps only the elements between two indexes, inclusive. */
  lTrim<Self>(this: Self, key: Argument, start: Integer, end: Integer): Chained<Builder, Self, "OK">;
  /** Pops the last element. */
  rPop<Self>(this: Self, key: Argument): Chained<Builder, Self, Text | null>;
  /** Pops up to `count` elements from the tail. */
  rPopCount<Self>(this: Self, key: Argument, count: Integer): Chained<Builder, Self, Text[] | null>;
  /** Moves a list's tail to another's head, and returns it. */
  rPopLPush<Self>(this: Self, src: Argument, dst: Argument): Chained<Builder, Self, Text | null>;
  /** Appends elements, and returns the new length. */
  rPush<Self>(this: Self, key: Argument, values: Arguments): Chained<Builder, Self, number>;
  /** Appends elements if the list exists, and returns its length. */
  rPushX<Self>(this: Self, key: Argument, values: Arguments): Chained<Builder, Self, number>;
  /** Adds members, and returns the number of new ones. */
  sAdd<Self>(this: Self, key: Argument, values: Arguments): Chained<Builder, Self, number>;
  /** Returns the number of members of a set. */
  sCard<Self>(this: Self, key: Argument): Chained<Builder, Self, number>;
  /** Returns the members of the first set that are in none of the others. */
  sDiff<Self>(this: Self, keys: Arguments): Chained<Builder, Self, Text[]>;
  /** Stores the difference of sets, and returns its size. */
  sDiffStore<Self>(this: Self, dest: Argument, keys: Arguments): Chained<Builder, Self, number>;
  /** Returns the intersection of sets. */
  sInter<Self>(this: Self, keys: Arguments): Chained<Builder, Self, Text[]>;
  /** Returns the size of the intersection of sets. */
  sInterCard<Self>(this: Self, keys: Arguments, options?: { LIMIT?: Integer | undefined }): Chained<Builder, Self, number>;
  /** Stores the intersection of sets, and returns its size. */
  sInterStore<Self>(this: Self, dest: Argument, keys: Arguments): Chained<Builder, Self, number>;
  /** Returns 1 if a value is a member, and otherwise 0. */
  sIsMember<Self>(this: Self, key: Argument, value: Argument): Chained<Builder, Self, number>;
  /** Returns all members of a set. */
  sMembers<Self>(this: Self, key: Argument): Chained<Builder, Self, Text[]>;
  /** Returns 1 for each value that is a member, and 0 for the others. */
  smIsMember<Self>(this: Self, key: Argument, values: Arguments): Chained<Builder, Self, number[]>;
  /** Moves a member to another set, and returns whether it was found. */
  sMove<Self>(this: Self, src: Argument, dst: Argument, value: Argument): Chained<Builder, Self, number>;
  /** Pops a random member. */
  sPop<Self>(this: Self, key: Argument): Chained<Builder, Self, Text | null>;
  /** Pops up to `count` random members. */
  sPopCount<Self>(this: Self, key: Argument, count: Integer): Chained<Builder, Self, Text[]>;
  /** Returns a random member of a set. */
  sRandMember<Self>(this: Self, key: Argument): Chained<Builder, Self, Text | null>;
  /** Returns random members of a set. A negative count allows repeats. */
  sRandMemberCount<Self>(this: Self, key: Argument, count: Integer): Chained<Builder, Self, Text[]>;
  /** Removes members from a set, and returns the number removed. */
  sRem<Self>(this: Self, key: Argument, values: Arguments): Chained<Builder, Self, number>;
  /** Returns the next cursor and a page of members. */
  sScan<Self>(this: Self, key: Argument, cursor: Cursor, options?: { MATCH?: Argument | undefined; COUNT?: Integer | undefined }): Chained<Builder, Self, { cursor: string, members: Text[] }>;
  /** Returns the union of sets. */
  sUnion<Self>(this: Self, keys: Arguments): Chained<Builder, Self, Text[]>;
  /** Stores the union of sets, and returns its size. */
  sUnionStore<Self>(this: Self, dest: Argument, keys: Arguments): Chained<Builder, Self, number>;
  /** Pops the highest member of the first key that has one. Waits up to `timeout` seconds; 0 is no limit. */
  bzPopMax<Self>(this: Self, keys: Arguments, timeout: number): Chained<Builder, Self, (Scored<Text> & { key: Text }) | null>;
  /** Pops the lowest member of the first key that has one. Waits up to `timeout` seconds; 0 is no limit. */
  bzPopMin<Self>(this: Self, keys: Arguments, timeout: number): Chained<Builder, Self, (Scored<Text> & { key: Text }) | null>;
  /** Sets members' scores. Returns the number added, or with `CH` the number changed. */
  zAdd<Self>(this: Self, key: Argument, members: Scores, options?: { condition?: "NX" | "XX" | undefined; NX?: boolean | undefined; XX?: boolean | undefined; comparison?: "GT" | "LT" | undefined; GT?: boolean | undefined; LT?: boolean | undefined; CH?: boolean | undefined }): Chained<Builder, Self, number>;
  /** Returns the number of members of a sorted set. */
  zCard<Self>(this: Self, key: Argument): Chained<Builder, Self, number>;
  /** Returns the number of members between two scores. */
  zCount<Self>(this: Self, key: Argument, min: Argument, max: Argument): Chained<Builder, Self, number>;
  /** Returns the members of the first sorted set that are in none of the others. */
  zDiff<Self>(this: Self, keys: Arguments): Chained<Builder, Self, Text[]>;
  /** Returns the difference of sorted sets, with scores. */
  zDiffWithScores<Self>(this: Self, keys: Arguments): Chained<Builder, Self, Scored<Text>[]>;
  /** Stores the difference of sorted sets, and returns its size. */
  zDiffStore<Self>(this: Self, dest: Argument, keys: Arguments): Chained<Builder, Self, number>;
  /** Adds to a member's score, and returns the new score. */
  zIncrBy<Self>(this: Self, key: Argument, amount: number, value: Argument): Chained<Builder, Self, number>;
  /** Returns the intersection of sorted sets. */
  zInter<Self>(this: Self, keys: Weighted, options?: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }): Chained<Builder, Self, Text[]>;
  /** Returns the intersection of sorted sets, with scores. */
  zInterWithScores<Self>(this: Self, keys: Weighted, options?: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }): Chained<Builder, Self, Scored<Text>[]>;
  /** Stores the intersection of sorted sets, and returns its size. */
  zInterStore<Self>(this: Self, dest: Argument, keys: Weighted, options?: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }): Chained<Builder, Self, number>;
  /** Returns the number of members in a lexicographic range. */
  zLexCount<Self>(this: Self, key: Argument, min: Argument, max: Argument): Chained<Builder, Self, number>;
  /** Returns the scores of members, in their order. */
  zmScore<Self>(this: Self, key: Argument, members: Arguments): Chained<Builder, Self, (number | null)[]>;
  /** Pops the highest member, with its score. */
  zPopMax<Self>(this: Self, key: Argument): Chained<Builder, Self, Scored<Text> | null>;
  /** Pops up to `count` highest members, with scores. */
  zPopMaxCount<Self>(this: Self, key: Argument, count: Integer): Chained<Builder, Self, Scored<Text>[]>;
  /** Pops the lowest member, with its score. */
  zPopMin<Self>(this: Self, key: Argument): Chained<Builder, Self, Scored<Text> | null>;
  /** Pops up to `count` lowest members, with scores. */
  zPopMinCount<Self>(this: Self, key: Argument, count: Integer): Chained<Builder, Self, Scored<Text>[]>;
  /** Returns a random member of a sorted set. */
  zRandMember<Self>(this: Self, key: Argument): Chained<Builder, Self, Text | null>;
  /** Returns random members of a sorted set. A negative count allows repeats. */
  zRandMemberCount<Self>(this: Self, key: Argument, count: Integer): Chained<Builder, Self, Text[]>;
  /** Returns random members, with scores. */
  zRandMemberCountWithScores<Self>(this: Self, key: Argument, count: Integer): Chained<Builder, Self, Scored<Text>[]>;
  /** Returns the members in a range of ranks, scores or names. */
  zRange<Self>(this: Self, key: Argument, min: Argument, max: Argument, options?: { BY?: "SCORE" | "LEX" | undefined; REV?: boolean | undefined; LIMIT?: Limit | undefined }): Chained<Builder, Self, Text[]>;
  /** Returns the members in a range of ranks or scores, with scores. */
  zRangeWithScores<Self>(this: Self, key: Argument, min: Argument, max: Argument, options?: { BY?: "SCORE" | "LEX" | undefined; REV?: boolean | undefined; LIMIT?: Limit | undefined }): Chained<Builder, Self, Scored<Text>[]>;
  /** Returns the members in a lexicographic range. */
  zRangeByLex<Self>(this: Self, key: Argument, min: Argument, max: Argument, options?: { LIMIT?: Limit | undefined }): Chained<Builder, Self, Text[]>;
  /** Returns the members between two scores, lowest first. */
  zRangeByScore<Self>(this: Self, key: Argument, min: Argument, max: Argument, options?: { LIMIT?: Limit | undefined }): Chained<Builder, Self, Text[]>;
  /** Returns the members between two scores, with scores. */
  zRangeByScoreWithScores<Self>(this: Self, key: Argument, min: Argument, max: Argument, options?: { LIMIT?: Limit | undefined }): Chained<Builder, Self, Scored<Text>[]>;
  /** Stores a range of a sorted set, and returns its size. */
  zRangeStore<Self>(this: Self, dest: Argument, key: Argument, min: Argument, max: Argument, options?: { BY?: "SCORE" | "LEX" | undefined; REV?: boolean | undefined; LIMIT?: Limit | undefined }): Chained<Builder, Self, number>;
  /** Returns a member's rank, counted from the lowest score. */
  zRank<Self>(this: Self, key: Argument, value: Argument): Chained<Builder, Self, number | null>;
  /** Removes members from a sorted set, and returns the number removed. */
  zRem<Self>(this: Self, key: Argument, values: Arguments): Chained<Builder, Self, number>;
  /** Removes the members in a lexicographic range, and returns their number. */
  zRemRangeByLex<Self>(this: Self, key: Argument, min: Argument, max: Argument): Chained<Builder, Self, number>;
  /** Removes the members between two ranks, and returns their number. */
  zRemRangeByRank<Self>(this: Self, key: Argument, min: Integer, max: Integer): Chained<Builder, Self, number>;
  /** Removes the members between two scores, and returns their number. */
  zRemRangeByScore<Self>(this: Self, key: Argument, min: Argument, max: Argument): Chained<Builder, Self, number>;
  /** Returns a member's rank, counted from the highest score. */
  zRevRank<Self>(this: Self, key: Argument, value: Argument): Chained<Builder, Self, number | null>;
  /** Returns the next cursor and a page of members with scores. */
  zScan<Self>(this: Self, key: Argument, cursor: Cursor, options?: { MATCH?: Argument | undefined; COUNT?: Integer | undefined }): Chained<Builder, Self, { cursor: string, members: Scored<Text>[] }>;
  /** Returns a member's score. */
  zScore<Self>(this: Self, key: Argument, value: Argument): Chained<Builder, Self, number | null>;
  /** Returns the union of sorted sets. */
  zUnion<Self>(this: Self, keys: Weighted, options?: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }): Chained<Builder, Self, Text[]>;
  /** Returns the union of sorted sets, with scores. */
  zUnionWithScores<Self>(this: Self, keys: Weighted, options?: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }): Chained<Builder, Self, Scored<Text>[]>;
  /** Stores the union of sorted sets, and returns its size. */
  zUnionStore<Self>(this: Self, dest: Argument, keys: Weighted, options?: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }): Chained<Builder, Self, number>;
  /** Acknowledges entries, and returns how many were pending. */
  xAck<Self>(this: Self, key: Argument, group: Argument, ids: Arguments): Chained<Builder, Self, number>;
  /** Appends an entry to a stream, and returns its ID. */
  xAdd<Self>(this: Self, key: Argument, id: Argument, message: Fields, options?: { TRIM?: Trim | undefined }): Chained<Builder, Self, string>;
  /** Claims idle pending entries. Returns the next ID to start from, the entries, and the IDs of deleted ones. */
  xAutoClaim<Self>(this: Self, key: Argument, group: Argument, consumer: Argument, minIdleTime: Integer, start: Argument, options?: { COUNT?: Integer | undefined }): Chained<Builder, Self, Autoclaimed<Entry<Record<string, Text>> | null>>;
  /** Claims idle pending entries, and returns only their IDs. */
  xAutoClaimJustId<Self>(this: Self, key: Argument, group: Argument, consumer: Argument, minIdleTime: Integer, start: Argument, options?: { COUNT?: Integer | undefined }): Chained<Builder, Self, Autoclaimed<string>>;
  /** Gives pending entries to a consumer, and returns them. */
  xClaim<Self>(this: Self, key: Argument, group: Argument, consumer: Argument, minIdleTime: Integer, ids: Arguments, options?: { IDLE?: Integer | undefined; TIME?: Integer | Date | undefined; RETRYCOUNT?: Integer | undefined; FORCE?: boolean | undefined; LASTID?: Argument | undefined }): Chained<Builder, Self, (Entry<Record<string, Text>> | null)[]>;
  /** Gives pending entries to a consumer, and returns their IDs. */
  xClaimJustId<Self>(this: Self, key: Argument, group: Argument, consumer: Argument, minIdleTime: Integer, ids: Arguments, options?: { IDLE?: Integer | undefined; TIME?: Integer | Date | undefined; RETRYCOUNT?: Integer | undefined; FORCE?: boolean | undefined; LASTID?: Argument | undefined }): Chained<Builder, Self, string[]>;
  /** Deletes entries, and returns the number deleted. */
  xDel<Self>(this: Self, key: Argument, ids: Arguments): Chained<Builder, Self, number>;
  /** Creates a consumer group that reads the entries after `id`. */
  xGroupCreate<Self>(this: Self, key: Argument, group: Argument, id: Argument, options?: { MKSTREAM?: boolean | undefined; ENTRIESREAD?: Integer | undefined }): Chained<Builder, Self, "OK">;
  /** Creates a consumer. Returns 1 if it is new, and otherwise 0. */
  xGroupCreateConsumer<Self>(this: Self, key: Argument, group: Argument, consumer: Argument): Chained<Builder, Self, number>;
  /** Deletes a consumer, and returns the number of its pending entries. */
  xGroupDelConsumer<Self>(this: Self, key: Argument, group: Argument, consumer: Argument): Chained<Builder, Self, number>;
  /** Deletes a consumer group, and returns whether it existed. */
  xGroupDestroy<Self>(this: Self, key: Argument, group: Argument): Chained<Builder, Self, number>;
  /** Sets a group's last delivered ID. */
  xGroupSetId<Self>(this: Self, key: Argument, group: Argument, id: Argument, options?: { ENTRIESREAD?: Integer | undefined }): Chained<Builder, Self, "OK">;
  /** Describes the consumers of a group. */
  xInfoConsumers<Self>(this: Self, key: Argument, group: Argument): Chained<Builder, Self, ConsumerInfo[]>;
  /** Describes the consumer groups of a stream. */
  xInfoGroups<Self>(this: Self, key: Argument): Chained<Builder, Self, GroupInfo[]>;
  /** Describes a stream. */
  xInfoStream<Self>(this: Self, key: Argument): Chained<Builder, Self, StreamInfo<Text>>;
  /** Returns the number of entries of a stream. */
  xLen<Self>(this: Self, key: Argument): Chained<Builder, Self, number>;
  /** Returns a summary of a group's pending entries. */
  xPending<Self>(this: Self, key: Argument, group: Argument): Chained<Builder, Self, Pending>;
  /** Describes a group's pending entries between two IDs. */
  xPendingRange<Self>(this: Self, key: Argument, group: Argument, min: Argument, max: Argument, count: Integer, options?: { IDLE?: Integer | undefined; consumer?: Argument | undefined }): Chained<Builder, Self, Delivery[]>;
  /** Returns the entries between two IDs, oldest first. */
  xRange<Self>(this: Self, key: Argument, min: Argument, max: Argument, options?: { COUNT?: Integer | undefined }): Chained<Builder, Self, Entry<Record<string, Text>>[]>;
  /** Returns each stream's entries after an ID. Blocking is in milliseconds; 0 is no limit. */
  xRead<Self>(this: Self, streams: Streams, options?: { COUNT?: Integer | undefined; BLOCK?: Integer | undefined }): Chained<Builder, Self, Stream<Text>[] | null>;
  /** Reads streams as a consumer of a group. The ID ">" asks for new entries. */
  xReadGroup<Self>(this: Self, group: Argument, consumer: Argument, streams: Streams, options?: { COUNT?: Integer | undefined; BLOCK?: Integer | undefined; NOACK?: boolean | undefined }): Chained<Builder, Self, Stream<Text>[] | null>;
  /** Returns the entries between two IDs, newest first. */
  xRevRange<Self>(this: Self, key: Argument, max: Argument, min: Argument, options?: { COUNT?: Integer | undefined }): Chained<Builder, Self, Entry<Record<string, Text>>[]>;
  /** Deletes a stream's oldest entries, and returns the number deleted. */
  xTrim<Self>(this: Self, key: Argument, strategy: "MAXLEN" | "MINID", threshold: Argument, options?: { strategyModifier?: "=" | "~" | undefined; LIMIT?: Integer | undefined }): Chained<Builder, Self, number>;
  /** Publishes a message, and returns the number of subscribers that the server sent it to. */
  publish<Self>(this: Self, channel: Argument, message: Argument): Chained<Builder, Self, number>;
  /** Returns the channels that have subscribers. */
  pubSubChannels<Self>(this: Self, pattern?: Argument): Chained<Builder, Self, Text[]>;
  /** Returns the number of patterns that have subscribers. */
  pubSubNumPat<Self>(this: Self): Chained<Builder, Self, number>;
  /** Returns the number of subscribers of each channel. */
  pubSubNumSub<Self>(this: Self, channels?: Arguments): Chained<Builder, Self, Record<string, number>>;
  /** Returns the shard channels that have subscribers. */
  pubSubShardChannels<Self>(this: Self, pattern?: Argument): Chained<Builder, Self, Text[]>;
  /** Returns the number of subscribers of each shard channel. */
  pubSubShardNumSub<Self>(this: Self, channels?: Arguments): Chained<Builder, Self, Record<string, number>>;
  /** Publishes a message to a shard channel, and returns the number of its subscribers. */
  sPublish<Self>(this: Self, channel: Argument, message: Argument): Chained<Builder, Self, number>;
  /** Adds elements to a distinct count. Returns 1 if its estimate may have changed, and otherwise 0. */
  pfAdd<Self>(this: Self, key: Argument, values: Arguments): Chained<Builder, Self, number>;
  /** Estimates the number of distinct elements that were added to any of the keys. */
  pfCount<Self>(this: Self, sources: Arguments): Chained<Builder, Self, number>;
  /** Adds the elements of other distinct counts to one. */
  pfMerge<Self>(this: Self, dest: Argument, sources: Arguments): Chained<Builder, Self, "OK">;
  /** Adds places, each with its longitude, latitude and name. Returns the number of new ones. */
  geoAdd<Self>(this: Self, key: Argument, places: Places, options?: { NX?: boolean | undefined; XX?: boolean | undefined; CH?: boolean | undefined }): Chained<Builder, Self, number>;
  /** Returns the distance between two places, by default in metres. */
  geoDist<Self>(this: Self, key: Argument, place1: Argument, place2: Argument, unit?: "m" | "km" | "mi" | "ft"): Chained<Builder, Self, number | null>;
  /** Returns the places within an area. */
  geoSearch<Self>(this: Self, key: Argument, center: Argument | Coordinates, within: Area, options?: { SORT?: "ASC" | "DESC" | undefined; COUNT?: Integer | undefined }): Chained<Builder, Self, Text[]>;
  /** Runs a Lua script, and returns its reply. A script object saves sending the source each time. */
  eval<Self>(this: Self, script: Argument, options?: { keys?: Arguments | undefined; arguments?: Arguments | undefined }): Chained<Builder, Self, Reply>;
  /** Runs a loaded script. Unlike a script object, it fails with `NOSCRIPT` after a restart or a failover. */
  evalSha<Self>(this: Self, sha: Argument, options?: { keys?: Arguments | undefined; arguments?: Arguments | undefined }): Chained<Builder, Self, Reply>;
  /** Calls a function of a loaded library, and returns its reply. */
  fCall<Self>(this: Self, key: Argument, options?: { keys?: Arguments | undefined; arguments?: Arguments | undefined }): Chained<Builder, Self, Reply>;
  /** Calls a function that cannot write, which may go to a replica. */
  fCallRo<Self>(this: Self, key: Argument, options?: { keys?: Arguments | undefined; arguments?: Arguments | undefined }): Chained<Builder, Self, Reply>;
  /** Loads a library of functions, on all primaries of a cluster, and returns its name. */
  functionLoad<Self>(this: Self, code: Argument, options?: { REPLACE?: boolean | undefined }): Chained<Builder, Self, Text>;
  /** Loads a script, on all nodes of a cluster, and returns its hash. */
  scriptLoad<Self>(this: Self, script: Argument): Chained<Builder, Self, string>;
  /** Deletes the keys of all databases, on all primaries of a cluster. */
  flushAll<Self>(this: Self, mode?: "ASYNC" | "SYNC"): Chained<Builder, Self, "OK">;
  /** Deletes the keys of this database, on all primaries of a cluster. */
  flushDb<Self>(this: Self, mode?: "ASYNC" | "SYNC"): Chained<Builder, Self, "OK">;
  /** Returns a server's statistics and settings. */
  info<Self>(this: Self, section?: Argument): Chained<Builder, Self, string>;
  /** Checks that the server answers, or all primaries of a cluster. */
  ping<Self>(this: Self, message?: Argument): Chained<Builder, Self, string>;
}

/** Iterators over the pages of a scan. A page may be empty. */
export interface ScanIterators<Text = string> {
  /** Iterates over the keys, on all nodes of a cluster. A key may come more than once. */
  scanIterator(options?: { cursor?: Cursor | undefined; MATCH?: Argument | undefined; COUNT?: Integer | undefined; TYPE?: Argument | undefined }): AsyncGenerator<Text[], void, undefined>;
  /** Iterates over a hash's fields with their values. A field may come more than once. */
  hScanIterator(key: Argument, options?: { cursor?: Cursor | undefined; MATCH?: Argument | undefined; COUNT?: Integer | undefined }): AsyncGenerator<Field<Text>[], void, undefined>;
  /** Iterates over a set's members. A member may come more than once. */
  sScanIterator(key: Argument, options?: { cursor?: Cursor | undefined; MATCH?: Argument | undefined; COUNT?: Integer | undefined }): AsyncGenerator<Text[], void, undefined>;
  /** Iterates over a sorted set's members with scores. A member may come more than once. */
  zScanIterator(key: Argument, options?: { cursor?: Cursor | undefined; MATCH?: Argument | undefined; COUNT?: Integer | undefined }): AsyncGenerator<Scored<Text>[], void, undefined>;
}

/** @internal */
export const COMMANDS: Record<keyof Commands, Definition> = {
  copy: { arity: 2, options: ["DB", "REPLACE"],
    build: (source: Argument, destination: Argument, options: { DB?: Integer | undefined; REPLACE?: boolean | undefined }) =>
    ["COPY", source, destination, ...(options.DB !== undefined ? ["DB", args.integer(options.DB)] : args.NONE), ...(args.flag(options.REPLACE, "REPLACE") ? ["REPLACE"] : args.NONE)] },
  dbSize: { arity: 0, build: () => ["DBSIZE"] },
  del: { arity: 1, build: (keys: Arguments) => ["DEL", ...args.oneOrMany(keys)] },
  exists: { arity: 1, build: (keys: Arguments) => ["EXISTS", ...args.oneOrMany(keys)] },
  expire: { arity: 3,
    build: (key: Argument, seconds: Integer, mode?: "NX" | "XX" | "GT" | "LT") =>
    ["EXPIRE", key, args.integer(seconds), ...(mode !== undefined ? [args.word(mode, ["NX", "XX", "GT", "LT"], "mode")] : args.NONE)] },
  expireAt: { arity: 3,
    build: (key: Argument, when: Integer | Date, mode?: "NX" | "XX" | "GT" | "LT") =>
    ["EXPIREAT", key, args.unixSeconds(when), ...(mode !== undefined ? [args.word(mode, ["NX", "XX", "GT", "LT"], "mode")] : args.NONE)] },
  expireTime: { arity: 1, build: (key: Argument) => ["EXPIRETIME", key] },
  keys: { arity: 1, build: (pattern: Argument) => ["KEYS", pattern] },
  persist: { arity: 1, build: (key: Argument) => ["PERSIST", key] },
  pExpire: { arity: 3,
    build: (key: Argument, milliseconds: Integer, mode?: "NX" | "XX" | "GT" | "LT") =>
    ["PEXPIRE", key, args.integer(milliseconds), ...(mode !== undefined ? [args.word(mode, ["NX", "XX", "GT", "LT"], "mode")] : args.NONE)] },
  pExpireAt: { arity: 3,
    build: (key: Argument, when: Integer | Date, mode?: "NX" | "XX" | "GT" | "LT") =>
    ["PEXPIREAT", key, args.unixMilliseconds(when), ...(mode !== undefined ? [args.word(mode, ["NX", "XX", "GT", "LT"], "mode")] : args.NONE)] },
  pExpireTime: { arity: 1, build: (key: Argument) => ["PEXPIRETIME", key] },
  pTTL: { arity: 1, build: (key: Argument) => ["PTTL", key] },
  randomKey: { arity: 0, build: () => ["RANDOMKEY"] },
  rename: { arity: 2, convert: replies.text, build: (src: Argument, dst: Argument) => ["RENAME", src, dst] },
  renameNX: { arity: 2, build: (src: Argument, dst: Argument) => ["RENAMENX", src, dst] },
  scan: { arity: 1, options: ["MATCH", "COUNT", "TYPE"], convert: replies.keyPage,
    build: (cursor: Cursor, options: { MATCH?: Argument | undefined; COUNT?: Integer | undefined; TYPE?: Argument | undefined }) =>
    ["SCAN", args.cursor(cursor), ...(options.MATCH !== undefined ? ["MATCH", options.MATCH] : args.NONE), ...(options.COUNT !== undefined ? ["COUNT", args.integer(options.COUNT)] : args.NONE), ...(options.TYPE !== undefined ? ["TYPE", options.TYPE] : args.NONE)] },
  sort: { arity: 1, options: ["BY", "LIMIT", "GET", "DIRECTION", "ALPHA"],
    build: (key: Argument, options: { BY?: Argument | undefined; LIMIT?: Limit | undefined; GET?: Arguments | undefined; DIRECTION?: "ASC" | "DESC" | undefined; ALPHA?: boolean | undefined }) =>
    ["SORT", key, ...(options.BY !== undefined ? ["BY", options.BY] : args.NONE), ...(options.LIMIT !== undefined ? ["LIMIT", ...args.limit(options.LIMIT)] : args.NONE), ...(options.GET !== undefined ? [...args.sortPatterns(options.GET)] : args.NONE), ...(options.DIRECTION !== undefined ? [args.word(options.DIRECTION, ["ASC", "DESC"], "DIRECTION")] : args.NONE), ...(args.flag(options.ALPHA, "ALPHA") ? ["ALPHA"] : args.NONE)] },
  touch: { arity: 1, build: (keys: Arguments) => ["TOUCH", ...args.oneOrMany(keys)] },
  ttl: { arity: 1, build: (key: Argument) => ["TTL", key] },
  type: { arity: 1, convert: replies.text, build: (key: Argument) => ["TYPE", key] },
  unlink: { arity: 1, build: (keys: Arguments) => ["UNLINK", ...args.oneOrMany(keys)] },
  append: { arity: 2, build: (key: Argument, value: Argument) => ["APPEND", key, value] },
  bitCount: { arity: 2,
    build: (key: Argument, range?: BitRange) =>
    ["BITCOUNT", key, ...(range !== undefined ? [...args.bitRange(range)] : args.NONE)] },
  bitOp: { arity: 3,
    build: (operation: "AND" | "OR" | "XOR" | "NOT", dest: Argument, keys: Arguments) =>
    ["BITOP", args.word(operation, ["AND", "OR", "XOR", "NOT"], "operation"), dest, ...args.oneOrMany(keys)] },
  decr: { arity: 1, build: (key: Argument) => ["DECR", key] },
  decrBy: { arity: 2, build: (key: Argument, amount: Integer) => ["DECRBY", key, args.integer(amount)] },
  get: { arity: 1, build: (key: Argument) => ["GET", key] },
  getBit: { arity: 2, build: (key: Argument, offset: Integer) => ["GETBIT", key, args.integer(offset)] },
  getDel: { arity: 1, build: (key: Argument) => ["GETDEL", key] },
  getEx: { arity: 1, options: ["EX", "PX", "EXAT", "PXAT", "PERSIST", "type", "value"], apart: [["EX", "PX", "EXAT", "PXAT", "PERSIST"], ["type", "EX", "PX", "EXAT", "PXAT", "PERSIST"]],
    build: (key: Argument, options: { EX?: Integer | undefined; PX?: Integer | undefined; EXAT?: Integer | Date | undefined; PXAT?: Integer | Date | undefined; PERSIST?: boolean | undefined; type?: "EX" | "PX" | "EXAT" | "PXAT" | "PERSIST" | undefined; value?: Integer | Date | undefined }) =>
    ["GETEX", key, ...(options.EX !== undefined ? ["EX", args.integer(options.EX)] : args.NONE), ...(options.PX !== undefined ? ["PX", args.integer(options.PX)] : args.NONE), ...(options.EXAT !== undefined ? ["EXAT", args.unixSeconds(options.EXAT)] : args.NONE), ...(options.PXAT !== undefined ? ["PXAT", args.unixMilliseconds(options.PXAT)] : args.NONE), ...(args.flag(options.PERSIST, "PERSIST") ? ["PERSIST"] : args.NONE), ...args.expiry(options.type, options.value)] },
  getRange: { arity: 3,
    build: (key: Argument, start: Integer, end: Integer) =>
    ["GETRANGE", key, args.integer(start), args.integer(end)] },
  getSet: { arity: 2, build: (key: Argument, value: Argument) => ["GETSET", key, value] },
  incr: { arity: 1, build: (key: Argument) => ["INCR", key] },
  incrBy: { arity: 2, build: (key: Argument, amount: Integer) => ["INCRBY", key, args.integer(amount)] },
  incrByFloat: { arity: 2, convert: replies.text, build: (key: Argument, amount: number) => ["INCRBYFLOAT", key, amount] },
  mGet: { arity: 1, build: (keys: Arguments) => ["MGET", ...args.oneOrMany(keys)] },
  mSet: { arity: 1, convert: replies.text, build: (mapping: Fields) => ["MSET", ...args.flatten(mapping)] },
  mSetNX: { arity: 1, build: (mapping: Fields) => ["MSETNX", ...args.flatten(mapping)] },
  pSetEx: { arity: 3, convert: replies.text,
    build: (key: Argument, timeMs: Integer, value: Argument) =>
    ["PSETEX", key, args.integer(timeMs), value] },
  set: { arity: 2, options: ["ex", "EX", "PX", "EXAT", "PXAT", "KEEPTTL", "expiration", "condition", "NX", "XX", "GET"], convert: replies.setResult, apart: [["ex", "EX", "PX", "EXAT", "PXAT", "KEEPTTL", "expiration"], ["condition", "NX", "XX"]],
    build: (key: Argument, value: Argument, options: { ex?: number | undefined; EX?: Integer | undefined; PX?: Integer | undefined; EXAT?: Integer | Date | undefined; PXAT?: Integer | Date | undefined; KEEPTTL?: boolean | undefined; expiration?: Expiration<"KEEPTTL"> | undefined; condition?: "NX" | "XX" | undefined; NX?: boolean | undefined; XX?: boolean | undefined; GET?: boolean | undefined }) =>
    ["SET", key, value, ...(options.ex !== undefined ? ["PX", args.secondsAsMilliseconds(options.ex)] : args.NONE), ...(options.EX !== undefined ? ["EX", args.integer(options.EX)] : args.NONE), ...(options.PX !== undefined ? ["PX", args.integer(options.PX)] : args.NONE), ...(options.EXAT !== undefined ? ["EXAT", args.unixSeconds(options.EXAT)] : args.NONE), ...(options.PXAT !== undefined ? ["PXAT", args.unixMilliseconds(options.PXAT)] : args.NONE), ...(args.flag(options.KEEPTTL, "KEEPTTL") ? ["KEEPTTL"] : args.NONE), ...(options.expiration !== undefined ? [...args.expiration(options.expiration)] : args.NONE), ...(options.condition !== undefined ? [args.word(options.condition, ["NX", "XX"], "condition")] : args.NONE), ...(args.flag(options.NX, "NX") ? ["NX"] : args.NONE), ...(args.flag(options.XX, "XX") ? ["XX"] : args.NONE), ...(args.flag(options.GET, "GET") ? ["GET"] : args.NONE)] },
  setBit: { arity: 3,
    build: (key: Argument, offset: Integer, value: Integer) =>
    ["SETBIT", key, args.integer(offset), value] },
  setEx: { arity: 3, convert: replies.text,
    build: (key: Argument, time: Integer, value: Argument) =>
    ["SETEX", key, args.integer(time), value] },
  setNX: { arity: 2, build: (key: Argument, value: Argument) => ["SETNX", key, value] },
  setRange: { arity: 3,
    build: (key: Argument, offset: Integer, value: Argument) =>
    ["SETRANGE", key, args.integer(offset), value] },
  strLen: { arity: 1, build: (key: Argument) => ["STRLEN", key] },
  hDel: { arity: 2, build: (key: Argument, fields: Arguments) => ["HDEL", key, ...args.oneOrMany(fields)] },
  hExists: { arity: 2, build: (key: Argument, field: Argument) => ["HEXISTS", key, field] },
  hExpire: { arity: 4,
    build: (key: Argument, fields: Arguments, seconds: Integer, mode?: "NX" | "XX" | "GT" | "LT") =>
    ["HEXPIRE", key, args.integer(seconds), ...(mode !== undefined ? [args.word(mode, ["NX", "XX", "GT", "LT"], "mode")] : args.NONE), "FIELDS", ...args.counted(fields)] },
  hGet: { arity: 2, build: (key: Argument, field: Argument) => ["HGET", key, field] },
  hGetAll: { arity: 1, convert: replies.record, build: (key: Argument) => ["HGETALL", key] },
  hIncrBy: { arity: 3,
    build: (key: Argument, field: Argument, amount: Integer) =>
    ["HINCRBY", key, field, args.integer(amount)] },
  hIncrByFloat: { arity: 3, convert: replies.text,
    build: (key: Argument, field: Argument, amount: number) =>
    ["HINCRBYFLOAT", key, field, amount] },
  hKeys: { arity: 1, build: (key: Argument) => ["HKEYS", key] },
  hLen: { arity: 1, build: (key: Argument) => ["HLEN", key] },
  hmGet: { arity: 2, build: (key: Argument, fields: Arguments) => ["HMGET", key, ...args.oneOrMany(fields)] },
  hRandField: { arity: 1, build: (key: Argument) => ["HRANDFIELD", key] },
  hRandFieldCount: { arity: 2, build: (key: Argument, count: Integer) => ["HRANDFIELD", key, args.integer(count)] },
  hRandFieldCountWithValues: { arity: 2, convert: replies.fields,
    build: (key: Argument, count: Integer) =>
    ["HRANDFIELD", key, args.integer(count), "WITHVALUES"] },
  hScan: { arity: 2, options: ["MATCH", "COUNT"], convert: replies.hashPage,
    build: (key: Argument, cursor: Cursor, options: { MATCH?: Argument | undefined; COUNT?: Integer | undefined }) =>
    ["HSCAN", key, args.cursor(cursor), ...(options.MATCH !== undefined ? ["MATCH", options.MATCH] : args.NONE), ...(options.COUNT !== undefined ? ["COUNT", args.integer(options.COUNT)] : args.NONE)] },
  hSet: { arity: 3,
    build: (key: Argument, field: Argument | Fields, value?: Argument) =>
    ["HSET", key, ...args.hashFields(field, value)] },
  hSetNX: { arity: 3, build: (key: Argument, field: Argument, value: Argument) => ["HSETNX", key, field, value] },
  hStrLen: { arity: 2, build: (key: Argument, field: Argument) => ["HSTRLEN", key, field] },
  hTTL: { arity: 2, build: (key: Argument, fields: Arguments) => ["HTTL", key, "FIELDS", ...args.counted(fields)] },
  hVals: { arity: 1, build: (key: Argument) => ["HVALS", key] },
  blMove: { arity: 5,
    build: (source: Argument, destination: Argument, from: "LEFT" | "RIGHT", to: "LEFT" | "RIGHT", timeout: number) =>
    ["BLMOVE", source, destination, args.word(from, ["LEFT", "RIGHT"], "from"), args.word(to, ["LEFT", "RIGHT"], "to"), timeout] },
  blPop: { arity: 2, convert: replies.poppedElement, build: (keys: Arguments, timeout: number) => ["BLPOP", ...args.oneOrMany(keys), timeout] },
  brPop: { arity: 2, convert: replies.poppedElement, build: (keys: Arguments, timeout: number) => ["BRPOP", ...args.oneOrMany(keys), timeout] },
  brPopLPush: { arity: 3, build: (src: Argument, dst: Argument, timeout: number) => ["BRPOPLPUSH", src, dst, timeout] },
  lIndex: { arity: 2, build: (key: Argument, index: Integer) => ["LINDEX", key, args.integer(index)] },
  lInsert: { arity: 4,
    build: (key: Argument, where: "BEFORE" | "AFTER", pivot: Argument, value: Argument) =>
    ["LINSERT", key, args.word(where, ["BEFORE", "AFTER"], "where"), pivot, value] },
  lLen: { arity: 1, build: (key: Argument) => ["LLEN", key] },
  lMove: { arity: 4,
    build: (source: Argument, destination: Argument, from: "LEFT" | "RIGHT", to: "LEFT" | "RIGHT") =>
    ["LMOVE", source, destination, args.word(from, ["LEFT", "RIGHT"], "from"), args.word(to, ["LEFT", "RIGHT"], "to")] },
  lPop: { arity: 1, build: (key: Argument) => ["LPOP", key] },
  lPopCount: { arity: 2, build: (key: Argument, count: Integer) => ["LPOP", key, args.integer(count)] },
  lPos: { arity: 2, options: ["RANK", "MAXLEN"],
    build: (key: Argument, value: Argument, options: { RANK?: Integer | undefined; MAXLEN?: Integer | undefined }) =>
    ["LPOS", key, value, ...(options.RANK !== undefined ? ["RANK", args.integer(options.RANK)] : args.NONE), ...(options.MAXLEN !== undefined ? ["MAXLEN", args.integer(options.MAXLEN)] : args.NONE)] },
  lPosCount: { arity: 3, options: ["RANK", "MAXLEN"],
    build: (key: Argument, value: Argument, count: Integer, options: { RANK?: Integer | undefined; MAXLEN?: Integer | undefined }) =>
    ["LPOS", key, value, "COUNT", args.integer(count), ...(options.RANK !== undefined ? ["RANK", args.integer(options.RANK)] : args.NONE), ...(options.MAXLEN !== undefined ? ["MAXLEN", args.integer(options.MAXLEN)] : args.NONE)] },
  lPush: { arity: 2, build: (key: Argument, values: Arguments) => ["LPUSH", key, ...args.oneOrMany(values)] },
  lPushX: { arity: 2, build: (key: Argument, values: Arguments) => ["LPUSHX", key, ...args.oneOrMany(values)] },
  lRange: { arity: 3,
    build: (key: Argument, start: Integer, end: Integer) =>
    ["LRANGE", key, args.integer(start), args.integer(end)] },
  lRem: { arity: 3,
    build: (key: Argument, count: Integer, value: Argument) =>
    ["LREM", key, args.integer(count), value] },
  lSet: { arity: 3, convert: replies.text,
    build: (key: Argument, index: Integer, value: Argument) =>
    ["LSET", key, args.integer(index), value] },
  lTrim: { arity: 3, convert: replies.text,
    build: (key: Argument, start: Integer, end: Integer) =>
    ["LTRIM", key, args.integer(start), args.integer(end)] },
  rPop: { arity: 1, build: (key: Argument) => ["RPOP", key] },
  rPopCount: { arity: 2, build: (key: Argument, count: Integer) => ["RPOP", key, args.integer(count)] },
  rPopLPush: { arity: 2, build: (src: Argument, dst: Argument) => ["RPOPLPUSH", src, dst] },
  rPush: { arity: 2, build: (key: Argument, values: Arguments) => ["RPUSH", key, ...args.oneOrMany(values)] },
  rPushX: { arity: 2, build: (key: Argument, values: Arguments) => ["RPUSHX", key, ...args.oneOrMany(values)] },
  sAdd: { arity: 2, build: (key: Argument, values: Arguments) => ["SADD", key, ...args.oneOrMany(values)] },
  sCard: { arity: 1, build: (key: Argument) => ["SCARD", key] },
  sDiff: { arity: 1, convert: replies.array, build: (keys: Arguments) => ["SDIFF", ...args.oneOrMany(keys)] },
  sDiffStore: { arity: 2, build: (dest: Argument, keys: Arguments) => ["SDIFFSTORE", dest, ...args.oneOrMany(keys)] },
  sInter: { arity: 1, convert: replies.array, build: (keys: Arguments) => ["SINTER", ...args.oneOrMany(keys)] },
  sInterCard: { arity: 1, options: ["LIMIT"],
    build: (keys: Arguments, options: { LIMIT?: Integer | undefined }) =>
    ["SINTERCARD", ...args.counted(keys), ...(options.LIMIT !== undefined ? ["LIMIT", args.integer(options.LIMIT)] : args.NONE)] },
  sInterStore: { arity: 2, build: (dest: Argument, keys: Arguments) => ["SINTERSTORE", dest, ...args.oneOrMany(keys)] },
  sIsMember: { arity: 2, build: (key: Argument, value: Argument) => ["SISMEMBER", key, value] },
  sMembers: { arity: 1, convert: replies.array, build: (key: Argument) => ["SMEMBERS", key] },
  smIsMember: { arity: 2, build: (key: Argument, values: Arguments) => ["SMISMEMBER", key, ...args.oneOrMany(values)] },
  sMove: { arity: 3, build: (src: Argument, dst: Argument, value: Argument) => ["SMOVE", src, dst, value] },
  sPop: { arity: 1, build: (key: Argument) => ["SPOP", key] },
  sPopCount: { arity: 2, convert: replies.array, build: (key: Argument, count: Integer) => ["SPOP", key, args.integer(count)] },
  sRandMember: { arity: 1, build: (key: Argument) => ["SRANDMEMBER", key] },
  sRandMemberCount: { arity: 2, convert: replies.array, build: (key: Argument, count: Integer) => ["SRANDMEMBER", key, args.integer(count)] },
  sRem: { arity: 2, build: (key: Argument, values: Arguments) => ["SREM", key, ...args.oneOrMany(values)] },
  sScan: { arity: 2, options: ["MATCH", "COUNT"], convert: replies.setPage,
    build: (key: Argument, cursor: Cursor, options: { MATCH?: Argument | undefined; COUNT?: Integer | undefined }) =>
    ["SSCAN", key, args.cursor(cursor), ...(options.MATCH !== undefined ? ["MATCH", options.MATCH] : args.NONE), ...(options.COUNT !== undefined ? ["COUNT", args.integer(options.COUNT)] : args.NONE)] },
  sUnion: { arity: 1, convert: replies.array, build: (keys: Arguments) => ["SUNION", ...args.oneOrMany(keys)] },
  sUnionStore: { arity: 2, build: (dest: Argument, keys: Arguments) => ["SUNIONSTORE", dest, ...args.oneOrMany(keys)] },
  bzPopMax: { arity: 2, convert: replies.poppedMember, build: (keys: Arguments, timeout: number) => ["BZPOPMAX", ...args.oneOrMany(keys), timeout] },
  bzPopMin: { arity: 2, convert: replies.poppedMember, build: (keys: Arguments, timeout: number) => ["BZPOPMIN", ...args.oneOrMany(keys), timeout] },
  zAdd: { arity: 2, options: ["condition", "NX", "XX", "comparison", "GT", "LT", "CH"], apart: [["condition", "NX", "XX"], ["comparison", "GT", "LT"]],
    build: (key: Argument, members: Scores, options: { condition?: "NX" | "XX" | undefined; NX?: boolean | undefined; XX?: boolean | undefined; comparison?: "GT" | "LT" | undefined; GT?: boolean | undefined; LT?: boolean | undefined; CH?: boolean | undefined }) =>
    ["ZADD", key, ...(options.condition !== undefined ? [args.word(options.condition, ["NX", "XX"], "condition")] : args.NONE), ...(args.flag(options.NX, "NX") ? ["NX"] : args.NONE), ...(args.flag(options.XX, "XX") ? ["XX"] : args.NONE), ...(options.comparison !== undefined ? [args.word(options.comparison, ["GT", "LT"], "comparison")] : args.NONE), ...(args.flag(options.GT, "GT") ? ["GT"] : args.NONE), ...(args.flag(options.LT, "LT") ? ["LT"] : args.NONE), ...(args.flag(options.CH, "CH") ? ["CH"] : args.NONE), ...args.scores(members)] },
  zCard: { arity: 1, build: (key: Argument) => ["ZCARD", key] },
  zCount: { arity: 3, build: (key: Argument, min: Argument, max: Argument) => ["ZCOUNT", key, min, max] },
  zDiff: { arity: 1, build: (keys: Arguments) => ["ZDIFF", ...args.counted(keys)] },
  zDiffWithScores: { arity: 1, convert: replies.scored, build: (keys: Arguments) => ["ZDIFF", ...args.counted(keys), "WITHSCORES"] },
  zDiffStore: { arity: 2, build: (dest: Argument, keys: Arguments) => ["ZDIFFSTORE", dest, ...args.counted(keys)] },
  zIncrBy: { arity: 3, convert: replies.score, build: (key: Argument, amount: number, value: Argument) => ["ZINCRBY", key, amount, value] },
  zInter: { arity: 1, options: ["AGGREGATE"],
    build: (keys: Weighted, options: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }) =>
    ["ZINTER", ...args.weighted(keys), ...(options.AGGREGATE !== undefined ? ["AGGREGATE", args.word(options.AGGREGATE, ["SUM", "MIN", "MAX"], "AGGREGATE")] : args.NONE)] },
  zInterWithScores: { arity: 1, options: ["AGGREGATE"], convert: replies.scored,
    build: (keys: Weighted, options: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }) =>
    ["ZINTER", ...args.weighted(keys), ...(options.AGGREGATE !== undefined ? ["AGGREGATE", args.word(options.AGGREGATE, ["SUM", "MIN", "MAX"], "AGGREGATE")] : args.NONE), "WITHSCORES"] },
  zInterStore: { arity: 2, options: ["AGGREGATE"],
    build: (dest: Argument, keys: Weighted, options: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }) =>
    ["ZINTERSTORE", dest, ...args.weighted(keys), ...(options.AGGREGATE !== undefined ? ["AGGREGATE", args.word(options.AGGREGATE, ["SUM", "MIN", "MAX"], "AGGREGATE")] : args.NONE)] },
  zLexCount: { arity: 3, build: (key: Argument, min: Argument, max: Argument) => ["ZLEXCOUNT", key, min, max] },
  zmScore: { arity: 2, convert: replies.scores, build: (key: Argument, members: Arguments) => ["ZMSCORE", key, ...args.oneOrMany(members)] },
  zPopMax: { arity: 1, convert: replies.firstScored, build: (key: Argument) => ["ZPOPMAX", key] },
  zPopMaxCount: { arity: 2, convert: replies.scored, build: (key: Argument, count: Integer) => ["ZPOPMAX", key, args.integer(count)] },
  zPopMin: { arity: 1, convert: replies.firstScored, build: (key: Argument) => ["ZPOPMIN", key] },
  zPopMinCount: { arity: 2, convert: replies.scored, build: (key: Argument, count: Integer) => ["ZPOPMIN", key, args.integer(count)] },
  zRandMember: { arity: 1, build: (key: Argument) => ["ZRANDMEMBER", key] },
  zRandMemberCount: { arity: 2, build: (key: Argument, count: Integer) => ["ZRANDMEMBER", key, args.integer(count)] },
  zRandMemberCountWithScores: { arity: 2, convert: replies.scored,
    build: (key: Argument, count: Integer) =>
    ["ZRANDMEMBER", key, args.integer(count), "WITHSCORES"] },
  zRange: { arity: 3, options: ["BY", "REV", "LIMIT"],
    build: (key: Argument, min: Argument, max: Argument, options: { BY?: "SCORE" | "LEX" | undefined; REV?: boolean | undefined; LIMIT?: Limit | undefined }) =>
    ["ZRANGE", key, min, max, ...(options.BY !== undefined ? [args.rangeBy(args.word(options.BY, ["SCORE", "LEX"], "BY"))] : args.NONE), ...(args.flag(options.REV, "REV") ? ["REV"] : args.NONE), ...(options.LIMIT !== undefined ? ["LIMIT", ...args.limit(options.LIMIT)] : args.NONE)] },
  zRangeWithScores: { arity: 3, options: ["BY", "REV", "LIMIT"], convert: replies.scored,
    build: (key: Argument, min: Argument, max: Argument, options: { BY?: "SCORE" | "LEX" | undefined; REV?: boolean | undefined; LIMIT?: Limit | undefined }) =>
    ["ZRANGE", key, min, max, ...(options.BY !== undefined ? [args.rangeBy(args.word(options.BY, ["SCORE", "LEX"], "BY"))] : args.NONE), ...(args.flag(options.REV, "REV") ? ["REV"] : args.NONE), ...(options.LIMIT !== undefined ? ["LIMIT", ...args.limit(options.LIMIT)] : args.NONE), "WITHSCORES"] },
  zRangeByLex: { arity: 3, options: ["LIMIT"],
    build: (key: Argument, min: Argument, max: Argument, options: { LIMIT?: Limit | undefined }) =>
    ["ZRANGEBYLEX", key, min, max, ...(options.LIMIT !== undefined ? ["LIMIT", ...args.limit(options.LIMIT)] : args.NONE)] },
  zRangeByScore: { arity: 3, options: ["LIMIT"],
    build: (key: Argument, min: Argument, max: Argument, options: { LIMIT?: Limit | undefined }) =>
    ["ZRANGEBYSCORE", key, min, max, ...(options.LIMIT !== undefined ? ["LIMIT", ...args.limit(options.LIMIT)] : args.NONE)] },
  zRangeByScoreWithScores: { arity: 3, options: ["LIMIT"], convert: replies.scored,
    build: (key: Argument, min: Argument, max: Argument, options: { LIMIT?: Limit | undefined }) =>
    ["ZRANGEBYSCORE", key, min, max, ...(options.LIMIT !== undefined ? ["LIMIT", ...args.limit(options.LIMIT)] : args.NONE), "WITHSCORES"] },
  zRangeStore: { arity: 4, options: ["BY", "REV", "LIMIT"],
    build: (dest: Argument, key: Argument, min: Argument, max: Argument, options: { BY?: "SCORE" | "LEX" | undefined; REV?: boolean | undefined; LIMIT?: Limit | undefined }) =>
    ["ZRANGESTORE", dest, key, min, max, ...(options.BY !== undefined ? [args.rangeBy(args.word(options.BY, ["SCORE", "LEX"], "BY"))] : args.NONE), ...(args.flag(options.REV, "REV") ? ["REV"] : args.NONE), ...(options.LIMIT !== undefined ? ["LIMIT", ...args.limit(options.LIMIT)] : args.NONE)] },
  zRank: { arity: 2, build: (key: Argument, value: Argument) => ["ZRANK", key, value] },
  zRem: { arity: 2, build: (key: Argument, values: Arguments) => ["ZREM", key, ...args.oneOrMany(values)] },
  zRemRangeByLex: { arity: 3, build: (key: Argument, min: Argument, max: Argument) => ["ZREMRANGEBYLEX", key, min, max] },
  zRemRangeByRank: { arity: 3,
    build: (key: Argument, min: Integer, max: Integer) =>
    ["ZREMRANGEBYRANK", key, args.integer(min), args.integer(max)] },
  zRemRangeByScore: { arity: 3, build: (key: Argument, min: Argument, max: Argument) => ["ZREMRANGEBYSCORE", key, min, max] },
  zRevRank: { arity: 2, build: (key: Argument, value: Argument) => ["ZREVRANK", key, value] },
  zScan: { arity: 2, options: ["MATCH", "COUNT"], convert: replies.scoredPage,
    build: (key: Argument, cursor: Cursor, options: { MATCH?: Argument | undefined; COUNT?: Integer | undefined }) =>
    ["ZSCAN", key, args.cursor(cursor), ...(options.MATCH !== undefined ? ["MATCH", options.MATCH] : args.NONE), ...(options.COUNT !== undefined ? ["COUNT", args.integer(options.COUNT)] : args.NONE)] },
  zScore: { arity: 2, convert: replies.optionalScore, build: (key: Argument, value: Argument) => ["ZSCORE", key, value] },
  zUnion: { arity: 1, options: ["AGGREGATE"],
    build: (keys: Weighted, options: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }) =>
    ["ZUNION", ...args.weighted(keys), ...(options.AGGREGATE !== undefined ? ["AGGREGATE", args.word(options.AGGREGATE, ["SUM", "MIN", "MAX"], "AGGREGATE")] : args.NONE)] },
  zUnionWithScores: { arity: 1, options: ["AGGREGATE"], convert: replies.scored,
    build: (keys: Weighted, options: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }) =>
    ["ZUNION", ...args.weighted(keys), ...(options.AGGREGATE !== undefined ? ["AGGREGATE", args.word(options.AGGREGATE, ["SUM", "MIN", "MAX"], "AGGREGATE")] : args.NONE), "WITHSCORES"] },
  zUnionStore: { arity: 2, options: ["AGGREGATE"],
    build: (dest: Argument, keys: Weighted, options: { AGGREGATE?: "SUM" | "MIN" | "MAX" | undefined }) =>
    ["ZUNIONSTORE", dest, ...args.weighted(keys), ...(options.AGGREGATE !== undefined ? ["AGGREGATE", args.word(options.AGGREGATE, ["SUM", "MIN", "MAX"], "AGGREGATE")] : args.NONE)] },
  xAck: { arity: 3,
    build: (key: Argument, group: Argument, ids: Arguments) =>
    ["XACK", key, group, ...args.oneOrMany(ids)] },
  xAdd: { arity: 3, options: ["TRIM"], convert: replies.text,
    build: (key: Argument, id: Argument, message: Fields, options: { TRIM?: Trim | undefined }) =>
    ["XADD", key, ...(options.TRIM !== undefined ? [...args.trim(options.TRIM)] : args.NONE), id, ...args.flatten(message)] },
  xAutoClaim: { arity: 5, options: ["COUNT"], convert: replies.autoclaimed,
    build: (key: Argument, group: Argument, consumer: Argument, minIdleTime: Integer, start: Argument, options: { COUNT?: Integer | undefined }) =>
    ["XAUTOCLAIM", key, group, consumer, args.integer(minIdleTime), start, ...(options.COUNT !== undefined ? ["COUNT", args.integer(options.COUNT)] : args.NONE)] },
  xAutoClaimJustId: { arity: 5, options: ["COUNT"], convert: replies.autoclaimedIds,
    build: (key: Argument, group: Argument, consumer: Argument, minIdleTime: Integer, start: Argument, options: { COUNT?: Integer | undefined }) =>
    ["XAUTOCLAIM", key, group, consumer, args.integer(minIdleTime), start, ...(options.COUNT !== undefined ? ["COUNT", args.integer(options.COUNT)] : args.NONE), "JUSTID"] },
  xClaim: { arity: 5, options: ["IDLE", "TIME", "RETRYCOUNT", "FORCE", "LASTID"], convert: replies.entries, apart: [["IDLE", "TIME"]],
    build: (key: Argument, group: Argument, consumer: Argument, minIdleTime: Integer, ids: Arguments, options: { IDLE?: Integer | undefined; TIME?: Integer | Date | undefined; RETRYCOUNT?: Integer | undefined; FORCE?: boolean | undefined; LASTID?: Argument | undefined }) =>
    ["XCLAIM", key, group, consumer, args.integer(minIdleTime), ...args.oneOrMany(ids), ...(options.IDLE !== undefined ? ["IDLE", args.integer(options.IDLE)] : args.NONE), ...(options.TIME !== undefined ? ["TIME", args.unixMilliseconds(options.TIME)] : args.NONE), ...(options.RETRYCOUNT !== undefined ? ["RETRYCOUNT", args.integer(options.RETRYCOUNT)] : args.NONE), ...(args.flag(options.FORCE, "FORCE") ? ["FORCE"] : args.NONE), ...(options.LASTID !== undefined ? ["LASTID", options.LASTID] : args.NONE)] },
  xClaimJustId: { arity: 5, options: ["IDLE", "TIME", "RETRYCOUNT", "FORCE", "LASTID"], convert: replies.texts, apart: [["IDLE", "TIME"]],
    build: (key: Argument, group: Argument, consumer: Argument, minIdleTime: Integer, ids: Arguments, options: { IDLE?: Integer | undefined; TIME?: Integer | Date | undefined; RETRYCOUNT?: Integer | undefined; FORCE?: boolean | undefined; LASTID?: Argument | undefined }) =>
    ["XCLAIM", key, group, consumer, args.integer(minIdleTime), ...args.oneOrMany(ids), ...(options.IDLE !== undefined ? ["IDLE", args.integer(options.IDLE)] : args.NONE), ...(options.TIME !== undefined ? ["TIME", args.unixMilliseconds(options.TIME)] : args.NONE), ...(options.RETRYCOUNT !== undefined ? ["RETRYCOUNT", args.integer(options.RETRYCOUNT)] : args.NONE), ...(args.flag(options.FORCE, "FORCE") ? ["FORCE"] : args.NONE), ...(options.LASTID !== undefined ? ["LASTID", options.LASTID] : args.NONE), "JUSTID"] },
  xDel: { arity: 2, build: (key: Argument, ids: Arguments) => ["XDEL", key, ...args.oneOrMany(ids)] },
  xGroupCreate: { arity: 3, options: ["MKSTREAM", "ENTRIESREAD"], convert: replies.text,
    build: (key: Argument, group: Argument, id: Argument, options: { MKSTREAM?: boolean | undefined; ENTRIESREAD?: Integer | undefined }) =>
    ["XGROUP", "CREATE", key, group, id, ...(args.flag(options.MKSTREAM, "MKSTREAM") ? ["MKSTREAM"] : args.NONE), ...(options.ENTRIESREAD !== undefined ? ["ENTRIESREAD", args.integer(options.ENTRIESREAD)] : args.NONE)] },
  xGroupCreateConsumer: { arity: 3,
    build: (key: Argument, group: Argument, consumer: Argument) =>
    ["XGROUP", "CREATECONSUMER", key, group, consumer] },
  xGroupDelConsumer: { arity: 3,
    build: (key: Argument, group: Argument, consumer: Argument) =>
    ["XGROUP", "DELCONSUMER", key, group, consumer] },
  xGroupDestroy: { arity: 2, build: (key: Argument, group: Argument) => ["XGROUP", "DESTROY", key, group] },
  xGroupSetId: { arity: 3, options: ["ENTRIESREAD"], convert: replies.text,
    build: (key: Argument, group: Argument, id: Argument, options: { ENTRIESREAD?: Integer | undefined }) =>
    ["XGROUP", "SETID", key, group, id, ...(options.ENTRIESREAD !== undefined ? ["ENTRIESREAD", args.integer(options.ENTRIESREAD)] : args.NONE)] },
  xInfoConsumers: { arity: 2, convert: replies.infos, build: (key: Argument, group: Argument) => ["XINFO", "CONSUMERS", key, group] },
  xInfoGroups: { arity: 1, convert: replies.infos, build: (key: Argument) => ["XINFO", "GROUPS", key] },
  xInfoStream: { arity: 1, convert: replies.streamInfo, build: (key: Argument) => ["XINFO", "STREAM", key] },
  xLen: { arity: 1, build: (key: Argument) => ["XLEN", key] },
  xPending: { arity: 2, convert: replies.pending, build: (key: Argument, group: Argument) => ["XPENDING", key, group] },
  xPendingRange: { arity: 5, options: ["IDLE", "consumer"], convert: replies.deliveries,
    build: (key: Argument, group: Argument, min: Argument, max: Argument, count: Integer, options: { IDLE?: Integer | undefined; consumer?: Argument | undefined }) =>
    ["XPENDING", key, group, ...(options.IDLE !== undefined ? ["IDLE", args.integer(options.IDLE)] : args.NONE), min, max, args.integer(count), ...(options.consumer !== undefined ? [options.consumer] : args.NONE)] },
  xRange: { arity: 3, options: ["COUNT"], convert: replies.entries,
    build: (key: Argument, min: Argument, max: Argument, options: { COUNT?: Integer | undefined }) =>
    ["XRANGE", key, min, max, ...(options.COUNT !== undefined ? ["COUNT", args.integer(options.COUNT)] : args.NONE)] },
  xRead: { arity: 1, options: ["COUNT", "BLOCK"], convert: replies.streams,
    build: (streams: Streams, options: { COUNT?: Integer | undefined; BLOCK?: Integer | undefined }) =>
    ["XREAD", ...(options.COUNT !== undefined ? ["COUNT", args.integer(options.COUNT)] : args.NONE), ...(options.BLOCK !== undefined ? ["BLOCK", args.integer(options.BLOCK)] : args.NONE), "STREAMS", ...args.streams(streams)] },
  xReadGroup: { arity: 3, options: ["COUNT", "BLOCK", "NOACK"], convert: replies.streams,
    build: (group: Argument, consumer: Argument, streams: Streams, options: { COUNT?: Integer | undefined; BLOCK?: Integer | undefined; NOACK?: boolean | undefined }) =>
    ["XREADGROUP", "GROUP", group, consumer, ...(options.COUNT !== undefined ? ["COUNT", args.integer(options.COUNT)] : args.NONE), ...(options.BLOCK !== undefined ? ["BLOCK", args.integer(options.BLOCK)] : args.NONE), ...(args.flag(options.NOACK, "NOACK") ? ["NOACK"] : args.NONE), "STREAMS", ...args.streams(streams)] },
  xRevRange: { arity: 3, options: ["COUNT"], convert: replies.entries,
    build: (key: Argument, max: Argument, min: Argument, options: { COUNT?: Integer | undefined }) =>
    ["XREVRANGE", key, max, min, ...(options.COUNT !== undefined ? ["COUNT", args.integer(options.COUNT)] : args.NONE)] },
  xTrim: { arity: 3, options: ["strategyModifier", "LIMIT"],
    build: (key: Argument, strategy: "MAXLEN" | "MINID", threshold: Argument, options: { strategyModifier?: "=" | "~" | undefined; LIMIT?: Integer | undefined }) =>
    ["XTRIM", key, args.word(strategy, ["MAXLEN", "MINID"], "strategy"), ...(options.strategyModifier !== undefined ? [args.word(options.strategyModifier, ["=", "~"], "strategyModifier")] : args.NONE), threshold, ...(options.LIMIT !== undefined ? ["LIMIT", args.integer(options.LIMIT)] : args.NONE)] },
  publish: { arity: 2, build: (channel: Argument, message: Argument) => ["PUBLISH", channel, message] },
  pubSubChannels: { arity: 1,
    build: (pattern?: Argument) =>
    ["PUBSUB", "CHANNELS", ...(pattern !== undefined ? [pattern] : args.NONE)] },
  pubSubNumPat: { arity: 0, build: () => ["PUBSUB", "NUMPAT"] },
  pubSubNumSub: { arity: 1, convert: replies.record,
    build: (channels?: Arguments) =>
    ["PUBSUB", "NUMSUB", ...(channels !== undefined ? [...args.oneOrMany(channels)] : args.NONE)] },
  pubSubShardChannels: { arity: 1,
    build: (pattern?: Argument) =>
    ["PUBSUB", "SHARDCHANNELS", ...(pattern !== undefined ? [pattern] : args.NONE)] },
  pubSubShardNumSub: { arity: 1, convert: replies.record,
    build: (channels?: Arguments) =>
    ["PUBSUB", "SHARDNUMSUB", ...(channels !== undefined ? [...args.oneOrMany(channels)] : args.NONE)] },
  sPublish: { arity: 2, build: (channel: Argument, message: Argument) => ["SPUBLISH", channel, message] },
  pfAdd: { arity: 2, build: (key: Argument, values: Arguments) => ["PFADD", key, ...args.oneOrMany(values)] },
  pfCount: { arity: 1, build: (sources: Arguments) => ["PFCOUNT", ...args.oneOrMany(sources)] },
  pfMerge: { arity: 2, convert: replies.text, build: (dest: Argument, sources: Arguments) => ["PFMERGE", dest, ...args.oneOrMany(sources)] },
  geoAdd: { arity: 2, options: ["NX", "XX", "CH"], apart: [["NX", "XX"]],
    build: (key: Argument, places: Places, options: { NX?: boolean | undefined; XX?: boolean | undefined; CH?: boolean | undefined }) =>
    ["GEOADD", key, ...(args.flag(options.NX, "NX") ? ["NX"] : args.NONE), ...(args.flag(options.XX, "XX") ? ["XX"] : args.NONE), ...(args.flag(options.CH, "CH") ? ["CH"] : args.NONE), ...args.places(places)] },
  geoDist: { arity: 4, convert: replies.optionalScore,
    build: (key: Argument, place1: Argument, place2: Argument, unit?: "m" | "km" | "mi" | "ft") =>
    ["GEODIST", key, place1, place2, ...(unit !== undefined ? [args.word(unit, ["m", "km", "mi", "ft"], "unit")] : args.NONE)] },
  geoSearch: { arity: 3, options: ["SORT", "COUNT"],
    build: (key: Argument, center: Argument | Coordinates, within: Area, options: { SORT?: "ASC" | "DESC" | undefined; COUNT?: Integer | undefined }) =>
    ["GEOSEARCH", key, ...args.origin(center), ...args.area(within), ...(options.SORT !== undefined ? [args.word(options.SORT, ["ASC", "DESC"], "SORT")] : args.NONE), ...(options.COUNT !== undefined ? ["COUNT", args.integer(options.COUNT)] : args.NONE)] },
  eval: { arity: 1, options: ["keys", "arguments"],
    build: (script: Argument, options: { keys?: Arguments | undefined; arguments?: Arguments | undefined }) =>
    ["EVAL", script, ...args.scriptInput(options.keys, options.arguments)] },
  evalSha: { arity: 1, options: ["keys", "arguments"],
    build: (sha: Argument, options: { keys?: Arguments | undefined; arguments?: Arguments | undefined }) =>
    ["EVALSHA", sha, ...args.scriptInput(options.keys, options.arguments)] },
  fCall: { arity: 1, options: ["keys", "arguments"],
    build: (key: Argument, options: { keys?: Arguments | undefined; arguments?: Arguments | undefined }) =>
    ["FCALL", key, ...args.scriptInput(options.keys, options.arguments)] },
  fCallRo: { arity: 1, options: ["keys", "arguments"],
    build: (key: Argument, options: { keys?: Arguments | undefined; arguments?: Arguments | undefined }) =>
    ["FCALL_RO", key, ...args.scriptInput(options.keys, options.arguments)] },
  functionLoad: { arity: 1, options: ["REPLACE"],
    build: (code: Argument, options: { REPLACE?: boolean | undefined }) =>
    ["FUNCTION", "LOAD", ...(args.flag(options.REPLACE, "REPLACE") ? ["REPLACE"] : args.NONE), code] },
  scriptLoad: { arity: 1, convert: replies.text, build: (script: Argument) => ["SCRIPT", "LOAD", script] },
  flushAll: { arity: 1, convert: replies.text,
    build: (mode?: "ASYNC" | "SYNC") =>
    ["FLUSHALL", ...(mode !== undefined ? [args.word(mode, ["ASYNC", "SYNC"], "mode")] : args.NONE)] },
  flushDb: { arity: 1, convert: replies.text,
    build: (mode?: "ASYNC" | "SYNC") =>
    ["FLUSHDB", ...(mode !== undefined ? [args.word(mode, ["ASYNC", "SYNC"], "mode")] : args.NONE)] },
  info: { arity: 1, convert: replies.serverInfo, build: (section?: Argument) => ["INFO", ...(section !== undefined ? [section] : args.NONE)] },
  ping: { arity: 1, convert: replies.text, build: (message?: Argument) => ["PING", ...(message !== undefined ? [message] : args.NONE)] },
};

/** @internal */
export const ITERATORS: Record<keyof ScanIterators, IteratorDefinition> = {
  scanIterator: { arity: 0, method: "scan", items: "keys" },
  hScanIterator: { arity: 1, method: "hScan", items: "entries" },
  sScanIterator: { arity: 1, method: "sScan", items: "members" },
  zScanIterator: { arity: 1, method: "zScan", items: "members" },
};
