"""Builds the commands that have options."""

# Generated from xtask/commands.txt by `cargo xtask gen`. Do not edit.
# fmt: off

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from .. import arguments
from ..arguments import Argument, Arguments, Pairs, Scores, Weighted


def copy(source: Argument, destination: Argument, destination_db: int | None, replace: bool) -> list[Argument]:
    words: list[Argument] = ["COPY", source, destination]
    if destination_db is not None:
        words += ["DB", destination_db]
    if replace:
        words += ["REPLACE"]
    return words


def expire(name: Argument, time: int | timedelta, nx: bool, xx: bool, gt: bool, lt: bool) -> list[Argument]:
    if bool(nx) + bool(gt) + bool(lt) > 1:
        raise arguments.conflict("nx, gt, lt")
    if nx and xx:
        raise arguments.conflict("nx, xx")
    words: list[Argument] = ["EXPIRE", name, arguments.seconds(time)]
    if nx:
        words += ["NX"]
    if gt:
        words += ["GT"]
    if lt:
        words += ["LT"]
    if xx:
        words += ["XX"]
    return words


def expireat(name: Argument, when: int | datetime, nx: bool, xx: bool, gt: bool, lt: bool) -> list[Argument]:
    if bool(nx) + bool(gt) + bool(lt) > 1:
        raise arguments.conflict("nx, gt, lt")
    if nx and xx:
        raise arguments.conflict("nx, xx")
    words: list[Argument] = ["EXPIREAT", name, arguments.unix_seconds(when)]
    if nx:
        words += ["NX"]
    if gt:
        words += ["GT"]
    if lt:
        words += ["LT"]
    if xx:
        words += ["XX"]
    return words


def pexpire(name: Argument, time: int | timedelta, nx: bool, xx: bool, gt: bool, lt: bool) -> list[Argument]:
    if bool(nx) + bool(gt) + bool(lt) > 1:
        raise arguments.conflict("nx, gt, lt")
    if nx and xx:
        raise arguments.conflict("nx, xx")
    words: list[Argument] = ["PEXPIRE", name, arguments.milliseconds(time)]
    if nx:
        words += ["NX"]
    if gt:
        words += ["GT"]
    if lt:
        words += ["LT"]
    if xx:
        words += ["XX"]
    return words


def pexpireat(name: Argument, when: int | datetime, nx: bool, xx: bool, gt: bool, lt: bool) -> list[Argument]:
    if bool(nx) + bool(gt) + bool(lt) > 1:
        raise arguments.conflict("nx, gt, lt")
    if nx and xx:
        raise arguments.conflict("nx, xx")
    words: list[Argument] = ["PEXPIREAT", name, arguments.unix_milliseconds(when)]
    if nx:
        words += ["NX"]
    if gt:
        words += ["GT"]
    if lt:
        words += ["LT"]
    if xx:
        words += ["XX"]
    return words


def scan(cursor: int, match: Argument | None, count: int | None, _type: Argument | None) -> list[Argument]:
    words: list[Argument] = ["SCAN", cursor]
    if match is not None:
        words += ["MATCH", match]
    if count is not None:
        words += ["COUNT", count]
    if _type is not None:
        words += ["TYPE", _type]
    return words


def sort(
    name: Argument, start: int | None, num: int | None, by: Argument | None, get: Arguments | None, desc: bool, alpha: bool,
    store: Argument | None,
) -> list[Argument]:
    if start is not None and num is None:
        raise arguments.invalid("start needs num")
    if num is not None and start is None:
        raise arguments.invalid("num needs start")
    words: list[Argument] = ["SORT", name]
    if by is not None:
        words += ["BY", by]
    if start is not None and num is not None:
        words += ["LIMIT", start, num]
    if get is not None:
        words += [*arguments.sort_patterns(get)]
    if desc:
        words += ["DESC"]
    if alpha:
        words += ["ALPHA"]
    if store is not None:
        words += ["STORE", store]
    return words


def bitcount(key: Argument, start: int | None, end: int | None, mode: Argument | None) -> list[Argument]:
    if start is not None and end is None:
        raise arguments.invalid("start needs end")
    if end is not None and start is None:
        raise arguments.invalid("end needs start")
    if mode is not None and start is None:
        raise arguments.invalid("mode needs start")
    words: list[Argument] = ["BITCOUNT", key]
    if start is not None and end is not None:
        words += [start, end]
    if mode is not None:
        words += [mode]
    return words


