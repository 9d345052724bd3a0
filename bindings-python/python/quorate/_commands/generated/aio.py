"""Command methods for asyncio."""

# Generated from xtask/commands.txt by `cargo xtask gen`. Do not edit.
# fmt: off

from __future__ import annotations

import builtins
from collections.abc import AsyncIterator, Sequence
from datetime import datetime, timedelta
from typing import Any, Generic, Literal, overload

from ... import _resumable
from .. import arguments, replies
from ..arguments import Argument, Arguments, Pairs, Scores, Weighted
from ..base import Sender, String
from . import argv


class AsyncCommands(Sender, Generic[String]):
    """The common commands, with redis-py's names and parameters."""

    async def copy(
        self, source: Argument, destination: Argument, destination_db: int | None = None, replace: bool = False,
    ) -> bool:
        """Copies a key, and returns whether it was copied."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call(*argv.copy(source, destination, destination_db, replace)))

    async def dbsize(self) -> int:
        """Returns the number of keys."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("DBSIZE")
        return reply

    async def delete(self, *keys: Argument) -> int:
        """Deletes keys, and returns the number of keys deleted."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("DEL", *keys)
        return reply

    async def exists(self, *names: Argument) -> int:
        """Returns how many of the keys exist."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("EXISTS", *names)
        return reply

    async def expire(
        self, name: Argument, time: int | timedelta, nx: bool = False, xx: bool = False, gt: bool = False, lt: bool = False,
    ) -> bool:
        """Sets a key's time to live in seconds, and returns whether it was set."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call(*argv.expire(name, time, nx, xx, gt, lt)))

    async def expireat(
        self, name: Argument, when: int | datetime, nx: bool = False, xx: bool = False, gt: bool = False, lt: bool = False,
    ) -> bool:
        """Sets a key's expiry as a Unix time in seconds, and returns whether it was set."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call(*argv.expireat(name, when, nx, xx, gt, lt)))

    async def expiretime(self, key: Argument) -> int:
        """Returns a key's expiry as a Unix time in seconds: -1 if it has none, -2 if the key is missing."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("EXPIRETIME", key)
        return reply

    async def keys(self, pattern: Argument = "*") -> list[String]:
        """Returns all keys that match a pattern. It blocks the server meanwhile; prefer a scan."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[String] = await self.call("KEYS", pattern)
        return reply

    async def persist(self, name: Argument) -> bool:
        """Removes a key's expiry, and returns whether it had one."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call("PERSIST", name))

    async def pexpire(
        self, name: Argument, time: int | timedelta, nx: bool = False, xx: bool = False, gt: bool = False, lt: bool = False,
    ) -> bool:
        """Sets a key's time to live in milliseconds, and returns whether it was set."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call(*argv.pexpire(name, time, nx, xx, gt, lt)))

    async def pexpireat(
        self, name: Argument, when: int | datetime, nx: bool = False, xx: bool = False, gt: bool = False, lt: bool = False,
    ) -> bool:
        """Sets a key's expiry as a Unix time in milliseconds, and returns whether it was set."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call(*argv.pexpireat(name, when, nx, xx, gt, lt)))

    async def pexpiretime(self, key: Argument) -> int:
        """Returns a key's expiry as a Unix time in milliseconds: -1 if it has none, -2 if the key is missing."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("PEXPIRETIME", key)
        return reply

    async def pttl(self, name: Argument) -> int:
        """Returns a key's time to live in milliseconds: -1 if it has no expiry, -2 if the key is missing."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("PTTL", name)
        return reply

    async def randomkey(self) -> String | None:
        """Returns a random key, if there is any."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: String | None = await self.call("RANDOMKEY")
        return reply

    async def rename(self, src: Argument, dst: Argument) -> bool:
        """Renames a key, replacing any key with the new name."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call("RENAME", src, dst))

    async def renamenx(self, src: Argument, dst: Argument) -> bool:
        """Renames a key unless the new name exists, and returns whether it did."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call("RENAMENX", src, dst))

    async def scan(
        self, cursor: int = 0, match: Argument | None = None, count: int | None = None, _type: Argument | None = None,
    ) -> tuple[int, list[String]]:
        """Returns the next cursor and a page of keys. A scan starts and ends with cursor 0."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.page(await self.call(*argv.scan(cursor, match, count, _type)))

    def scan_iter(
        self, match: Argument | None = None, count: int | None = None, _type: Argument | None = None,
    ) -> AsyncIterator[String]:
        """Iterates over the keys, on all nodes of a cluster. A key may come more than once."""
        return _resumable.scan(lambda cursor: self.scan(cursor, match, count, _type))

    @overload
    async def sort(
        self, name: Argument, start: int | None = None, num: int | None = None, by: Argument | None = None,
        get: Arguments | None = None, desc: bool = False, alpha: bool = False, store: None = None,
    ) -> list[String | None]: ...
    @overload
    async def sort(
        self, name: Argument, start: int | None = None, num: int | None = None, by: Argument | None = None,
        get: Arguments | None = None, desc: bool = False, alpha: bool = False, *, store: Argument,
    ) -> int: ...
    @overload
    async def sort(
        self, name: Argument, start: int | None = None, num: int | None = None, by: Argument | None = None,
        get: Arguments | None = None, desc: bool = False, alpha: bool = False, store: Argument | None = None,
    ) -> int | list[String | None]: ...
    async def sort(
        self, name: Argument, start: int | None = None, num: int | None = None, by: Argument | None = None,
        get: Arguments | None = None, desc: bool = False, alpha: bool = False, store: Argument | None = None,
    ) -> int | list[String | None]:
        """Sorts the elements of a list, a set or a sorted set."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int | list[String | None] = await self.call(*argv.sort(name, start, num, by, get, desc, alpha, store))
        return reply

    async def touch(self, *args: Argument) -> int:
        """Updates the keys' last access time, and returns how many exist."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("TOUCH", *args)
        return reply

    async def ttl(self, name: Argument) -> int:
        """Returns a key's time to live in seconds: -1 if it has no expiry, -2 if the key is missing."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("TTL", name)
        return reply

    async def type(self, name: Argument) -> String:
        """Returns the name of a key's type, or "none"."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: String = await self.call("TYPE", name)
        return reply

    async def unlink(self, *names: Argument) -> int:
        """Deletes keys, frees their memory in the background, and returns the number deleted."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("UNLINK", *names)
        return reply

    async def append(self, key: Argument, value: Argument) -> int:
        """Appends to a string, and returns its new length."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("APPEND", key, value)
        return reply

    async def bitcount(
        self, key: Argument, start: int | None = None, end: int | None = None, mode: Argument | None = None,
    ) -> int:
        """Returns the number of bits that are set."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call(*argv.bitcount(key, start, end, mode))
        return reply

    async def bitop(self, operation: str, dest: Argument, *keys: Argument) -> int:
        """Stores a bitwise combination of strings, and returns its length in bytes."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("BITOP", operation, dest, *keys)
        return reply

    async def decr(self, name: Argument, amount: int = 1) -> int:
        """Decrements an integer, and returns its new value."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("DECRBY", name, amount)
        return reply

    async def decrby(self, name: Argument, amount: int = 1) -> int:
        """Subtracts from an integer, and returns its new value."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("DECRBY", name, amount)
        return reply

    async def get(self, name: Argument) -> String | None:
        """Returns the value of a key, if it exists."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: String | None = await self.call("GET", name)
        return reply

    async def getbit(self, name: Argument, offset: int) -> int:
        """Returns the bit at an offset."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("GETBIT", name, offset)
        return reply

    async def getdel(self, name: Argument) -> String | None:
        """Deletes a key, and returns the value that it had."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: String | None = await self.call("GETDEL", name)
        return reply

    async def getex(
        self, name: Argument, ex: int | timedelta | None = None, px: int | timedelta | None = None,
        exat: int | datetime | None = None, pxat: int | datetime | None = None, persist: bool = False,
    ) -> String | None:
        """Returns the value of a key, and changes its expiry."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: String | None = await self.call(*argv.getex(name, ex, px, exat, pxat, persist))
        return reply

    async def getrange(self, key: Argument, start: int, end: int) -> String:
        """Returns the bytes of a string between two offsets, inclusive."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: String = await self.call("GETRANGE", key, start, end)
        return reply

    async def getset(self, name: Argument, value: Argument) -> String | None:
        """Sets a key, and returns its previous value."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: String | None = await self.call("GETSET", name, value)
        return reply

    async def incr(self, name: Argument, amount: int = 1) -> int:
        """Increments an integer, and returns its new value."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("INCRBY", name, amount)
        return reply

    async def incrby(self, name: Argument, amount: int = 1) -> int:
        """Adds to an integer, and returns its new value."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("INCRBY", name, amount)
        return reply

    async def incrbyfloat(self, name: Argument, amount: float = 1.0) -> float:
        """Adds to a floating-point number, and returns its new value."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.score(await self.call("INCRBYFLOAT", name, amount))

    async def mget(self, keys: Arguments, *args: Argument) -> list[String | None]:
        """Returns the values of keys, in their order."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[String | None] = await self.call("MGET", *arguments.one_or_many(keys), *args)
        return reply

    async def mset(self, mapping: Pairs) -> bool:
        """Sets several keys."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call("MSET", *arguments.flatten(mapping)))

    async def msetnx(self, mapping: Pairs) -> bool:
        """Sets several keys if none of them exists, and returns whether it did."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call("MSETNX", *arguments.flatten(mapping)))

    async def psetex(self, name: Argument, time_ms: int | timedelta, value: Argument) -> bool:
        """Sets a key with a time to live in milliseconds."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call("PSETEX", name, arguments.milliseconds(time_ms), value))

    @overload
    async def set(
        self, name: Argument, value: Argument, ex: float | timedelta | None = None, px: int | timedelta | None = None,
        nx: bool = False, xx: bool = False, keepttl: bool = False, get: Literal[False] = False,
        exat: int | datetime | None = None, pxat: int | datetime | None = None,
    ) -> Literal[True] | None: ...
    @overload
    async def set(
        self, name: Argument, value: Argument, ex: float | timedelta | None = None, px: int | timedelta | None = None,
        nx: bool = False, xx: bool = False, keepttl: bool = False, *, get: Literal[True], exat: int | datetime | None = None,
        pxat: int | datetime | None = None,
    ) -> String | None: ...
    @overload
    async def set(
        self, name: Argument, value: Argument, ex: float | timedelta | None = None, px: int | timedelta | None = None,
        nx: bool = False, xx: bool = False, keepttl: bool = False, get: bool = False, exat: int | datetime | None = None,
        pxat: int | datetime | None = None,
    ) -> String | Literal[True] | None: ...
    async def set(
        self, name: Argument, value: Argument, ex: float | timedelta | None = None, px: int | timedelta | None = None,
        nx: bool = False, xx: bool = False, keepttl: bool = False, get: bool = False, exat: int | datetime | None = None,
        pxat: int | datetime | None = None,
    ) -> String | Literal[True] | None:
        """Sets a key. Returns `True`, or `None` if `nx` or `xx` prevented the write. With `get`, returns the previous value."""
        if self._is_queueing:
            raise self._queueing_error()
        reply = await self.call(*argv.set(name, value, ex, px, nx, xx, keepttl, get, exat, pxat))
        result: String | Literal[True] | None = (
            reply if get else replies.true_or_none(reply)
        )
        return result

    async def setbit(self, name: Argument, offset: int, value: int) -> int:
        """Sets the bit at an offset, and returns its previous value."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("SETBIT", name, offset, arguments.bit(value))
        return reply

    async def setex(self, name: Argument, time: int | timedelta, value: Argument) -> bool:
        """Sets a key with a time to live in seconds."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call("SETEX", name, arguments.seconds(time), value))

    async def setnx(self, name: Argument, value: Argument) -> bool:
        """Sets a key unless it exists, and returns whether it did."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call("SETNX", name, value))

    async def setrange(self, name: Argument, offset: int, value: Argument) -> int:
        """Overwrites a string from an offset, and returns its new length."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("SETRANGE", name, offset, value)
        return reply

    async def strlen(self, name: Argument) -> int:
        """Returns the length of a string in bytes."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("STRLEN", name)
        return reply

    async def hdel(self, name: Argument, *keys: Argument) -> int:
        """Deletes fields, and returns the number deleted."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("HDEL", name, *keys)
        return reply

    async def hexists(self, name: Argument, key: Argument) -> bool:
        """Returns whether a field exists."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call("HEXISTS", name, key))

    async def hexpire(
        self, name: Argument, seconds: int | timedelta, *fields: Argument, nx: bool = False, xx: bool = False, gt: bool = False,
        lt: bool = False,
    ) -> list[int]:
        """Sets fields' time to live in seconds (Redis 7.4, Valkey 9). Returns 1 for each that was set, and -2 if missing."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[int] = await self.call(*argv.hexpire(name, seconds, fields, nx, xx, gt, lt))
        return reply

    async def hget(self, name: Argument, key: Argument) -> String | None:
        """Returns the value of a field, if it exists."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: String | None = await self.call("HGET", name, key)
        return reply

    async def hgetall(self, name: Argument) -> dict[String, String]:
        """Returns all fields of a hash with their values."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.mapping(await self.call("HGETALL", name))

    async def hincrby(self, name: Argument, key: Argument, amount: int = 1) -> int:
        """Adds to an integer field, and returns its new value."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("HINCRBY", name, key, amount)
        return reply

    async def hincrbyfloat(self, name: Argument, key: Argument, amount: float = 1.0) -> float:
        """Adds to a floating-point field, and returns its new value."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.score(await self.call("HINCRBYFLOAT", name, key, amount))

    async def hkeys(self, name: Argument) -> list[String]:
        """Returns the names of a hash's fields."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[String] = await self.call("HKEYS", name)
        return reply

    async def hlen(self, name: Argument) -> int:
        """Returns the number of fields."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("HLEN", name)
        return reply

    async def hmget(self, name: Argument, keys: Arguments, *args: Argument) -> list[String | None]:
        """Returns the values of fields, in their order."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[String | None] = await self.call("HMGET", name, *arguments.one_or_many(keys), *args)
        return reply

    @overload
    async def hrandfield(self, key: Argument, count: None = None, withvalues: Literal[False] = False) -> String | None: ...
    @overload
    async def hrandfield(
        self, key: Argument, count: int | None = None, *, withvalues: Literal[True],
    ) -> list[tuple[String, String]]: ...
    @overload
    async def hrandfield(self, key: Argument, count: int, withvalues: Literal[False] = False) -> list[String]: ...
    @overload
    async def hrandfield(
        self, key: Argument, count: int | None = None, withvalues: bool = False,
    ) -> list[tuple[String, String]] | list[String] | String | None: ...
    async def hrandfield(
        self, key: Argument, count: int | None = None, withvalues: bool = False,
    ) -> list[tuple[String, String]] | list[String] | String | None:
        """Returns a random field, or a list of `count` fields."""
        if self._is_queueing:
            raise self._queueing_error()
        reply = await self.call(*argv.hrandfield(key, count, withvalues))
        result: list[tuple[String, String]] | list[String] | String | None = (
            replies.pairs(reply) if withvalues else reply
        )
        return result

    async def hscan(
        self, name: Argument, cursor: int = 0, match: Argument | None = None, count: int | None = None,
    ) -> tuple[int, dict[String, String]]:
        """Returns the next cursor and a page of fields with their values."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.hash_page(await self.call(*argv.hscan(name, cursor, match, count)))

    def hscan_iter(
        self, name: Argument, match: Argument | None = None, count: int | None = None,
    ) -> AsyncIterator[tuple[String, String]]:
        """Iterates over a hash's fields with their values. A field may come more than once."""
        return _resumable.scan(lambda cursor: self.hscan(name, cursor, match, count), replies.pairs)

    async def hset(
        self, name: Argument, key: Argument | None = None, value: Argument | None = None, mapping: Pairs | None = None,
        items: Sequence[Argument] | None = None,
    ) -> int:
        """Sets fields, and returns the number of new ones."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("HSET", name, *arguments.hash_fields(key, value, mapping, items))
        return reply

    async def hsetnx(self, name: Argument, key: Argument, value: Argument) -> int:
        """Sets a field unless it exists. Returns 1 if it did, and otherwise 0."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("HSETNX", name, key, value)
        return reply

    async def hstrlen(self, name: Argument, key: Argument) -> int:
        """Returns the length of a field's value in bytes."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("HSTRLEN", name, key)
        return reply

    async def httl(self, key: Argument, *fields: Argument) -> list[int]:
        """Returns fields' time to live in seconds (Redis 7.4, Valkey 9): -1 without an expiry, -2 if missing."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[int] = await self.call("HTTL", key, "FIELDS", *arguments.counted(fields))
        return reply

    async def hvals(self, name: Argument) -> list[String]:
        """Returns the values of a hash's fields."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[String] = await self.call("HVALS", name)
        return reply

    async def blmove(
        self, first_list: Argument, second_list: Argument, timeout: float, src: str = "LEFT", dest: str = "RIGHT",
    ) -> String | None:
        """Moves an element to another list and returns it. Waits up to `timeout` seconds; 0 is no limit."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: String | None = await self.call("BLMOVE", first_list, second_list, src, dest, timeout)
        return reply

    async def blpop(self, keys: Arguments, timeout: float | None = 0) -> tuple[String, String] | None:
        """Pops the head of the first list that has one. Waits up to `timeout` seconds; 0 is no limit."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.optional_tuple(await self.call(
            "BLPOP", *arguments.one_or_many(keys), arguments.blocking_seconds(timeout),
        ))

    async def brpop(self, keys: Arguments, timeout: float | None = 0) -> tuple[String, String] | None:
        """Pops the tail of the first list that has one. Waits up to `timeout` seconds; 0 is no limit."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.optional_tuple(await self.call(
            "BRPOP", *arguments.one_or_many(keys), arguments.blocking_seconds(timeout),
        ))

    async def brpoplpush(self, src: Argument, dst: Argument, timeout: float | None = 0) -> String | None:
        """Moves a list's tail to another's head and returns it. Waits up to `timeout` seconds; 0 is no limit."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: String | None = await self.call("BRPOPLPUSH", src, dst, arguments.blocking_seconds(timeout))
        return reply

    async def lindex(self, name: Argument, index: int) -> String | None:
        """Returns the element at an index."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: String | None = await self.call("LINDEX", name, index)
        return reply

    async def linsert(self, name: Argument, where: str, refvalue: Argument, value: Argument) -> int:
        """Inserts before or after an element. Returns the new length, or -1 if that element is missing."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("LINSERT", name, where, refvalue, value)
        return reply

    async def llen(self, name: Argument) -> int:
        """Returns the length of a list."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("LLEN", name)
        return reply

    async def lmove(self, first_list: Argument, second_list: Argument, src: str = "LEFT", dest: str = "RIGHT") -> String | None:
        """Moves an element to another list, and returns it."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: String | None = await self.call("LMOVE", first_list, second_list, src, dest)
        return reply

    @overload
    async def lpop(self, name: Argument, count: None = None) -> String | None: ...
    @overload
    async def lpop(self, name: Argument, count: int) -> list[String] | None: ...
    @overload
    async def lpop(self, name: Argument, count: int | None = None) -> list[String] | String | None: ...
    async def lpop(self, name: Argument, count: int | None = None) -> list[String] | String | None:
        """Pops the first element, or a list of up to `count`."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[String] | String | None = await self.call(*argv.lpop(name, count))
        return reply

    @overload
    async def lpos(
        self, name: Argument, value: Argument, rank: int | None = None, count: None = None, maxlen: int | None = None,
    ) -> int | None: ...
    @overload
    async def lpos(
        self, name: Argument, value: Argument, rank: int | None = None, *, count: int, maxlen: int | None = None,
    ) -> list[int]: ...
    @overload
    async def lpos(
        self, name: Argument, value: Argument, rank: int | None = None, count: int | None = None, maxlen: int | None = None,
    ) -> list[int] | int | None: ...
    async def lpos(
        self, name: Argument, value: Argument, rank: int | None = None, count: int | None = None, maxlen: int | None = None,
    ) -> list[int] | int | None:
        """Returns the index of an element, or a list of up to `count` indexes."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[int] | int | None = await self.call(*argv.lpos(name, value, rank, count, maxlen))
        return reply

    async def lpush(self, name: Argument, *values: Argument) -> int:
        """Prepends elements, and returns the new length."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("LPUSH", name, *values)
        return reply

    async def lpushx(self, name: Argument, *values: Argument) -> int:
        """Prepends elements if the list exists, and returns its length."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("LPUSHX", name, *values)
        return reply

    async def lrange(self, name: Argument, start: int, end: int) -> list[String]:
        """Returns the elements between two indexes, inclusive."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[String] = await self.call("LRANGE", name, start, end)
        return reply

    async def lrem(self, name: Argument, count: int, value: Argument) -> int:
        """Removes up to `count` equal elements, or all for 0, and returns the number removed."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("LREM", name, count, value)
        return reply

    async def lset(self, name: Argument, index: int, value: Argument) -> bool:
        """Replaces the element at an index."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call("LSET", name, index, value))

    async def ltrim(self, name: Argument, start: int, end: int) -> bool:
        """Keeps only the elements between two indexes, inclusive."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call("LTRIM", name, start, end))

    @overload
    async def rpop(self, name: Argument, count: None = None) -> String | None: ...
    @overload
    async def rpop(self, name: Argument, count: int) -> list[String] | None: ...
    @overload
    async def rpop(self, name: Argument, count: int | None = None) -> list[String] | String | None: ...
    async def rpop(self, name: Argument, count: int | None = None) -> list[String] | String | None:
        """Pops the last element, or a list of up to `count`."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[String] | String | None = await self.call(*argv.rpop(name, count))
        return reply

    async def rpoplpush(self, src: Argument, dst: Argument) -> String | None:
        """Moves a list's tail to another's head, and returns it."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: String | None = await self.call("RPOPLPUSH", src, dst)
        return reply

    async def rpush(self, name: Argument, *values: Argument) -> int:
        """Appends elements, and returns the new length."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("RPUSH", name, *values)
        return reply

    async def rpushx(self, name: Argument, *values: Argument) -> int:
        """Appends elements if the list exists, and returns its length."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("RPUSHX", name, *values)
        return reply

    async def sadd(self, name: Argument, *values: Argument) -> int:
        """Adds members, and returns the number of new ones."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("SADD", name, *values)
        return reply

    async def scard(self, name: Argument) -> int:
        """Returns the number of members of a set."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("SCARD", name)
        return reply

    async def sdiff(self, keys: Arguments, *args: Argument) -> builtins.set[String]:
        """Returns the members of the first set that are in none of the others."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.members(await self.call("SDIFF", *arguments.one_or_many(keys), *args))

    async def sdiffstore(self, dest: Argument, keys: Arguments, *args: Argument) -> int:
        """Stores the difference of sets, and returns its size."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("SDIFFSTORE", dest, *arguments.one_or_many(keys), *args)
        return reply

    async def sinter(self, keys: Arguments, *args: Argument) -> builtins.set[String]:
        """Returns the intersection of sets."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.members(await self.call("SINTER", *arguments.one_or_many(keys), *args))

    async def sintercard(self, numkeys: int, keys: Arguments, limit: int = 0) -> int:
        """Returns the size of the intersection of sets."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("SINTERCARD", *arguments.key_count(numkeys, keys), "LIMIT", limit)
        return reply

    async def sinterstore(self, dest: Argument, keys: Arguments, *args: Argument) -> int:
        """Stores the intersection of sets, and returns its size."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("SINTERSTORE", dest, *arguments.one_or_many(keys), *args)
        return reply

    async def sismember(self, name: Argument, value: Argument) -> int:
        """Returns 1 if a value is a member, and otherwise 0."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("SISMEMBER", name, value)
        return reply

    async def smembers(self, name: Argument) -> builtins.set[String]:
        """Returns all members of a set."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.members(await self.call("SMEMBERS", name))

    async def smismember(self, name: Argument, values: Arguments, *args: Argument) -> list[int]:
        """Returns 1 for each value that is a member, and 0 for the others."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[int] = await self.call("SMISMEMBER", name, *arguments.one_or_many(values), *args)
        return reply

    async def smove(self, src: Argument, dst: Argument, value: Argument) -> bool:
        """Moves a member to another set, and returns whether it was found."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call("SMOVE", src, dst, value))

    @overload
    async def spop(self, name: Argument, count: None = None) -> String | None: ...
    @overload
    async def spop(self, name: Argument, count: int) -> list[String]: ...
    @overload
    async def spop(self, name: Argument, count: int | None = None) -> list[String] | String | None: ...
    async def spop(self, name: Argument, count: int | None = None) -> list[String] | String | None:
        """Pops a random member, or a list of up to `count`."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[String] | String | None = await self.call(*argv.spop(name, count))
        return reply

    @overload
    async def srandmember(self, name: Argument, number: None = None) -> String | None: ...
    @overload
    async def srandmember(self, name: Argument, number: int) -> list[String]: ...
    @overload
    async def srandmember(self, name: Argument, number: int | None = None) -> list[String] | String | None: ...
    async def srandmember(self, name: Argument, number: int | None = None) -> list[String] | String | None:
        """Returns a random member, or a list of `number` members."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[String] | String | None = await self.call(*argv.srandmember(name, number))
        return reply

    async def srem(self, name: Argument, *values: Argument) -> int:
        """Removes members from a set, and returns the number removed."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("SREM", name, *values)
        return reply

    async def sscan(
        self, name: Argument, cursor: int = 0, match: Argument | None = None, count: int | None = None,
    ) -> tuple[int, list[String]]:
        """Returns the next cursor and a page of members."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.page(await self.call(*argv.sscan(name, cursor, match, count)))

    def sscan_iter(self, name: Argument, match: Argument | None = None, count: int | None = None) -> AsyncIterator[String]:
        """Iterates over a set's members. A member may come more than once."""
        return _resumable.scan(lambda cursor: self.sscan(name, cursor, match, count))

    async def sunion(self, keys: Arguments, *args: Argument) -> builtins.set[String]:
        """Returns the union of sets."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.members(await self.call("SUNION", *arguments.one_or_many(keys), *args))

    async def sunionstore(self, dest: Argument, keys: Arguments, *args: Argument) -> int:
        """Stores the union of sets, and returns its size."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("SUNIONSTORE", dest, *arguments.one_or_many(keys), *args)
        return reply

    async def bzpopmax(self, keys: Arguments, timeout: float | None = 0) -> tuple[String, String, float] | None:
        """Pops the highest member of the first key that has one. Waits up to `timeout` seconds; 0 is no limit."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.popped_member(await self.call(
            "BZPOPMAX", *arguments.one_or_many(keys), arguments.blocking_seconds(timeout),
        ))

    async def bzpopmin(self, keys: Arguments, timeout: float | None = 0) -> tuple[String, String, float] | None:
        """Pops the lowest member of the first key that has one. Waits up to `timeout` seconds; 0 is no limit."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.popped_member(await self.call(
            "BZPOPMIN", *arguments.one_or_many(keys), arguments.blocking_seconds(timeout),
        ))

    @overload
    async def zadd(
        self, name: Argument, mapping: Scores, nx: bool = False, xx: bool = False, ch: bool = False,
        incr: Literal[False] = False, gt: bool = False, lt: bool = False,
    ) -> int: ...
    @overload
    async def zadd(
        self, name: Argument, mapping: Scores, nx: bool = False, xx: bool = False, ch: bool = False, *, incr: Literal[True],
        gt: bool = False, lt: bool = False,
    ) -> float | None: ...
    @overload
    async def zadd(
        self, name: Argument, mapping: Scores, nx: bool = False, xx: bool = False, ch: bool = False, incr: bool = False,
        gt: bool = False, lt: bool = False,
    ) -> float | int | None: ...
    async def zadd(
        self, name: Argument, mapping: Scores, nx: bool = False, xx: bool = False, ch: bool = False, incr: bool = False,
        gt: bool = False, lt: bool = False,
    ) -> float | int | None:
        """Sets members' scores. Returns the number added, with `ch` the number changed, and with `incr` the new score."""
        if self._is_queueing:
            raise self._queueing_error()
        reply = await self.call(*argv.zadd(name, mapping, nx, xx, ch, incr, gt, lt))
        result: float | int | None = (
            replies.optional_score(reply) if incr else reply
        )
        return result

    async def zcard(self, name: Argument) -> int:
        """Returns the number of members of a sorted set."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("ZCARD", name)
        return reply

    async def zcount(self, name: Argument, min: Argument, max: Argument) -> int:
        """Returns the number of members between two scores."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("ZCOUNT", name, min, max)
        return reply

    @overload
    async def zdiff(self, keys: Arguments, withscores: Literal[False] = False) -> list[String]: ...
    @overload
    async def zdiff(self, keys: Arguments, withscores: Literal[True]) -> list[tuple[String, float]]: ...
    @overload
    async def zdiff(self, keys: Arguments, withscores: bool = False) -> list[tuple[String, float]] | list[String]: ...
    async def zdiff(self, keys: Arguments, withscores: bool = False) -> list[tuple[String, float]] | list[String]:
        """Returns the members of the first sorted set that are in none of the others."""
        if self._is_queueing:
            raise self._queueing_error()
        reply = await self.call(*argv.zdiff(keys, withscores))
        result: list[tuple[String, float]] | list[String] = (
            replies.scored(reply) if withscores else reply
        )
        return result

    async def zdiffstore(self, dest: Argument, keys: Arguments) -> int:
        """Stores the difference of sorted sets, and returns its size."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("ZDIFFSTORE", dest, *arguments.counted(keys))
        return reply

    async def zincrby(self, name: Argument, amount: float, value: Argument) -> float:
        """Adds to a member's score, and returns the new score."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.score(await self.call("ZINCRBY", name, amount, value))

    @overload
    async def zinter(
        self, keys: Weighted, aggregate: str | None = None, withscores: Literal[False] = False,
    ) -> list[String]: ...
    @overload
    async def zinter(
        self, keys: Weighted, aggregate: str | None = None, *, withscores: Literal[True],
    ) -> list[tuple[String, float]]: ...
    @overload
    async def zinter(
        self, keys: Weighted, aggregate: str | None = None, withscores: bool = False,
    ) -> list[tuple[String, float]] | list[String]: ...
    async def zinter(
        self, keys: Weighted, aggregate: str | None = None, withscores: bool = False,
    ) -> list[tuple[String, float]] | list[String]:
        """Returns the intersection of sorted sets."""
        if self._is_queueing:
            raise self._queueing_error()
        reply = await self.call(*argv.zinter(keys, aggregate, withscores))
        result: list[tuple[String, float]] | list[String] = (
            replies.scored(reply) if withscores else reply
        )
        return result

    async def zinterstore(self, dest: Argument, keys: Weighted, aggregate: str | None = None) -> int:
        """Stores the intersection of sorted sets, and returns its size."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call(*argv.zinterstore(dest, keys, aggregate))
        return reply

    async def zlexcount(self, name: Argument, min: Argument, max: Argument) -> int:
        """Returns the number of members in a lexicographic range."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("ZLEXCOUNT", name, min, max)
        return reply

    async def zmscore(self, key: Argument, members: Arguments) -> list[float | None]:
        """Returns the scores of members, in their order."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.scores(await self.call("ZMSCORE", key, *arguments.one_or_many(members)))

    async def zpopmax(self, name: Argument, count: int | None = None) -> list[tuple[String, float]]:
        """Pops the highest member, or up to `count`, with scores."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.scored(await self.call(*argv.zpopmax(name, count)))

    async def zpopmin(self, name: Argument, count: int | None = None) -> list[tuple[String, float]]:
        """Pops the lowest member, or up to `count`, with scores."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.scored(await self.call(*argv.zpopmin(name, count)))

    @overload
    async def zrandmember(self, key: Argument, count: None = None, withscores: Literal[False] = False) -> String | None: ...
    @overload
    async def zrandmember(
        self, key: Argument, count: int | None = None, *, withscores: Literal[True],
    ) -> list[tuple[String, float]]: ...
    @overload
    async def zrandmember(self, key: Argument, count: int, withscores: Literal[False] = False) -> list[String]: ...
    @overload
    async def zrandmember(
        self, key: Argument, count: int | None = None, withscores: bool = False,
    ) -> list[tuple[String, float]] | list[String] | String | None: ...
    async def zrandmember(
        self, key: Argument, count: int | None = None, withscores: bool = False,
    ) -> list[tuple[String, float]] | list[String] | String | None:
        """Returns a random member, or a list of `count` members."""
        if self._is_queueing:
            raise self._queueing_error()
        reply = await self.call(*argv.zrandmember(key, count, withscores))
        result: list[tuple[String, float]] | list[String] | String | None = (
            replies.scored(reply) if withscores else reply
        )
        return result

    @overload
    async def zrange(
        self, name: Argument, start: Argument, end: Argument, desc: bool = False, withscores: Literal[False] = False, *,
        byscore: bool = False, bylex: bool = False, offset: int | None = None, num: int | None = None,
    ) -> list[String]: ...
    @overload
    async def zrange(
        self, name: Argument, start: Argument, end: Argument, desc: bool = False, *, withscores: Literal[True],
        byscore: bool = False, bylex: bool = False, offset: int | None = None, num: int | None = None,
    ) -> list[tuple[String, float]]: ...
    @overload
    async def zrange(
        self, name: Argument, start: Argument, end: Argument, desc: bool = False, withscores: bool = False, *,
        byscore: bool = False, bylex: bool = False, offset: int | None = None, num: int | None = None,
    ) -> list[tuple[String, float]] | list[String]: ...
    async def zrange(
        self, name: Argument, start: Argument, end: Argument, desc: bool = False, withscores: bool = False, *,
        byscore: bool = False, bylex: bool = False, offset: int | None = None, num: int | None = None,
    ) -> list[tuple[String, float]] | list[String]:
        """Returns the members in a range of ranks, scores or names."""
        if self._is_queueing:
            raise self._queueing_error()
        reply = await self.call(*argv.zrange(name, start, end, desc, withscores, byscore, bylex, offset, num))
        result: list[tuple[String, float]] | list[String] = (
            replies.scored(reply) if withscores else reply
        )
        return result

    async def zrangebylex(
        self, name: Argument, min: Argument, max: Argument, start: int | None = None, num: int | None = None,
    ) -> list[String]:
        """Returns the members in a lexicographic range."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[String] = await self.call(*argv.zrangebylex(name, min, max, start, num))
        return reply

    @overload
    async def zrangebyscore(
        self, name: Argument, min: Argument, max: Argument, start: int | None = None, num: int | None = None,
        withscores: Literal[False] = False,
    ) -> list[String]: ...
    @overload
    async def zrangebyscore(
        self, name: Argument, min: Argument, max: Argument, start: int | None = None, num: int | None = None, *,
        withscores: Literal[True],
    ) -> list[tuple[String, float]]: ...
    @overload
    async def zrangebyscore(
        self, name: Argument, min: Argument, max: Argument, start: int | None = None, num: int | None = None,
        withscores: bool = False,
    ) -> list[tuple[String, float]] | list[String]: ...
    async def zrangebyscore(
        self, name: Argument, min: Argument, max: Argument, start: int | None = None, num: int | None = None,
        withscores: bool = False,
    ) -> list[tuple[String, float]] | list[String]:
        """Returns the members between two scores, lowest first."""
        if self._is_queueing:
            raise self._queueing_error()
        reply = await self.call(*argv.zrangebyscore(name, min, max, start, num, withscores))
        result: list[tuple[String, float]] | list[String] = (
            replies.scored(reply) if withscores else reply
        )
        return result

    async def zrangestore(
        self, dest: Argument, name: Argument, start: Argument, end: Argument, byscore: bool = False, bylex: bool = False,
        desc: bool = False, offset: int | None = None, num: int | None = None,
    ) -> int:
        """Stores a range of a sorted set, and returns its size."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call(*argv.zrangestore(dest, name, start, end, byscore, bylex, desc, offset, num))
        return reply

    async def zrank(self, name: Argument, value: Argument) -> int | None:
        """Returns a member's rank, counted from the lowest score."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int | None = await self.call("ZRANK", name, value)
        return reply

    async def zrem(self, name: Argument, *values: Argument) -> int:
        """Removes members from a sorted set, and returns the number removed."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("ZREM", name, *values)
        return reply

    async def zremrangebylex(self, name: Argument, min: Argument, max: Argument) -> int:
        """Removes the members in a lexicographic range, and returns their number."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("ZREMRANGEBYLEX", name, min, max)
        return reply

    async def zremrangebyrank(self, name: Argument, min: int, max: int) -> int:
        """Removes the members between two ranks, and returns their number."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("ZREMRANGEBYRANK", name, min, max)
        return reply

    async def zremrangebyscore(self, name: Argument, min: Argument, max: Argument) -> int:
        """Removes the members between two scores, and returns their number."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("ZREMRANGEBYSCORE", name, min, max)
        return reply

    @overload
    async def zrevrange(self, name: Argument, start: int, end: int, withscores: Literal[False] = False) -> list[String]: ...
    @overload
    async def zrevrange(
        self, name: Argument, start: int, end: int, withscores: Literal[True],
    ) -> list[tuple[String, float]]: ...
    @overload
    async def zrevrange(
        self, name: Argument, start: int, end: int, withscores: bool = False,
    ) -> list[tuple[String, float]] | list[String]: ...
    async def zrevrange(
        self, name: Argument, start: int, end: int, withscores: bool = False,
    ) -> list[tuple[String, float]] | list[String]:
        """Returns the members between two ranks, highest first."""
        if self._is_queueing:
            raise self._queueing_error()
        reply = await self.call(*argv.zrevrange(name, start, end, withscores))
        result: list[tuple[String, float]] | list[String] = (
            replies.scored(reply) if withscores else reply
        )
        return result

    @overload
    async def zrevrangebyscore(
        self, name: Argument, max: Argument, min: Argument, start: int | None = None, num: int | None = None,
        withscores: Literal[False] = False,
    ) -> list[String]: ...
    @overload
    async def zrevrangebyscore(
        self, name: Argument, max: Argument, min: Argument, start: int | None = None, num: int | None = None, *,
        withscores: Literal[True],
    ) -> list[tuple[String, float]]: ...
    @overload
    async def zrevrangebyscore(
        self, name: Argument, max: Argument, min: Argument, start: int | None = None, num: int | None = None,
        withscores: bool = False,
    ) -> list[tuple[String, float]] | list[String]: ...
    async def zrevrangebyscore(
        self, name: Argument, max: Argument, min: Argument, start: int | None = None, num: int | None = None,
        withscores: bool = False,
    ) -> list[tuple[String, float]] | list[String]:
        """Returns the members between two scores, highest first."""
        if self._is_queueing:
            raise self._queueing_error()
        reply = await self.call(*argv.zrevrangebyscore(name, max, min, start, num, withscores))
        result: list[tuple[String, float]] | list[String] = (
            replies.scored(reply) if withscores else reply
        )
        return result

    async def zrevrank(self, name: Argument, value: Argument) -> int | None:
        """Returns a member's rank, counted from the highest score."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int | None = await self.call("ZREVRANK", name, value)
        return reply

    async def zscan(
        self, name: Argument, cursor: int = 0, match: Argument | None = None, count: int | None = None,
    ) -> tuple[int, list[tuple[String, float]]]:
        """Returns the next cursor and a page of members with scores."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.scored_page(await self.call(*argv.zscan(name, cursor, match, count)))

    def zscan_iter(
        self, name: Argument, match: Argument | None = None, count: int | None = None,
    ) -> AsyncIterator[tuple[String, float]]:
        """Iterates over a sorted set's members with scores. A member may come more than once."""
        return _resumable.scan(lambda cursor: self.zscan(name, cursor, match, count))

    async def zscore(self, name: Argument, value: Argument) -> float | None:
        """Returns a member's score."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.optional_score(await self.call("ZSCORE", name, value))

    @overload
    async def zunion(
        self, keys: Weighted, aggregate: str | None = None, withscores: Literal[False] = False,
    ) -> list[String]: ...
    @overload
    async def zunion(
        self, keys: Weighted, aggregate: str | None = None, *, withscores: Literal[True],
    ) -> list[tuple[String, float]]: ...
    @overload
    async def zunion(
        self, keys: Weighted, aggregate: str | None = None, withscores: bool = False,
    ) -> list[tuple[String, float]] | list[String]: ...
    async def zunion(
        self, keys: Weighted, aggregate: str | None = None, withscores: bool = False,
    ) -> list[tuple[String, float]] | list[String]:
        """Returns the union of sorted sets."""
        if self._is_queueing:
            raise self._queueing_error()
        reply = await self.call(*argv.zunion(keys, aggregate, withscores))
        result: list[tuple[String, float]] | list[String] = (
            replies.scored(reply) if withscores else reply
        )
        return result

    async def zunionstore(self, dest: Argument, keys: Weighted, aggregate: str | None = None) -> int:
        """Stores the union of sorted sets, and returns its size."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call(*argv.zunionstore(dest, keys, aggregate))
        return reply

    async def xack(self, name: Argument, groupname: Argument, *ids: Argument) -> int:
        """Acknowledges entries, and returns how many were pending."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("XACK", name, groupname, *ids)
        return reply

    @overload
    async def xadd(
        self, name: Argument, fields: Pairs, id: Argument = "*", maxlen: int | None = None, approximate: bool = True,
        nomkstream: Literal[False] = False, minid: Argument | None = None, limit: int | None = None,
    ) -> String: ...
    @overload
    async def xadd(
        self, name: Argument, fields: Pairs, id: Argument = "*", maxlen: int | None = None, approximate: bool = True, *,
        nomkstream: Literal[True], minid: Argument | None = None, limit: int | None = None,
    ) -> String | None: ...
    @overload
    async def xadd(
        self, name: Argument, fields: Pairs, id: Argument = "*", maxlen: int | None = None, approximate: bool = True,
        nomkstream: bool = False, minid: Argument | None = None, limit: int | None = None,
    ) -> String | None: ...
    async def xadd(
        self, name: Argument, fields: Pairs, id: Argument = "*", maxlen: int | None = None, approximate: bool = True,
        nomkstream: bool = False, minid: Argument | None = None, limit: int | None = None,
    ) -> String | None:
        """Appends an entry to a stream, and returns its ID."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: String | None = await self.call(*argv.xadd(name, fields, id, maxlen, approximate, nomkstream, minid, limit))
        return reply

    @overload
    async def xautoclaim(
        self, name: Argument, groupname: Argument, consumername: Argument, min_idle_time: int, start_id: Argument = "0-0",
        count: int | None = None, justid: Literal[False] = False,
    ) -> list[Any]: ...
    @overload
    async def xautoclaim(
        self, name: Argument, groupname: Argument, consumername: Argument, min_idle_time: int, start_id: Argument = "0-0",
        count: int | None = None, *, justid: Literal[True],
    ) -> list[String]: ...
    @overload
    async def xautoclaim(
        self, name: Argument, groupname: Argument, consumername: Argument, min_idle_time: int, start_id: Argument = "0-0",
        count: int | None = None, justid: bool = False,
    ) -> list[String] | list[Any]: ...
    async def xautoclaim(
        self, name: Argument, groupname: Argument, consumername: Argument, min_idle_time: int, start_id: Argument = "0-0",
        count: int | None = None, justid: bool = False,
    ) -> list[String] | list[Any]:
        """Claims idle pending entries. Returns the next ID to start from, the entries, and the IDs of deleted ones."""
        if self._is_queueing:
            raise self._queueing_error()
        reply = await self.call(*argv.xautoclaim(name, groupname, consumername, min_idle_time, start_id, count, justid))
        result: list[String] | list[Any] = (
            replies.autoclaimed_ids(reply) if justid else replies.autoclaimed(reply)
        )
        return result

    @overload
    async def xclaim(
        self, name: Argument, groupname: Argument, consumername: Argument, min_idle_time: int, message_ids: Arguments,
        idle: int | None = None, time: int | datetime | None = None, retrycount: int | None = None, force: bool = False,
        justid: Literal[False] = False,
    ) -> list[tuple[String, dict[String, String]]]: ...
    @overload
    async def xclaim(
        self, name: Argument, groupname: Argument, consumername: Argument, min_idle_time: int, message_ids: Arguments,
        idle: int | None = None, time: int | datetime | None = None, retrycount: int | None = None, force: bool = False, *,
        justid: Literal[True],
    ) -> list[String]: ...
    @overload
    async def xclaim(
        self, name: Argument, groupname: Argument, consumername: Argument, min_idle_time: int, message_ids: Arguments,
        idle: int | None = None, time: int | datetime | None = None, retrycount: int | None = None, force: bool = False,
        justid: bool = False,
    ) -> list[String] | list[tuple[String, dict[String, String]]]: ...
    async def xclaim(
        self, name: Argument, groupname: Argument, consumername: Argument, min_idle_time: int, message_ids: Arguments,
        idle: int | None = None, time: int | datetime | None = None, retrycount: int | None = None, force: bool = False,
        justid: bool = False,
    ) -> list[String] | list[tuple[String, dict[String, String]]]:
        """Gives pending entries to a consumer, and returns them."""
        if self._is_queueing:
            raise self._queueing_error()
        reply = await self.call(
            *argv.xclaim(name, groupname, consumername, min_idle_time, message_ids, idle, time, retrycount, force, justid),
        )
        result: list[String] | list[tuple[String, dict[String, String]]] = (
            reply if justid else replies.entries(reply)
        )
        return result

    async def xdel(self, name: Argument, *ids: Argument) -> int:
        """Deletes entries, and returns the number deleted."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("XDEL", name, *ids)
        return reply

    async def xgroup_create(
        self, name: Argument, groupname: Argument, id: Argument = "$", mkstream: bool = False, entries_read: int | None = None,
    ) -> bool:
        """Creates a consumer group that reads the entries after `id`."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call(*argv.xgroup_create(name, groupname, id, mkstream, entries_read)))

    async def xgroup_createconsumer(self, name: Argument, groupname: Argument, consumername: Argument) -> int:
        """Creates a consumer. Returns 1 if it is new, and otherwise 0."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("XGROUP", "CREATECONSUMER", name, groupname, consumername)
        return reply

    async def xgroup_delconsumer(self, name: Argument, groupname: Argument, consumername: Argument) -> int:
        """Deletes a consumer, and returns the number of its pending entries."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("XGROUP", "DELCONSUMER", name, groupname, consumername)
        return reply

    async def xgroup_destroy(self, name: Argument, groupname: Argument) -> bool:
        """Deletes a consumer group, and returns whether it existed."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call("XGROUP", "DESTROY", name, groupname))

    async def xgroup_setid(self, name: Argument, groupname: Argument, id: Argument, entries_read: int | None = None) -> bool:
        """Sets a group's last delivered ID."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call(*argv.xgroup_setid(name, groupname, id, entries_read)))

    async def xinfo_consumers(self, name: Argument, groupname: Argument) -> list[dict[str, Any]]:
        """Describes the consumers of a group."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.infos(await self.call("XINFO", "CONSUMERS", name, groupname))

    async def xinfo_groups(self, name: Argument) -> list[dict[str, Any]]:
        """Describes the consumer groups of a stream."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.infos(await self.call("XINFO", "GROUPS", name))

    async def xinfo_stream(self, name: Argument) -> dict[str, Any]:
        """Describes a stream."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.stream_info(await self.call("XINFO", "STREAM", name))

    async def xlen(self, name: Argument) -> int:
        """Returns the number of entries of a stream."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("XLEN", name)
        return reply

    async def xpending(self, name: Argument, groupname: Argument) -> dict[str, Any]:
        """Returns a summary of a group's pending entries."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.pending(await self.call("XPENDING", name, groupname))

    async def xpending_range(
        self, name: Argument, groupname: Argument, min: Argument, max: Argument, count: int,
        consumername: Argument | None = None, idle: int | None = None,
    ) -> list[dict[str, Any]]:
        """Describes a group's pending entries between two IDs."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.deliveries(await self.call(*argv.xpending_range(name, groupname, min, max, count, consumername, idle)))

    async def xrange(
        self, name: Argument, min: Argument = "-", max: Argument = "+", count: int | None = None,
    ) -> list[tuple[String, dict[String, String]]]:
        """Returns the entries between two IDs, oldest first."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.entries(await self.call(*argv.xrange(name, min, max, count)))

    async def xread(self, streams: Pairs, count: int | None = None, block: int | None = None) -> list[list[Any]]:
        """Returns each stream's entries after an ID. Blocking is in milliseconds; 0 is no limit."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.streams(await self.call(*argv.xread(streams, count, block)))

    async def xreadgroup(
        self, groupname: Argument, consumername: Argument, streams: Pairs, count: int | None = None, block: int | None = None,
        noack: bool = False,
    ) -> list[list[Any]]:
        """Reads streams as a consumer of a group. The ID ">" asks for new entries."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.streams(await self.call(*argv.xreadgroup(groupname, consumername, streams, count, block, noack)))

    async def xrevrange(
        self, name: Argument, max: Argument = "+", min: Argument = "-", count: int | None = None,
    ) -> list[tuple[String, dict[String, String]]]:
        """Returns the entries between two IDs, newest first."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.entries(await self.call(*argv.xrevrange(name, max, min, count)))

    async def xtrim(
        self, name: Argument, maxlen: int | None = None, approximate: bool = True, minid: Argument | None = None,
        limit: int | None = None,
    ) -> int:
        """Deletes a stream's oldest entries, and returns the number deleted."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("XTRIM", name, *arguments.trim(maxlen, approximate, minid, limit))
        return reply

    async def publish(self, channel: Argument, message: Argument) -> int:
        """Publishes a message, and returns the number of subscribers that the server sent it to."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("PUBLISH", channel, message)
        return reply

    async def pubsub_channels(self, pattern: Argument = "*") -> list[String]:
        """Returns the channels that have subscribers."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[String] = await self.call("PUBSUB", "CHANNELS", pattern)
        return reply

    async def pubsub_numpat(self) -> int:
        """Returns the number of patterns that have subscribers."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("PUBSUB", "NUMPAT")
        return reply

    async def pubsub_numsub(self, *args: Argument) -> list[tuple[String, int]]:
        """Returns the number of subscribers of each channel."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.pairs(await self.call("PUBSUB", "NUMSUB", *args))

    async def pubsub_shardchannels(self, pattern: Argument = "*") -> list[String]:
        """Returns the shard channels that have subscribers."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: list[String] = await self.call("PUBSUB", "SHARDCHANNELS", pattern)
        return reply

    async def pubsub_shardnumsub(self, *args: Argument) -> list[tuple[String, int]]:
        """Returns the number of subscribers of each shard channel."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.pairs(await self.call("PUBSUB", "SHARDNUMSUB", *args))

    async def spublish(self, shard_channel: Argument, message: Argument) -> int:
        """Publishes a message to a shard channel, and returns the number of its subscribers."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("SPUBLISH", shard_channel, message)
        return reply

    async def pfadd(self, name: Argument, *values: Argument) -> int:
        """Adds elements to a distinct count. Returns 1 if its estimate may have changed, and otherwise 0."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("PFADD", name, *values)
        return reply

    async def pfcount(self, *sources: Argument) -> int:
        """Estimates the number of distinct elements that were added to any of the keys."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call("PFCOUNT", *sources)
        return reply

    async def pfmerge(self, dest: Argument, *sources: Argument) -> bool:
        """Adds the elements of other distinct counts to one."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call("PFMERGE", dest, *sources))

    async def geoadd(self, name: Argument, values: Arguments, nx: bool = False, xx: bool = False, ch: bool = False) -> int:
        """Adds places, each with its longitude, latitude and name. Returns the number of new ones."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: int = await self.call(*argv.geoadd(name, values, nx, xx, ch))
        return reply

    async def geodist(self, name: Argument, place1: Argument, place2: Argument, unit: str | None = None) -> float | None:
        """Returns the distance between two places, by default in metres."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.optional_score(await self.call(*argv.geodist(name, place1, place2, unit)))

    async def geopos(self, name: Argument, *values: Argument) -> list[tuple[float, float] | None]:
        """Returns the longitude and latitude of each place."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.positions(await self.call("GEOPOS", name, *values))

    async def geosearch(
        self, name: Argument, member: Argument | None = None, longitude: float | None = None, latitude: float | None = None,
        unit: str = "m", radius: float | None = None, width: float | None = None, height: float | None = None,
        sort: str | None = None, count: int | None = None, any: bool = False, withcoord: bool = False, withdist: bool = False,
        withhash: bool = False,
    ) -> list[Any]:
        """Returns the places within an area."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.places(await self.call(
            *argv.geosearch(name, member, longitude, latitude, unit, radius, width, height, sort, count, any, withcoord,
            withdist, withhash),
        ))

    async def eval(self, script: Argument, numkeys: int, *keys_and_args: Argument) -> Any:
        """Runs a Lua script, and returns its reply. A script object saves sending the source each time."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: Any = await self.call("EVAL", script, numkeys, *keys_and_args)
        return reply

    async def evalsha(self, sha: Argument, numkeys: int, *keys_and_args: Argument) -> Any:
        """Runs a loaded script. Unlike a script object, it fails with `NOSCRIPT` after a restart or a failover."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: Any = await self.call("EVALSHA", sha, numkeys, *keys_and_args)
        return reply

    async def fcall(self, function: Argument, numkeys: int, *keys_and_args: Argument) -> Any:
        """Calls a function of a loaded library, and returns its reply."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: Any = await self.call("FCALL", function, numkeys, *keys_and_args)
        return reply

    async def fcall_ro(self, function: Argument, numkeys: int, *keys_and_args: Argument) -> Any:
        """Calls a function that cannot write, which may go to a replica."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: Any = await self.call("FCALL_RO", function, numkeys, *keys_and_args)
        return reply

    async def function_load(self, code: Argument, replace: bool = False) -> String:
        """Loads a library of functions, on all primaries of a cluster, and returns its name."""
        if self._is_queueing:
            raise self._queueing_error()
        reply: String = await self.call(*argv.function_load(code, replace))
        return reply

    async def script_load(self, script: Argument) -> str:
        """Loads a script, on all nodes of a cluster, and returns its hash."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.text(await self.call("SCRIPT", "LOAD", script))

    async def flushall(self, asynchronous: bool = False) -> bool:
        """Deletes the keys of all databases, on all primaries of a cluster."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call(*argv.flushall(asynchronous)))

    async def flushdb(self, asynchronous: bool = False) -> bool:
        """Deletes the keys of this database, on all primaries of a cluster."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call(*argv.flushdb(asynchronous)))

    async def info(self, section: Argument | None = None, *args: Argument) -> dict[str, Any]:
        """Returns a server's statistics and settings."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.server_info(await self.call(*argv.info(section, args)))

    async def ping(self) -> bool:
        """Checks that the server answers, or all primaries of a cluster."""
        if self._is_queueing:
            raise self._queueing_error()
        return replies.boolean(await self.call("PING"))
