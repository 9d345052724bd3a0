"""Command methods for builders."""

# Generated from xtask/commands.txt by `cargo xtask gen`. Do not edit.
# fmt: off

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import Self

from .. import arguments, replies
from ..arguments import Argument, Arguments, Pairs, Scores, Weighted
from ..base import Queue
from . import argv


class QueuedCommands(Queue):
    """The common commands, with redis-py's names and parameters."""

    def copy(self, source: Argument, destination: Argument, destination_db: int | None = None, replace: bool = False) -> Self:
        """Copies a key, and returns whether it was copied."""
        return self._queue(replies.boolean, *argv.copy(source, destination, destination_db, replace))

    def dbsize(self) -> Self:
        """Returns the number of keys."""
        return self._queue(None, "DBSIZE")

    def delete(self, *keys: Argument) -> Self:
        """Deletes keys, and returns the number of keys deleted."""
        return self._queue(None, "DEL", *keys)

    def exists(self, *names: Argument) -> Self:
        """Returns how many of the keys exist."""
        return self._queue(None, "EXISTS", *names)

    def expire(
        self, name: Argument, time: int | timedelta, nx: bool = False, xx: bool = False, gt: bool = False, lt: bool = False,
    ) -> Self:
        """Sets a key's time to live in seconds, and returns whether it was set."""
        return self._queue(replies.boolean, *argv.expire(name, time, nx, xx, gt, lt))

    def expireat(
        self, name: Argument, when: int | datetime, nx: bool = False, xx: bool = False, gt: bool = False, lt: bool = False,
    ) -> Self:
        """Sets a key's expiry as a Unix time in seconds, and returns whether it was set."""
        return self._queue(replies.boolean, *argv.expireat(name, when, nx, xx, gt, lt))

    def expiretime(self, key: Argument) -> Self:
        """Returns a key's expiry as a Unix time in seconds: -1 if it has none, -2 if the key is missing."""
        return self._queue(None, "EXPIRETIME", key)

    def keys(self, pattern: Argument = "*") -> Self:
        """Returns all keys that match a pattern. It blocks the server meanwhile; prefer a scan."""
        return self._queue(None, "KEYS", pattern)

    def persist(self, name: Argument) -> Self:
        """Removes a key's expiry, and returns whether it had one."""
        return self._queue(replies.boolean, "PERSIST", name)

    def pexpire(
        self, name: Argument, time: int | timedelta, nx: bool = False, xx: bool = False, gt: bool = False, lt: bool = False,
    ) -> Self:
        """Sets a key's time to live in milliseconds, and returns whether it was set."""
        return self._queue(replies.boolean, *argv.pexpire(name, time, nx, xx, gt, lt))

    def pexpireat(
        self, name: Argument, when: int | datetime, nx: bool = False, xx: bool = False, gt: bool = False, lt: bool = False,
    ) -> Self:
        """Sets a key's expiry as a Unix time in milliseconds, and returns whether it was set."""
        return self._queue(replies.boolean, *argv.pexpireat(name, when, nx, xx, gt, lt))

    def pexpiretime(self, key: Argument) -> Self:
        """Returns a key's expiry as a Unix time in milliseconds: -1 if it has none, -2 if the key is missing."""
        return self._queue(None, "PEXPIRETIME", key)

    def pttl(self, name: Argument) -> Self:
        """Returns a key's time to live in milliseconds: -1 if it has no expiry, -2 if the key is missing."""
        return self._queue(None, "PTTL", name)

    def randomkey(self) -> Self:
        """Returns a random key, if there is any."""
        return self._queue(None, "RANDOMKEY")

    def rename(self, src: Argument, dst: Argument) -> Self:
        """Renames a key, replacing any key with the new name."""
        return self._queue(replies.boolean, "RENAME", src, dst)

    def renamenx(self, src: Argument, dst: Argument) -> Self:
        """Renames a key unless the new name exists, and returns whether it did."""
        return self._queue(replies.boolean, "RENAMENX", src, dst)

    def scan(
        self, cursor: int = 0, match: Argument | None = None, count: int | None = None, _type: Argument | None = None,
    ) -> Self:
        """Returns the next cursor and a page of keys. A scan starts and ends with cursor 0."""
        return self._queue(replies.page, *argv.scan(cursor, match, count, _type))

    def sort(
        self, name: Argument, start: int | None = None, num: int | None = None, by: Argument | None = None,
        get: Arguments | None = None, desc: bool = False, alpha: bool = False, store: Argument | None = None,
    ) -> Self:
        """Sorts the elements of a list, a set or a sorted set."""
        return self._queue(None, *argv.sort(name, start, num, by, get, desc, alpha, store))

    def touch(self, *args: Argument) -> Self:
        """Updates the keys' last access time, and returns how many exist."""
        return self._queue(None, "TOUCH", *args)

    def ttl(self, name: Argument) -> Self:
        """Returns a key's time to live in seconds: -1 if it has no expiry, -2 if the key is missing."""
        return self._queue(None, "TTL", name)

    def type(self, name: Argument) -> Self:
        """Returns the name of a key's type, or "none"."""
        return self._queue(None, "TYPE", name)

    def unlink(self, *names: Argument) -> Self:
        """Deletes keys, frees their memory in the background, and returns the number deleted."""
        return self._queue(None, "UNLINK", *names)

    def append(self, key: Argument, value: Argument) -> Self:
        """Appends to a string, and returns its new length."""
        return self._queue(None, "APPEND", key, value)

    def bitcount(self, key: Argument, start: int | None = None, end: int | None = None, mode: Argument | None = None) -> Self:
        """Returns the number of bits that are set."""
        return self._queue(None, *argv.bitcount(key, start, end, mode))

    def bitop(self, operation: str, dest: Argument, *keys: Argument) -> Self:
        """Stores a bitwise combination of strings, and returns its length in bytes."""
        return self._queue(None, "BITOP", operation, dest, *keys)

    def decr(self, name: Argument, amount: int = 1) -> Self:
        """Decrements an integer, and returns its new value."""
        return self._queue(None, "DECRBY", name, amount)

    def decrby(self, name: Argument, amount: int = 1) -> Self:
        """Subtracts from an integer, and returns its new value."""
        return self._queue(None, "DECRBY", name, amount)

    def get(self, name: Argument) -> Self:
        """Returns the value of a key, if it exists."""
        return self._queue(None, "GET", name)

    def getbit(self, name: Argument, offset: int) -> Self:
        """Returns the bit at an offset."""
        return self._queue(None, "GETBIT", name, offset)

    def getdel(self, name: Argument) -> Self:
        """Deletes a key, and returns the value that it had."""
        return self._queue(None, "GETDEL", name)

    def getex(
        self, name: Argument, ex: int | timedelta | None = None, px: int | timedelta | None = None,
        exat: int | datetime | None = None, pxat: int | datetime | None = None, persist: bool = False,
    ) -> Self:
        """Returns the value of a key, and changes its expiry."""
        return self._queue(None, *argv.getex(name, ex, px, exat, pxat, persist))

    def getrange(self, key: Argument, start: int, end: int) -> Self:
        """Returns the bytes of a string between two offsets, inclusive."""
        return self._queue(None, "GETRANGE", key, start, end)

    def getset(self, name: Argument, value: Argument) -> Self:
        """Sets a key, and returns its previous value."""
        return self._queue(None, "GETSET", name, value)

    def incr(self, name: Argument, amount: int = 1) -> Self:
        """Increments an integer, and returns its new value."""
        return self._queue(None, "INCRBY", name, amount)

    def incrby(self, name: Argument, amount: int = 1) -> Self:
        """Adds to an integer, and returns its new value."""
        return self._queue(None, "INCRBY", name, amount)

    def incrbyfloat(self, name: Argument, amount: float = 1.0) -> Self:
        """Adds to a floating-point number, and returns its new value."""
        return self._queue(replies.score, "INCRBYFLOAT", name, amount)

    def mget(self, keys: Arguments, *args: Argument) -> Self:
        """Returns the values of keys, in their order."""
        return self._queue(None, "MGET", *arguments.one_or_many(keys), *args)

    def mset(self, mapping: Pairs) -> Self:
        """Sets several keys."""
        return self._queue(replies.boolean, "MSET", *arguments.flatten(mapping))

    def msetnx(self, mapping: Pairs) -> Self:
        """Sets several keys if none of them exists, and returns whether it did."""
        return self._queue(replies.boolean, "MSETNX", *arguments.flatten(mapping))

    def psetex(self, name: Argument, time_ms: int | timedelta, value: Argument) -> Self:
        """Sets a key with a time to live in milliseconds."""
        return self._queue(replies.boolean, "PSETEX", name, arguments.milliseconds(time_ms), value)

    def set(
        self, name: Argument, value: Argument, ex: float | timedelta | None = None, px: int | timedelta | None = None,
        nx: bool = False, xx: bool = False, keepttl: bool = False, get: bool = False, exat: int | datetime | None = None,
        pxat: int | datetime | None = None,
    ) -> Self:
        """Sets a key. Returns `True`, or `None` if `nx` or `xx` prevented the write. With `get`, returns the previous value."""
        return self._queue(
            None if get else replies.true_or_none, *argv.set(name, value, ex, px, nx, xx, keepttl, get, exat, pxat),
        )

    def setbit(self, name: Argument, offset: int, value: int) -> Self:
        """Sets the bit at an offset, and returns its previous value."""
        return self._queue(None, "SETBIT", name, offset, arguments.bit(value))

    def setex(self, name: Argument, time: int | timedelta, value: Argument) -> Self:
        """Sets a key with a time to live in seconds."""
        return self._queue(replies.boolean, "SETEX", name, arguments.seconds(time), value)

    def setnx(self, name: Argument, value: Argument) -> Self:
        """Sets a key unless it exists, and returns whether it did."""
        return self._queue(replies.boolean, "SETNX", name, value)

    def setrange(self, name: Argument, offset: int, value: Argument) -> Self:
        """Overwrites a string from an offset, and returns its new length."""
        return self._queue(None, "SETRANGE", name, offset, value)

    def strlen(self, name: Argument) -> Self:
        """Returns the length of a string in bytes."""
        return self._queue(None, "STRLEN", name)

    def hdel(self, name: Argument, *keys: Argument) -> Self:
        """Deletes fields, and returns the number deleted."""
        return self._queue(None, "HDEL", name, *keys)

    def hexists(self, name: Argument, key: Argument) -> Self:
        """Returns whether a field exists."""
        return self._queue(replies.boolean, "HEXISTS", name, key)

    def hexpire(
        self, name: Argument, seconds: int | timedelta, *fields: Argument, nx: bool = False, xx: bool = False, gt: bool = False,
        lt: bool = False,
    ) -> Self:
        """Sets fields' time to live in seconds (Redis 7.4, Valkey 9). Returns 1 for each that was set, and -2 if missing."""
        return self._queue(None, *argv.hexpire(name, seconds, fields, nx, xx, gt, lt))

    def hget(self, name: Argument, key: Argument) -> Self:
        """Returns the value of a field, if it exists."""
        return self._queue(None, "HGET", name, key)

    def hgetall(self, name: Argument) -> Self:
        """Returns all fields of a hash with their values."""
        return self._queue(replies.mapping, "HGETALL", name)

    def hincrby(self, name: Argument, key: Argument, amount: int = 1) -> Self:
        """Adds to an integer field, and returns its new value."""
        return self._queue(None, "HINCRBY", name, key, amount)

    def hincrbyfloat(self, name: Argument, key: Argument, amount: float = 1.0) -> Self:
        """Adds to a floating-point field, and returns its new value."""
        return self._queue(replies.score, "HINCRBYFLOAT", name, key, amount)

    def hkeys(self, name: Argument) -> Self:
        """Returns the names of a hash's fields."""
        return self._queue(None, "HKEYS", name)

    def hlen(self, name: Argument) -> Self:
        """Returns the number of fields."""
        return self._queue(None, "HLEN", name)

    def hmget(self, name: Argument, keys: Arguments, *args: Argument) -> Self:
        """Returns the values of fields, in their order."""
        return self._queue(None, "HMGET", name, *arguments.one_or_many(keys), *args)

    def hrandfield(self, key: Argument, count: int | None = None, withvalues: bool = False) -> Self:
        """Returns a random field, or a list of `count` fields."""
        return self._queue(replies.pairs if withvalues else None, *argv.hrandfield(key, count, withvalues))

    def hscan(self, name: Argument, cursor: int = 0, match: Argument | None = None, count: int | None = None) -> Self:
        """Returns the next cursor and a page of fields with their values."""
        return self._queue(replies.hash_page, *argv.hscan(name, cursor, match, count))

    def hset(
        self, name: Argument, key: Argument | None = None, value: Argument | None = None, mapping: Pairs | None = None,
        items: Sequence[Argument] | None = None,
    ) -> Self:
        """Sets fields, and returns the number of new ones."""
        return self._queue(None, "HSET", name, *arguments.hash_fields(key, value, mapping, items))

    def hsetnx(self, name: Argument, key: Argument, value: Argument) -> Self:
        """Sets a field unless it exists. Returns 1 if it did, and otherwise 0."""
        return self._queue(None, "HSETNX", name, key, value)

    def hstrlen(self, name: Argument, key: Argument) -> Self:
        """Returns the length of a field's value in bytes."""
        return self._queue(None, "HSTRLEN", name, key)

    def httl(self, key: Argument, *fields: Argument) -> Self:
        """Returns fields' time to live in seconds (Redis 7.4, Valkey 9): -1 without an expiry, -2 if missing."""
        return self._queue(None, "HTTL", key, "FIELDS", *arguments.counted(fields))

    def hvals(self, name: Argument) -> Self:
        """Returns the values of a hash's fields."""
        return self._queue(None, "HVALS", name)

    def blmove(
        self, first_list: Argument, second_list: Argument, timeout: float, src: str = "LEFT", dest: str = "RIGHT",
    ) -> Self:
        """Moves an element to another list and returns it. Waits up to `timeout` seconds; 0 is no limit."""
        return self._queue(None, "BLMOVE", first_list, second_list, src, dest, timeout)

    def blpop(self, keys: Arguments, timeout: float | None = 0) -> Self:
        """Pops the head of the first list that has one. Waits up to `timeout` seconds; 0 is no limit."""
        return self._queue(replies.optional_tuple, "BLPOP", *arguments.one_or_many(keys), arguments.blocking_seconds(timeout))

    def brpop(self, keys: Arguments, timeout: float | None = 0) -> Self:
        """Pops the tail of the first list that has one. Waits up to `timeout` seconds; 0 is no limit."""
        return self._queue(replies.optional_tuple, "BRPOP", *arguments.one_or_many(keys), arguments.blocking_seconds(timeout))

    def brpoplpush(self, src: Argument, dst: Argument, timeout: float | None = 0) -> Self:
        """Moves a list's tail to another's head and returns it. Waits up to `timeout` seconds; 0 is no limit."""
        return self._queue(None, "BRPOPLPUSH", src, dst, arguments.blocking_seconds(timeout))

    def lindex(self, name: Argument, index: int) -> Self:
        """Returns the element at an index."""
        return self._queue(None, "LINDEX", name, index)

    def linsert(self, name: Argument, where: str, refvalue: Argument, value: Argument) -> Self:
        """Inserts before or after an element. Returns the new length, or -1 if that element is missing."""
        return self._queue(None, "LINSERT", name, where, refvalue, value)

    def llen(self, name: Argument) -> Self:
        """Returns the length of a list."""
        return self._queue(None, "LLEN", name)

    def lmove(self, first_list: Argument, second_list: Argument, src: str = "LEFT", dest: str = "RIGHT") -> Self:
        """Moves an element to another list, and returns it."""
        return self._queue(None, "LMOVE", first_list, second_list, src, dest)

    def lpop(self, name: Argument, count: int | None = None) -> Self:
        """Pops the first element, or a list of up to `count`."""
        return self._queue(None, *argv.lpop(name, count))

    def lpos(
        self, name: Argument, value: Argument, rank: int | None = None, count: int | None = None, maxlen: int | None = None,
    ) -> Self:
        """Returns the index of an element, or a list of up to `count` indexes."""
        return self._queue(None, *argv.lpos(name, value, rank, count, maxlen))

    def lpush(self, name: Argument, *values: Argument) -> Self:
        """Prepends elements, and returns the new length."""
        return self._queue(None, "LPUSH", name, *values)

    def lpushx(self, name: Argument, *values: Argument) -> Self:
        """Prepends elements if the list exists, and returns its length."""
        return self._queue(None, "LPUSHX", name, *values)

    def lrange(self, name: Argument, start: int, end: int) -> Self:
        """Returns the elements between two indexes, inclusive."""
        return self._queue(None, "LRANGE", name, start, end)

    def lrem(self, name: Argument, count: int, value: Argument) -> Self:
        """Removes up to `count` equal elements, or all for 0, and returns the number removed."""
        return self._queue(None, "LREM", name, count, value)

    def lset(self, name: Argument, index: int, value: Argument) -> Self:
        """Replaces the element at an index."""
        return self._queue(replies.boolean, "LSET", name, index, value)

    def ltrim(self, name: Argument, start: int, end: int) -> Self:
        """Keeps only the elements between two indexes, inclusive."""
        return self._queue(replies.boolean, "LTRIM", name, start, end)

    def rpop(self, name: Argument, count: int | None = None) -> Self:
        """Pops the last element, or a list of up to `count`."""
        return self._queue(None, *argv.rpop(name, count))

    def rpoplpush(self, src: Argument, dst: Argument) -> Self:
        """Moves a list's tail to another's head, and returns it."""
        return self._queue(None, "RPOPLPUSH", src, dst)

    def rpush(self, name: Argument, *values: Argument) -> Self:
        """Appends elements, and returns the new length."""
        return self._queue(None, "RPUSH", name, *values)

    def rpushx(self, name: Argument, *values: Argument) -> Self:
        """Appends elements if the list exists, and returns its length."""
        return self._queue(None, "RPUSHX", name, *values)

    def sadd(self, name: Argument, *values: Argument) -> Self:
        """Adds members, and returns the number of new ones."""
        return self._queue(None, "SADD", name, *values)

    def scard(self, name: Argument) -> Self:
        """Returns the number of members of a set."""
        return self._queue(None, "SCARD", name)

    def sdiff(self, keys: Arguments, *args: Argument) -> Self:
        """Returns the members of the first set that are in none of the others."""
        return self._queue(replies.members, "SDIFF", *arguments.one_or_many(keys), *args)

    def sdiffstore(self, dest: Argument, keys: Arguments, *args: Argument) -> Self:
        """Stores the difference of sets, and returns its size."""
        return self._queue(None, "SDIFFSTORE", dest, *arguments.one_or_many(keys), *args)

    def sinter(self, keys: Arguments, *args: Argument) -> Self:
        """Returns the intersection of sets."""
        return self._queue(replies.members, "SINTER", *arguments.one_or_many(keys), *args)

    def sintercard(self, numkeys: int, keys: Arguments, limit: int = 0) -> Self:
        """Returns the size of the intersection of sets."""
        return self._queue(None, "SINTERCARD", *arguments.key_count(numkeys, keys), "LIMIT", limit)

    def sinterstore(self, dest: Argument, keys: Arguments, *args: Argument) -> Self:
        """Stores the intersection of sets, and returns its size."""
        return self._queue(None, "SINTERSTORE", dest, *arguments.one_or_many(keys), *args)

    def sismember(self, name: Argument, value: Argument) -> Self:
        """Returns 1 if a value is a member, and otherwise 0."""
        return self._queue(None, "SISMEMBER", name, value)

    def smembers(self, name: Argument) -> Self:
        """Returns all members of a set."""
        return self._queue(replies.members, "SMEMBERS", name)

    def smismember(self, name: Argument, values: Arguments, *args: Argument) -> Self:
        """Returns 1 for each value that is a member, and 0 for the others."""
        return self._queue(None, "SMISMEMBER", name, *arguments.one_or_many(values), *args)

    def smove(self, src: Argument, dst: Argument, value: Argument) -> Self:
        """Moves a member to another set, and returns whether it was found."""
        return self._queue(replies.boolean, "SMOVE", src, dst, value)

    def spop(self, name: Argument, count: int | None = None) -> Self:
        """Pops a random member, or a list of up to `count`."""
        return self._queue(None, *argv.spop(name, count))

    def srandmember(self, name: Argument, number: int | None = None) -> Self:
        """Returns a random member, or a list of `number` members."""
        return self._queue(None, *argv.srandmember(name, number))

    def srem(self, name: Argument, *values: Argument) -> Self:
        """Removes members from a set, and returns the number removed."""
        return self._queue(None, "SREM", name, *values)

    def sscan(self, name: Argument, cursor: int = 0, match: Argument | None = None, count: int | None = None) -> Self:
        """Returns the next cursor and a page of members."""
        return self._queue(replies.page, *argv.sscan(name, cursor, match, count))

    def sunion(self, keys: Arguments, *args: Argument) -> Self:
        """Returns the union of sets."""
        return self._queue(replies.members, "SUNION", *arguments.one_or_many(keys), *args)

    def sunionstore(self, dest: Argument, keys: Arguments, *args: Argument) -> Self:
        """Stores the union of sets, and returns its size."""
        return self._queue(None, "SUNIONSTORE", dest, *arguments.one_or_many(keys), *args)

    def bzpopmax(self, keys: Arguments, timeout: float | None = 0) -> Self:
        """Pops the highest member of the first key that has one. Waits up to `timeout` seconds; 0 is no limit."""
        return self._queue(replies.popped_member, "BZPOPMAX", *arguments.one_or_many(keys), arguments.blocking_seconds(timeout))

    def bzpopmin(self, keys: Arguments, timeout: float | None = 0) -> Self:
        """Pops the lowest member of the first key that has one. Waits up to `timeout` seconds; 0 is no limit."""
        return self._queue(replies.popped_member, "BZPOPMIN", *arguments.one_or_many(keys), arguments.blocking_seconds(timeout))

    def zadd(
        self, name: Argument, mapping: Scores, nx: bool = False, xx: bool = False, ch: bool = False, incr: bool = False,
        gt: bool = False, lt: bool = False,
    ) -> Self:
        """Sets members' scores. Returns the number added, with `ch` the number changed, and with `incr` the new score."""
        return self._queue(replies.optional_score if incr else None, *argv.zadd(name, mapping, nx, xx, ch, incr, gt, lt))

    def zcard(self, name: Argument) -> Self:
        """Returns the number of members of a sorted set."""
        return self._queue(None, "ZCARD", name)

    def zcount(self, name: Argument, min: Argument, max: Argument) -> Self:
        """Returns the number of members between two scores."""
        return self._queue(None, "ZCOUNT", name, min, max)

    def zdiff(self, keys: Arguments, withscores: bool = False) -> Self:
        """Returns the members of the first sorted set that are in none of the others."""
        return self._queue(replies.scored if withscores else None, *argv.zdiff(keys, withscores))

    def zdiffstore(self, dest: Argument, keys: Arguments) -> Self:
        """Stores the difference of sorted sets, and returns its size."""
        return self._queue(None, "ZDIFFSTORE", dest, *arguments.counted(keys))

    def zincrby(self, name: Argument, amount: float, value: Argument) -> Self:
        """Adds to a member's score, and returns the new score."""
        return self._queue(replies.score, "ZINCRBY", name, amount, value)

    def zinter(self, keys: Weighted, aggregate: str | None = None, withscores: bool = False) -> Self:
        """Returns the intersection of sorted sets."""
        return self._queue(replies.scored if withscores else None, *argv.zinter(keys, aggregate, withscores))

    def zinterstore(self, dest: Argument, keys: Weighted, aggregate: str | None = None) -> Self:
        """Stores the intersection of sorted sets, and returns its size."""
        return self._queue(None, *argv.zinterstore(dest, keys, aggregate))

    def zlexcount(self, name: Argument, min: Argument, max: Argument) -> Self:
        """Returns the number of members in a lexicographic range."""
        return self._queue(None, "ZLEXCOUNT", name, min, max)

    def zmscore(self, key: Argument, members: Arguments) -> Self:
        """Returns the scores of members, in their order."""
        return self._queue(replies.scores, "ZMSCORE", key, *arguments.one_or_many(members))

    def zpopmax(self, name: Argument, count: int | None = None) -> Self:
        """Pops the highest member, or up to `count`, with scores."""
        return self._queue(replies.scored, *argv.zpopmax(name, count))

    def zpopmin(self, name: Argument, count: int | None = None) -> Self:
        """Pops the lowest member, or up to `count`, with scores."""
        return self._queue(replies.scored, *argv.zpopmin(name, count))

    def zrandmember(self, key: Argument, count: int | None = None, withscores: bool = False) -> Self:
        """Returns a random member, or a list of `count` members."""
        return self._queue(replies.scored if withscores else None, *argv.zrandmember(key, count, withscores))

    def zrange(
        self, name: Argument, start: Argument, end: Argument, desc: bool = False, withscores: bool = False, *,
        byscore: bool = False, bylex: bool = False, offset: int | None = None, num: int | None = None,
    ) -> Self:
        """Returns the members in a range of ranks, scores or names."""
        return self._queue(
            replies.scored if withscores else None, *argv.zrange(name, start, end, desc, withscores, byscore, bylex, offset,
            num),
        )

    def zrangebylex(
        self, name: Argument, min: Argument, max: Argument, start: int | None = None, num: int | None = None,
    ) -> Self:
        """Returns the members in a lexicographic range."""
        return self._queue(None, *argv.zrangebylex(name, min, max, start, num))

    def zrangebyscore(
        self, name: Argument, min: Argument, max: Argument, start: int | None = None, num: int | None = None,
        withscores: bool = False,
    ) -> Self:
        """Returns the members between two scores, lowest first."""
        return self._queue(replies.scored if withscores else None, *argv.zrangebyscore(name, min, max, start, num, withscores))

    def zrangestore(
        self, dest: Argument, name: Argument, start: Argument, end: Argument, byscore: bool = False, bylex: bool = False,
        desc: bool = False, offset: int | None = None, num: int | None = None,
    ) -> Self:
        """Stores a range of a sorted set, and returns its size."""
        return self._queue(None, *argv.zrangestore(dest, name, start, end, byscore, bylex, desc, offset, num))

    def zrank(self, name: Argument, value: Argument) -> Self:
        """Returns a member's rank, counted from the lowest score."""
        return self._queue(None, "ZRANK", name, value)

    def zrem(self, name: Argument, *values: Argument) -> Self:
        """Removes members from a sorted set, and returns the number removed."""
        return self._queue(None, "ZREM", name, *values)

    def zremrangebylex(self, name: Argument, min: Argument, max: Argument) -> Self:
        """Removes the members in a lexicographic range, and returns their number."""
        return self._queue(None, "ZREMRANGEBYLEX", name, min, max)

    def zremrangebyrank(self, name: Argument, min: int, max: int) -> Self:
        """Removes the members between two ranks, and returns their number."""
        return self._queue(None, "ZREMRANGEBYRANK", name, min, max)

    def zremrangebyscore(self, name: Argument, min: Argument, max: Argument) -> Self:
        """Removes the members between two scores, and returns their number."""
        return self._queue(None, "ZREMRANGEBYSCORE", name, min, max)

    def zrevrange(self, name: Argument, start: int, end: int, withscores: bool = False) -> Self:
        """Returns the members between two ranks, highest first."""
        return self._queue(replies.scored if withscores else None, *argv.zrevrange(name, start, end, withscores))

    def zrevrangebyscore(
        self, name: Argument, max: Argument, min: Argument, start: int | None = None, num: int | None = None,
        withscores: bool = False,
    ) -> Self:
        """Returns the members between two scores, highest first."""
        return self._queue(
            replies.scored if withscores else None, *argv.zrevrangebyscore(name, max, min, start, num, withscores),
        )

    def zrevrank(self, name: Argument, value: Argument) -> Self:
        """Returns a member's rank, counted from the highest score."""
        return self._queue(None, "ZREVRANK", name, value)

    def zscan(self, name: Argument, cursor: int = 0, match: Argument | None = None, count: int | None = None) -> Self:
        """Returns the next cursor and a page of members with scores."""
        return self._queue(replies.scored_page, *argv.zscan(name, cursor, match, count))

    def zscore(self, name: Argument, value: Argument) -> Self:
        """Returns a member's score."""
        return self._queue(replies.optional_score, "ZSCORE", name, value)

    def zunion(self, keys: Weighted, aggregate: str | None = None, withscores: bool = False) -> Self:
        """Returns the union of sorted sets."""
        return self._queue(replies.scored if withscores else None, *argv.zunion(keys, aggregate, withscores))

    def zunionstore(self, dest: Argument, keys: Weighted, aggregate: str | None = None) -> Self:
        """Stores the union of sorted sets, and returns its size."""
        return self._queue(None, *argv.zunionstore(dest, keys, aggregate))

    def xack(self, name: Argument, groupname: Argument, *ids: Argument) -> Self:
        """Acknowledges entries, and returns how many were pending."""
        return self._queue(None, "XACK", name, groupname, *ids)

    def xadd(
        self, name: Argument, fields: Pairs, id: Argument = "*", maxlen: int | None = None, approximate: bool = True,
        nomkstream: bool = False, minid: Argument | None = None, limit: int | None = None,
    ) -> Self:
        """Appends an entry to a stream, and returns its ID."""
        return self._queue(None, *argv.xadd(name, fields, id, maxlen, approximate, nomkstream, minid, limit))

    def xautoclaim(
        self, name: Argument, groupname: Argument, consumername: Argument, min_idle_time: int, start_id: Argument = "0-0",
        count: int | None = None, justid: bool = False,
    ) -> Self:
        """Claims idle pending entries. Returns the next ID to start from, the entries, and the IDs of deleted ones."""
        return self._queue(
            replies.autoclaimed_ids if justid else replies.autoclaimed, *argv.xautoclaim(name, groupname, consumername,
            min_idle_time, start_id, count, justid),
        )

    def xclaim(
        self, name: Argument, groupname: Argument, consumername: Argument, min_idle_time: int, message_ids: Arguments,
        idle: int | None = None, time: int | datetime | None = None, retrycount: int | None = None, force: bool = False,
        justid: bool = False,
    ) -> Self:
        """Gives pending entries to a consumer, and returns them."""
        return self._queue(
            None if justid else replies.entries, *argv.xclaim(name, groupname, consumername, min_idle_time, message_ids, idle,
            time, retrycount, force, justid),
        )

    def xdel(self, name: Argument, *ids: Argument) -> Self:
        """Deletes entries, and returns the number deleted."""
        return self._queue(None, "XDEL", name, *ids)

    def xgroup_create(
        self, name: Argument, groupname: Argument, id: Argument = "$", mkstream: bool = False, entries_read: int | None = None,
    ) -> Self:
        """Creates a consumer group that reads the entries after `id`."""
        return self._queue(replies.boolean, *argv.xgroup_create(name, groupname, id, mkstream, entries_read))

    def xgroup_createconsumer(self, name: Argument, groupname: Argument, consumername: Argument) -> Self:
        """Creates a consumer. Returns 1 if it is new, and otherwise 0."""
        return self._queue(None, "XGROUP", "CREATECONSUMER", name, groupname, consumername)

    def xgroup_delconsumer(self, name: Argument, groupname: Argument, consumername: Argument) -> Self:
        """Deletes a consumer, and returns the number of its pending entries."""
        return self._queue(None, "XGROUP", "DELCONSUMER", name, groupname, consumername)

    def xgroup_destroy(self, name: Argument, groupname: Argument) -> Self:
        """Deletes a consumer group, and returns whether it existed."""
        return self._queue(replies.boolean, "XGROUP", "DESTROY", name, groupname)

    def xgroup_setid(self, name: Argument, groupname: Argument, id: Argument, entries_read: int | None = None) -> Self:
        """Sets a group's last delivered ID."""
        return self._queue(replies.boolean, *argv.xgroup_setid(name, groupname, id, entries_read))

    def xinfo_consumers(self, name: Argument, groupname: Argument) -> Self:
        """Describes the consumers of a group."""
        return self._queue(replies.infos, "XINFO", "CONSUMERS", name, groupname)

    def xinfo_groups(self, name: Argument) -> Self:
        """Describes the consumer groups of a stream."""
        return self._queue(replies.infos, "XINFO", "GROUPS", name)

    def xinfo_stream(self, name: Argument) -> Self:
        """Describes a stream."""
        return self._queue(replies.stream_info, "XINFO", "STREAM", name)

    def xlen(self, name: Argument) -> Self:
        """Returns the number of entries of a stream."""
        return self._queue(None, "XLEN", name)

    def xpending(self, name: Argument, groupname: Argument) -> Self:
        """Returns a summary of a group's pending entries."""
        return self._queue(replies.pending, "XPENDING", name, groupname)

    def xpending_range(
        self, name: Argument, groupname: Argument, min: Argument, max: Argument, count: int,
        consumername: Argument | None = None, idle: int | None = None,
    ) -> Self:
        """Describes a group's pending entries between two IDs."""
        return self._queue(replies.deliveries, *argv.xpending_range(name, groupname, min, max, count, consumername, idle))

    def xrange(self, name: Argument, min: Argument = "-", max: Argument = "+", count: int | None = None) -> Self:
        """Returns the entries between two IDs, oldest first."""
        return self._queue(replies.entries, *argv.xrange(name, min, max, count))

    def xread(self, streams: Pairs, count: int | None = None, block: int | None = None) -> Self:
        """Returns each stream's entries after an ID. Blocking is in milliseconds; 0 is no limit."""
        return self._queue(replies.streams, *argv.xread(streams, count, block))

    def xreadgroup(
        self, groupname: Argument, consumername: Argument, streams: Pairs, count: int | None = None, block: int | None = None,
        noack: bool = False,
    ) -> Self:
        """Reads streams as a consumer of a group. The ID ">" asks for new entries."""
        return self._queue(replies.streams, *argv.xreadgroup(groupname, consumername, streams, count, block, noack))

    def xrevrange(self, name: Argument, max: Argument = "+", min: Argument = "-", count: int | None = None) -> Self:
        """Returns the entries between two IDs, newest first."""
        return self._queue(replies.entries, *argv.xrevrange(name, max, min, count))

    def xtrim(
        self, name: Argument, maxlen: int | None = None, approximate: bool = True, minid: Argument | None = None,
        limit: int | None = None,
    ) -> Self:
        """Deletes a stream's oldest entries, and returns the number deleted."""
        return self._queue(None, "XTRIM", name, *arguments.trim(maxlen, approximate, minid, limit))

    def publish(self, channel: Argument, message: Argument) -> Self:
        """Publishes a message, and returns the number of subscribers that the server sent it to."""
        return self._queue(None, "PUBLISH", channel, message)

    def pubsub_channels(self, pattern: Argument = "*") -> Self:
        """Returns the channels that have subscribers."""
        return self._queue(None, "PUBSUB", "CHANNELS", pattern)

    def pubsub_numpat(self) -> Self:
        """Returns the number of patterns that have subscribers."""
        return self._queue(None, "PUBSUB", "NUMPAT")

    def pubsub_numsub(self, *args: Argument) -> Self:
        """Returns the number of subscribers of each channel."""
        return self._queue(replies.pairs, "PUBSUB", "NUMSUB", *args)

    def pubsub_shardchannels(self, pattern: Argument = "*") -> Self:
        """Returns the shard channels that have subscribers."""
        return self._queue(None, "PUBSUB", "SHARDCHANNELS", pattern)

    def pubsub_shardnumsub(self, *args: Argument) -> Self:
        """Returns the number of subscribers of each shard channel."""
        return self._queue(replies.pairs, "PUBSUB", "SHARDNUMSUB", *args)

    def spublish(self, shard_channel: Argument, message: Argument) -> Self:
        """Publishes a message to a shard channel, and returns the number of its subscribers."""
        return self._queue(None, "SPUBLISH", shard_channel, message)

    def pfadd(self, name: Argument, *values: Argument) -> Self:
        """Adds elements to a distinct count. Returns 1 if its estimate may have changed, and otherwise 0."""
        return self._queue(None, "PFADD", name, *values)

    def pfcount(self, *sources: Argument) -> Self:
        """Estimates the number of distinct elements that were added to any of the keys."""
        return self._queue(None, "PFCOUNT", *sources)

    def pfmerge(self, dest: Argument, *sources: Argument) -> Self:
        """Adds the elements of other distinct counts to one."""
        return self._queue(replies.boolean, "PFMERGE", dest, *sources)

    def geoadd(self, name: Argument, values: Arguments, nx: bool = False, xx: bool = False, ch: bool = False) -> Self:
        """Adds places, each with its longitude, latitude and name. Returns the number of new ones."""
        return self._queue(None, *argv.geoadd(name, values, nx, xx, ch))

    def geodist(self, name: Argument, place1: Argument, place2: Argument, unit: str | None = None) -> Self:
        """Returns the distance between two places, by default in metres."""
        return self._queue(replies.optional_score, *argv.geodist(name, place1, place2, unit))

    def geopos(self, name: Argument, *values: Argument) -> Self:
        """Returns the longitude and latitude of each place."""
        return self._queue(replies.positions, "GEOPOS", name, *values)

    def geosearch(
        self, name: Argument, member: Argument | None = None, longitude: float | None = None, latitude: float | None = None,
        unit: str = "m", radius: float | None = None, width: float | None = None, height: float | None = None,
        sort: str | None = None, count: int | None = None, any: bool = False, withcoord: bool = False, withdist: bool = False,
        withhash: bool = False,
    ) -> Self:
        """Returns the places within an area."""
        return self._queue(
            replies.places, *argv.geosearch(name, member, longitude, latitude, unit, radius, width, height, sort, count, any,
            withcoord, withdist, withhash),
        )

    def eval(self, script: Argument, numkeys: int, *keys_and_args: Argument) -> Self:
        """Runs a Lua script, and returns its reply. A script object saves sending the source each time."""
        return self._queue(None, "EVAL", script, numkeys, *keys_and_args)

    def evalsha(self, sha: Argument, numkeys: int, *keys_and_args: Argument) -> Self:
        """Runs a loaded script. Unlike a script object, it fails with `NOSCRIPT` after a restart or a failover."""
        return self._queue(None, "EVALSHA", sha, numkeys, *keys_and_args)

    def fcall(self, function: Argument, numkeys: int, *keys_and_args: Argument) -> Self:
        """Calls a function of a loaded library, and returns its reply."""
        return self._queue(None, "FCALL", function, numkeys, *keys_and_args)

    def fcall_ro(self, function: Argument, numkeys: int, *keys_and_args: Argument) -> Self:
        """Calls a function that cannot write, which may go to a replica."""
        return self._queue(None, "FCALL_RO", function, numkeys, *keys_and_args)

    def function_load(self, code: Argument, replace: bool = False) -> Self:
        """Loads a library of functions, on all primaries of a cluster, and returns its name."""
        return self._queue(None, *argv.function_load(code, replace))

    def script_load(self, script: Argument) -> Self:
        """Loads a script, on all nodes of a cluster, and returns its hash."""
        return self._queue(replies.text, "SCRIPT", "LOAD", script)

    def flushall(self, asynchronous: bool = False) -> Self:
        """Deletes the keys of all databases, on all primaries of a cluster."""
        return self._queue(replies.boolean, *argv.flushall(asynchronous))

    def flushdb(self, asynchronous: bool = False) -> Self:
        """Deletes the keys of this database, on all primaries of a cluster."""
        return self._queue(replies.boolean, *argv.flushdb(asynchronous))

    def info(self, section: Argument | None = None, *args: Argument) -> Self:
        """Returns a server's statistics and settings."""
        return self._queue(replies.server_info, *argv.info(section, args))

    def ping(self) -> Self:
        """Checks that the server answers, or all primaries of a cluster."""
        return self._queue(replies.boolean, "PING")