def getex(
    name: Argument, ex: int | timedelta | None, px: int | timedelta | None, exat: int | datetime | None,
    pxat: int | datetime | None, persist: bool,
) -> list[Argument]:
    if (ex is not None) + (px is not None) + (exat is not None) + (pxat is not None) + bool(persist) > 1:
        raise arguments.conflict("ex, px, exat, pxat, persist")
    words: list[Argument] = ["GETEX", name]
    if ex is not None:
        words += ["EX", arguments.seconds(ex)]
    if px is not None:
        words += ["PX", arguments.milliseconds(px)]
    if exat is not None:
        words += ["EXAT", arguments.unix_seconds(exat)]
    if pxat is not None:
        words += ["PXAT", arguments.unix_milliseconds(pxat)]
    if persist:
        words += ["PERSIST"]
    return words


def set(
    name: Argument, value: Argument, ex: float | timedelta | None, px: int | timedelta | None, nx: bool, xx: bool,
    keepttl: bool, get: bool, exat: int | datetime | None, pxat: int | datetime | None,
) -> list[Argument]:
    if (ex is not None) + (px is not None) + (exat is not None) + (pxat is not None) + bool(keepttl) > 1:
        raise arguments.conflict("ex, px, exat, pxat, keepttl")
    if nx and xx:
        raise arguments.conflict("nx, xx")
    words: list[Argument] = ["SET", name, value]
    if ex is not None:
        words += ["PX", arguments.seconds_as_milliseconds(ex)]
    if px is not None:
        words += ["PX", arguments.milliseconds(px)]
    if exat is not None:
        words += ["EXAT", arguments.unix_seconds(exat)]
    if pxat is not None:
        words += ["PXAT", arguments.unix_milliseconds(pxat)]
    if keepttl:
        words += ["KEEPTTL"]
    if nx:
        words += ["NX"]
    if xx:
        words += ["XX"]
    if get:
        words += ["GET"]
    return words


def hexpire(
    name: Argument, seconds: int | timedelta, fields: Sequence[Argument], nx: bool, xx: bool, gt: bool, lt: bool,
) -> list[Argument]:
    if bool(nx) + bool(xx) + bool(gt) + bool(lt) > 1:
        raise arguments.conflict("nx, xx, gt, lt")
    words: list[Argument] = ["HEXPIRE", name, arguments.seconds(seconds)]
    if nx:
        words += ["NX"]
    if xx:
        words += ["XX"]
    if gt:
        words += ["GT"]
    if lt:
        words += ["LT"]
    words += ["FIELDS", *arguments.counted(fields)]
    return words


def hrandfield(key: Argument, count: int | None, withvalues: bool) -> list[Argument]:
    if withvalues and count is None:
        raise arguments.invalid("withvalues needs count")
    words: list[Argument] = ["HRANDFIELD", key]
    if count is not None:
        words += [count]
    if withvalues:
        words += ["WITHVALUES"]
    return words


def hscan(name: Argument, cursor: int, match: Argument | None, count: int | None) -> list[Argument]:
    words: list[Argument] = ["HSCAN", name, cursor]
    if match is not None:
        words += ["MATCH", match]
    if count is not None:
        words += ["COUNT", count]
    return words


def lpop(name: Argument, count: int | None) -> list[Argument]:
    words: list[Argument] = ["LPOP", name]
    if count is not None:
        words += [count]
    return words


def lpos(name: Argument, value: Argument, rank: int | None, count: int | None, maxlen: int | None) -> list[Argument]:
    words: list[Argument] = ["LPOS", name, value]
    if rank is not None:
        words += ["RANK", rank]
    if count is not None:
        words += ["COUNT", count]
    if maxlen is not None:
        words += ["MAXLEN", maxlen]
    return words


def rpop(name: Argument, count: int | None) -> list[Argument]:
    words: list[Argument] = ["RPOP", name]
    if count is not None:
        words += [count]
    return words


def spop(name: Argument, count: int | None) -> list[Argument]:
    words: list[Argument] = ["SPOP", name]
    if count is not None:
        words += [count]
    return words


def srandmember(name: Argument, number: int | None) -> list[Argument]:
    words: list[Argument] = ["SRANDMEMBER", name]
    if number is not None:
        words += [number]
    return words


def sscan(name: Argument, cursor: int, match: Argument | None, count: int | None) -> list[Argument]:
    words: list[Argument] = ["SSCAN", name, cursor]
    if match is not None:
        words += ["MATCH", match]
    if count is not None:
        words += ["COUNT", count]
    return words


def zadd(name: Argument, mapping: Scores, nx: bool, xx: bool, ch: bool, incr: bool, gt: bool, lt: bool) -> list[Argument]:
    if bool(nx) + bool(gt) + bool(lt) > 1:
        raise arguments.conflict("nx, gt, lt")
    if nx and xx:
        raise arguments.conflict("nx, xx")
    if ch and incr:
        raise arguments.conflict("ch, incr")
    words: list[Argument] = ["ZADD", name]
    if nx:
        words += ["NX"]
    if gt:
        words += ["GT"]
    if lt:
        words += ["LT"]
    if xx:
        words += ["XX"]
    if ch:
        words += ["CH"]
    if incr:
        words += ["INCR"]
    words += [*arguments.scores(mapping)]
    return words


def zdiff(keys: Arguments, withscores: bool) -> list[Argument]:
    words: list[Argument] = ["ZDIFF", *arguments.counted(keys)]
    if withscores:
        words += ["WITHSCORES"]
    return words


def zinter(keys: Weighted, aggregate: str | None, withscores: bool) -> list[Argument]:
    words: list[Argument] = ["ZINTER", *arguments.weighted(keys)]
    if aggregate is not None:
        words += ["AGGREGATE", aggregate]
    if withscores:
        words += ["WITHSCORES"]
    return words


def zinterstore(dest: Argument, keys: Weighted, aggregate: str | None) -> list[Argument]:
    words: list[Argument] = ["ZINTERSTORE", dest, *arguments.weighted(keys)]
    if aggregate is not None:
        words += ["AGGREGATE", aggregate]
    return words


def zpopmax(name: Argument, count: int | None) -> list[Argument]:
    words: list[Argument] = ["ZPOPMAX", name]
    if count is not None:
        words += [count]
    return words


def zpopmin(name: Argument, count: int | None) -> list[Argument]:
    words: list[Argument] = ["ZPOPMIN", name]
    if count is not None:
        words += [count]
    return words


def zrandmember(key: Argument, count: int | None, withscores: bool) -> list[Argument]:
    if withscores and count is None:
        raise arguments.invalid("withscores needs count")
    words: list[Argument] = ["ZRANDMEMBER", key]
    if count is not None:
        words += [count]
    if withscores:
        words += ["WITHSCORES"]
    return words


def zrange(
    name: Argument, start: Argument, end: Argument, desc: bool, withscores: bool, byscore: bool, bylex: bool,
    offset: int | None, num: int | None,
) -> list[Argument]:
    if byscore and bylex:
        raise arguments.conflict("byscore, bylex")
    if offset is not None and num is None:
        raise arguments.invalid("offset needs num")
    if num is not None and offset is None:
        raise arguments.invalid("num needs offset")
    words: list[Argument] = ["ZRANGE", name, start, end]
    if byscore:
        words += ["BYSCORE"]
    if bylex:
        words += ["BYLEX"]
    if desc:
        words += ["REV"]
    if offset is not None and num is not None:
        words += ["LIMIT", offset, num]
    if withscores:
        words += ["WITHSCORES"]
    return words


def zrangebylex(name: Argument, min: Argument, max: Argument, start: int | None, num: int | None) -> list[Argument]:
    if start is not None and num is None:
        raise arguments.invalid("start needs num")
    if num is not None and start is None:
        raise arguments.invalid("num needs start")
    words: list[Argument] = ["ZRANGEBYLEX", name, min, max]
    if start is not None and num is not None:
        words += ["LIMIT", start, num]
    return words


def zrangebyscore(
    name: Argument, min: Argument, max: Argument, start: int | None, num: int | None, withscores: bool,
) -> list[Argument]:
    if start is not None and num is None:
        raise arguments.invalid("start needs num")
    if num is not None and start is None:
        raise arguments.invalid("num needs start")
    words: list[Argument] = ["ZRANGEBYSCORE", name, min, max]
    if start is not None and num is not None:
        words += ["LIMIT", start, num]
    if withscores:
        words += ["WITHSCORES"]
    return words


def zrangestore(
    dest: Argument, name: Argument, start: Argument, end: Argument, byscore: bool, bylex: bool, desc: bool, offset: int | None,
    num: int | None,
) -> list[Argument]:
    if byscore and bylex:
        raise arguments.conflict("byscore, bylex")
    if offset is not None and num is None:
        raise arguments.invalid("offset needs num")
    if num is not None and offset is None:
        raise arguments.invalid("num needs offset")
    words: list[Argument] = ["ZRANGESTORE", dest, name, start, end]
    if byscore:
        words += ["BYSCORE"]
    if bylex:
        words += ["BYLEX"]
    if desc:
        words += ["REV"]
    if offset is not None and num is not None:
        words += ["LIMIT", offset, num]
    return words


def zrevrange(name: Argument, start: int, end: int, withscores: bool) -> list[Argument]:
    words: list[Argument] = ["ZREVRANGE", name, start, end]
    if withscores:
        words += ["WITHSCORES"]
    return words


def zrevrangebyscore(
    name: Argument, max: Argument, min: Argument, start: int | None, num: int | None, withscores: bool,
) -> list[Argument]:
    if start is not None and num is None:
        raise arguments.invalid("start needs num")
    if num is not None and start is None:
        raise arguments.invalid("num needs start")
    words: list[Argument] = ["ZREVRANGEBYSCORE", name, max, min]
    if start is not None and num is not None:
        words += ["LIMIT", start, num]
    if withscores:
        words += ["WITHSCORES"]
    return words


def zscan(name: Argument, cursor: int, match: Argument | None, count: int | None) -> list[Argument]:
    words: list[Argument] = ["ZSCAN", name, cursor]
    if match is not None:
        words += ["MATCH", match]
    if count is not None:
        words += ["COUNT", count]
    return words


def zunion(keys: Weighted, aggregate: str | None, withscores: bool) -> list[Argument]:
    words: list[Argument] = ["ZUNION", *arguments.weighted(keys)]
    if aggregate is not None:
        words += ["AGGREGATE", aggregate]
    if withscores:
        words += ["WITHSCORES"]
    return words


def zunionstore(dest: Argument, keys: Weighted, aggregate: str | None) -> list[Argument]:
    words: list[Argument] = ["ZUNIONSTORE", dest, *arguments.weighted(keys)]
    if aggregate is not None:
        words += ["AGGREGATE", aggregate]
    return words


def xadd(
    name: Argument, fields: Pairs, id: Argument, maxlen: int | None, approximate: bool, nomkstream: bool,
    minid: Argument | None, limit: int | None,
) -> list[Argument]:
    words: list[Argument] = ["XADD", name]
    if nomkstream:
        words += ["NOMKSTREAM"]
    words += [*arguments.trim(maxlen, approximate, minid, limit), id, *arguments.flatten(fields)]
    return words


def xautoclaim(
    name: Argument, groupname: Argument, consumername: Argument, min_idle_time: int, start_id: Argument, count: int | None,
    justid: bool,
) -> list[Argument]:
    words: list[Argument] = ["XAUTOCLAIM", name, groupname, consumername, min_idle_time, start_id]
    if count is not None:
        words += ["COUNT", count]
    if justid:
        words += ["JUSTID"]
    return words


def xclaim(
    name: Argument, groupname: Argument, consumername: Argument, min_idle_time: int, message_ids: Arguments, idle: int | None,
    time: int | datetime | None, retrycount: int | None, force: bool, justid: bool,
) -> list[Argument]:
    if idle is not None and time is not None:
        raise arguments.conflict("idle, time")
    words: list[Argument] = ["XCLAIM", name, groupname, consumername, min_idle_time, *arguments.one_or_many(message_ids)]
    if idle is not None:
        words += ["IDLE", idle]
    if time is not None:
        words += ["TIME", arguments.unix_milliseconds(time)]
    if retrycount is not None:
        words += ["RETRYCOUNT", retrycount]
    if force:
        words += ["FORCE"]
    if justid:
        words += ["JUSTID"]
    return words


def xgroup_create(
    name: Argument, groupname: Argument, id: Argument, mkstream: bool, entries_read: int | None,
) -> list[Argument]:
    words: list[Argument] = ["XGROUP", "CREATE", name, groupname, id]
    if mkstream:
        words += ["MKSTREAM"]
    if entries_read is not None:
        words += ["ENTRIESREAD", entries_read]
    return words


def xgroup_setid(name: Argument, groupname: Argument, id: Argument, entries_read: int | None) -> list[Argument]:
    words: list[Argument] = ["XGROUP", "SETID", name, groupname, id]
    if entries_read is not None:
        words += ["ENTRIESREAD", entries_read]
    return words


def xpending_range(
    name: Argument, groupname: Argument, min: Argument, max: Argument, count: int, consumername: Argument | None,
    idle: int | None,
) -> list[Argument]:
    words: list[Argument] = ["XPENDING", name, groupname]
    if idle is not None:
        words += ["IDLE", idle]
    words += [min, max, count]
    if consumername is not None:
        words += [consumername]
    return words


def xrange(name: Argument, min: Argument, max: Argument, count: int | None) -> list[Argument]:
    words: list[Argument] = ["XRANGE", name, min, max]
    if count is not None:
        words += ["COUNT", count]
    return words


def xread(streams: Pairs, count: int | None, block: int | None) -> list[Argument]:
    words: list[Argument] = ["XREAD"]
    if count is not None:
        words += ["COUNT", count]
    if block is not None:
        words += ["BLOCK", block]
    words += ["STREAMS", *arguments.streams(streams)]
    return words


def xreadgroup(
    groupname: Argument, consumername: Argument, streams: Pairs, count: int | None, block: int | None, noack: bool,
) -> list[Argument]:
    words: list[Argument] = ["XREADGROUP", "GROUP", groupname, consumername]
    if count is not None:
        words += ["COUNT", count]
    if block is not None:
        words += ["BLOCK", block]
    if noack:
        words += ["NOACK"]
    words += ["STREAMS", *arguments.streams(streams)]
    return words


def xrevrange(name: Argument, max: Argument, min: Argument, count: int | None) -> list[Argument]:
    words: list[Argument] = ["XREVRANGE", name, max, min]
    if count is not None:
        words += ["COUNT", count]
    return words


def geoadd(name: Argument, values: Arguments, nx: bool, xx: bool, ch: bool) -> list[Argument]:
    if nx and xx:
        raise arguments.conflict("nx, xx")
    words: list[Argument] = ["GEOADD", name]
    if nx:
        words += ["NX"]
    if xx:
        words += ["XX"]
    if ch:
        words += ["CH"]
    words += [*arguments.one_or_many(values)]
    return words


def geodist(name: Argument, place1: Argument, place2: Argument, unit: str | None) -> list[Argument]:
    words: list[Argument] = ["GEODIST", name, place1, place2]
    if unit is not None:
        words += [unit]
    return words


def geosearch(
    name: Argument, member: Argument | None, longitude: float | None, latitude: float | None, unit: str, radius: float | None,
    width: float | None, height: float | None, sort: str | None, count: int | None, any: bool, withcoord: bool, withdist: bool,
    withhash: bool,
) -> list[Argument]:
    if longitude is not None and latitude is None:
        raise arguments.invalid("longitude needs latitude")
    if latitude is not None and longitude is None:
        raise arguments.invalid("latitude needs longitude")
    if member is not None and longitude is not None:
        raise arguments.conflict("member, longitude")
    if width is not None and height is None:
        raise arguments.invalid("width needs height")
    if height is not None and width is None:
        raise arguments.invalid("height needs width")
    if radius is not None and width is not None:
        raise arguments.conflict("radius, width")
    words: list[Argument] = ["GEOSEARCH", name]
    if member is not None:
        words += ["FROMMEMBER", member]
    if longitude is not None and latitude is not None:
        words += ["FROMLONLAT", longitude, latitude]
    if radius is not None:
        words += ["BYRADIUS", radius]
    if width is not None and height is not None:
        words += ["BYBOX", width, height]
    words += [unit]
    if sort is not None:
        words += [sort]
    if count is not None:
        words += ["COUNT", count]
    if any:
        words += ["ANY"]
    if withcoord:
        words += ["WITHCOORD"]
    if withdist:
        words += ["WITHDIST"]
    if withhash:
        words += ["WITHHASH"]
    return words


def function_load(code: Argument, replace: bool) -> list[Argument]:
    words: list[Argument] = ["FUNCTION", "LOAD"]
    if replace:
        words += ["REPLACE"]
    words += [code]
    return words


def flushall(asynchronous: bool) -> list[Argument]:
    words: list[Argument] = ["FLUSHALL"]
    if asynchronous:
        words += ["ASYNC"]
    return words


def flushdb(asynchronous: bool) -> list[Argument]:
    words: list[Argument] = ["FLUSHDB"]
    if asynchronous:
        words += ["ASYNC"]
    return words


def info(section: Argument | None, args: Sequence[Argument]) -> list[Argument]:
    words: list[Argument] = ["INFO"]
    if section is not None:
        words += [section]
    words += [*args]
    return words
