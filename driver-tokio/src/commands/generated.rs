// Generated from xtask/commands.txt by `cargo xtask gen`. Do not edit.

use std::collections::HashMap;

use quorate::resp::{Argument, Value};

use super::{Autoclaimed, Command, Delivery, Entry, FromReply, Pending, Stream, arguments};
use crate::Redis;

/// The common commands. Await the [`Command`] to send it.
impl Redis {
    /// Copies a key, and returns whether it was copied.
    pub fn copy(&self, source: impl Argument, destination: impl Argument) -> Command<'_, bool, options::Copy> {
        Command::new(self).with(0, arguments::one("COPY")).with(1, arguments::one(source)).with(2, arguments::one(destination))
    }

    /// Returns the number of keys.
    pub fn dbsize(&self) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("DBSIZE"))
    }

    /// Deletes keys, and returns the number of keys deleted.
    pub fn del(&self, keys: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("DEL")).with(1, arguments::list(keys))
    }

    /// Returns how many of the keys exist.
    pub fn exists(&self, keys: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("EXISTS")).with(1, arguments::list(keys))
    }

    /// Sets a key's time to live in seconds, and returns whether it was set.
    pub fn expire(&self, key: impl Argument, seconds: u64) -> Command<'_, bool, options::Expire> {
        Command::new(self).with(0, arguments::one("EXPIRE")).with(1, arguments::one(key)).with(2, arguments::one(seconds))
    }

    /// Sets a key's expiry as a Unix time in seconds, and returns whether it was set.
    pub fn expireat(&self, key: impl Argument, when: u64) -> Command<'_, bool, options::ExpireAt> {
        Command::new(self).with(0, arguments::one("EXPIREAT")).with(1, arguments::one(key)).with(2, arguments::one(when))
    }

    /// Returns a key's expiry as a Unix time in seconds: -1 if it has none, -2 if the key is missing.
    pub fn expiretime(&self, key: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("EXPIRETIME")).with(1, arguments::one(key))
    }

    /// Returns all keys that match a pattern. It blocks the server meanwhile; prefer a scan.
    pub fn keys<T: FromReply>(&self, pattern: impl Argument) -> Command<'_, Vec<T>> {
        Command::new(self).with(0, arguments::one("KEYS")).with(1, arguments::one(pattern))
    }

    /// Removes a key's expiry, and returns whether it had one.
    pub fn persist(&self, key: impl Argument) -> Command<'_, bool> {
        Command::new(self).with(0, arguments::one("PERSIST")).with(1, arguments::one(key))
    }

    /// Sets a key's time to live in milliseconds, and returns whether it was set.
    pub fn pexpire(&self, key: impl Argument, milliseconds: u64) -> Command<'_, bool, options::PExpire> {
        Command::new(self).with(0, arguments::one("PEXPIRE")).with(1, arguments::one(key)).with(2, arguments::one(milliseconds))
    }

    /// Sets a key's expiry as a Unix time in milliseconds, and returns whether it was set.
    pub fn pexpireat(&self, key: impl Argument, when: u64) -> Command<'_, bool, options::PExpireAt> {
        Command::new(self).with(0, arguments::one("PEXPIREAT")).with(1, arguments::one(key)).with(2, arguments::one(when))
    }

    /// Returns a key's expiry as a Unix time in milliseconds: -1 if it has none, -2 if the key is missing.
    pub fn pexpiretime(&self, key: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("PEXPIRETIME")).with(1, arguments::one(key))
    }

    /// Returns a key's time to live in milliseconds: -1 if it has no expiry, -2 if the key is missing.
    pub fn pttl(&self, key: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("PTTL")).with(1, arguments::one(key))
    }

    /// Returns a random key, if there is any.
    pub fn randomkey<T: FromReply>(&self) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("RANDOMKEY"))
    }

    /// Renames a key, replacing any key with the new name.
    pub fn rename(&self, src: impl Argument, dst: impl Argument) -> Command<'_, ()> {
        Command::new(self).with(0, arguments::one("RENAME")).with(1, arguments::one(src)).with(2, arguments::one(dst))
    }

    /// Renames a key unless the new name exists, and returns whether it did.
    pub fn renamenx(&self, src: impl Argument, dst: impl Argument) -> Command<'_, bool> {
        Command::new(self).with(0, arguments::one("RENAMENX")).with(1, arguments::one(src)).with(2, arguments::one(dst))
    }

    /// Returns the next cursor and a page of keys. A scan starts and ends with cursor 0.
    pub fn scan<T: FromReply>(&self, cursor: u64) -> Command<'_, (u64, Vec<T>), options::Scan> {
        Command::new(self).with(0, arguments::one("SCAN")).with(1, arguments::one(cursor))
    }

    /// Sorts the elements of a list, a set or a sorted set.
    pub fn sort<T: FromReply>(&self, key: impl Argument) -> Command<'_, Vec<Option<T>>, options::Sort> {
        Command::new(self).with(0, arguments::one("SORT")).with(1, arguments::one(key))
    }

    /// Updates the keys' last access time, and returns how many exist.
    pub fn touch(&self, keys: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("TOUCH")).with(1, arguments::list(keys))
    }

    /// Returns a key's time to live in seconds: -1 if it has no expiry, -2 if the key is missing.
    pub fn ttl(&self, key: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("TTL")).with(1, arguments::one(key))
    }

    /// Returns the name of a key's type, or "none".
    pub fn key_type(&self, key: impl Argument) -> Command<'_, String> {
        Command::new(self).with(0, arguments::one("TYPE")).with(1, arguments::one(key))
    }

    /// Deletes keys, frees their memory in the background, and returns the number deleted.
    pub fn unlink(&self, keys: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("UNLINK")).with(1, arguments::list(keys))
    }

    /// Appends to a string, and returns its new length.
    pub fn append(&self, key: impl Argument, value: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("APPEND")).with(1, arguments::one(key)).with(2, arguments::one(value))
    }

    /// Returns the number of bits that are set.
    pub fn bitcount(&self, key: impl Argument) -> Command<'_, i64, options::BitCount> {
        Command::new(self).with(0, arguments::one("BITCOUNT")).with(1, arguments::one(key))
    }

    /// Stores a bitwise combination of strings, and returns its length in bytes.
    pub fn bitop(&self, operation: &str, dest: impl Argument, keys: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("BITOP")).with(1, arguments::one(operation)).with(2, arguments::one(dest)).with(3, arguments::list(keys))
    }

    /// Decrements an integer, and returns its new value.
    pub fn decr(&self, key: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("DECR")).with(1, arguments::one(key))
    }

    /// Subtracts from an integer, and returns its new value.
    pub fn decrby(&self, key: impl Argument, amount: i64) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("DECRBY")).with(1, arguments::one(key)).with(2, arguments::one(amount))
    }

    /// Returns the value of a key, if it exists.
    pub fn get<T: FromReply>(&self, key: impl Argument) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("GET")).with(1, arguments::one(key))
    }

    /// Returns the bit at an offset.
    pub fn getbit(&self, key: impl Argument, offset: i64) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("GETBIT")).with(1, arguments::one(key)).with(2, arguments::one(offset))
    }

    /// Deletes a key, and returns the value that it had.
    pub fn getdel<T: FromReply>(&self, key: impl Argument) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("GETDEL")).with(1, arguments::one(key))
    }

    /// Returns the value of a key, and changes its expiry.
    pub fn getex<T: FromReply>(&self, key: impl Argument) -> Command<'_, Option<T>, options::GetEx> {
        Command::new(self).with(0, arguments::one("GETEX")).with(1, arguments::one(key))
    }

    /// Returns the bytes of a string between two offsets, inclusive.
    pub fn getrange<T: FromReply>(&self, key: impl Argument, start: i64, end: i64) -> Command<'_, T> {
        Command::new(self).with(0, arguments::one("GETRANGE")).with(1, arguments::one(key)).with(2, arguments::one(start)).with(3, arguments::one(end))
    }

    /// Sets a key, and returns its previous value.
    pub fn getset<T: FromReply>(&self, key: impl Argument, value: impl Argument) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("GETSET")).with(1, arguments::one(key)).with(2, arguments::one(value))
    }

    /// Increments an integer, and returns its new value.
    pub fn incr(&self, key: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("INCR")).with(1, arguments::one(key))
    }

    /// Adds to an integer, and returns its new value.
    pub fn incrby(&self, key: impl Argument, amount: i64) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("INCRBY")).with(1, arguments::one(key)).with(2, arguments::one(amount))
    }

    /// Adds to a floating-point number, and returns its new value.
    pub fn incrbyfloat(&self, key: impl Argument, amount: f64) -> Command<'_, f64> {
        Command::new(self).with(0, arguments::one("INCRBYFLOAT")).with(1, arguments::one(key)).with(2, arguments::one(amount))
    }

    /// Returns the values of keys, in their order.
    pub fn mget<T: FromReply>(&self, keys: &[impl Argument]) -> Command<'_, Vec<Option<T>>> {
        Command::new(self).with(0, arguments::one("MGET")).with(1, arguments::list(keys))
    }

    /// Sets several keys.
    pub fn mset(&self, mapping: &[(impl Argument, impl Argument)]) -> Command<'_, ()> {
        Command::new(self).with(0, arguments::one("MSET")).with(1, arguments::pairs(mapping))
    }

    /// Sets several keys if none of them exists, and returns whether it did.
    pub fn msetnx(&self, mapping: &[(impl Argument, impl Argument)]) -> Command<'_, bool> {
        Command::new(self).with(0, arguments::one("MSETNX")).with(1, arguments::pairs(mapping))
    }

    /// Sets a key with a time to live in milliseconds.
    pub fn psetex(&self, key: impl Argument, time_ms: u64, value: impl Argument) -> Command<'_, ()> {
        Command::new(self).with(0, arguments::one("PSETEX")).with(1, arguments::one(key)).with(2, arguments::one(time_ms)).with(3, arguments::one(value))
    }

    /// Sets a key. Returns false if `nx` or `xx` prevented the write.
    pub fn set(&self, key: impl Argument, value: impl Argument) -> Command<'_, bool, options::Set> {
        Command::new(self).with(0, arguments::one("SET")).with(1, arguments::one(key)).with(2, arguments::one(value))
    }

    /// Sets the bit at an offset, and returns its previous value.
    pub fn setbit(&self, key: impl Argument, offset: i64, value: i64) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("SETBIT")).with(1, arguments::one(key)).with(2, arguments::one(offset)).with(3, arguments::one(value))
    }

    /// Sets a key with a time to live in seconds.
    pub fn setex(&self, key: impl Argument, time: u64, value: impl Argument) -> Command<'_, ()> {
        Command::new(self).with(0, arguments::one("SETEX")).with(1, arguments::one(key)).with(2, arguments::one(time)).with(3, arguments::one(value))
    }

    /// Sets a key unless it exists, and returns whether it did.
    pub fn setnx(&self, key: impl Argument, value: impl Argument) -> Command<'_, bool> {
        Command::new(self).with(0, arguments::one("SETNX")).with(1, arguments::one(key)).with(2, arguments::one(value))
    }

    /// Overwrites a string from an offset, and returns its new length.
    pub fn setrange(&self, key: impl Argument, offset: i64, value: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("SETRANGE")).with(1, arguments::one(key)).with(2, arguments::one(offset)).with(3, arguments::one(value))
    }

    /// Returns the length of a string in bytes.
    pub fn strlen(&self, key: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("STRLEN")).with(1, arguments::one(key))
    }

    /// Deletes fields, and returns the number deleted.
    pub fn hdel(&self, key: impl Argument, fields: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("HDEL")).with(1, arguments::one(key)).with(2, arguments::list(fields))
    }

    /// Returns whether a field exists.
    pub fn hexists(&self, key: impl Argument, field: impl Argument) -> Command<'_, bool> {
        Command::new(self).with(0, arguments::one("HEXISTS")).with(1, arguments::one(key)).with(2, arguments::one(field))
    }

    /// Sets fields' time to live in seconds (Redis 7.4, Valkey 9). Returns 1 for each that was set, and -2 if missing.
    pub fn hexpire(&self, key: impl Argument, fields: &[impl Argument], seconds: u64) -> Command<'_, Vec<i64>, options::HExpire> {
        Command::new(self).with(0, arguments::one("HEXPIRE")).with(1, arguments::one(key)).with(2, arguments::one(seconds)).with(4, arguments::one("FIELDS")).with(5, arguments::counted(fields))
    }

    /// Returns the value of a field, if it exists.
    pub fn hget<T: FromReply>(&self, key: impl Argument, field: impl Argument) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("HGET")).with(1, arguments::one(key)).with(2, arguments::one(field))
    }

    /// Returns all fields of a hash with their values.
    pub fn hgetall<T: FromReply>(&self, key: impl Argument) -> Command<'_, HashMap<String, T>> {
        Command::new(self).with(0, arguments::one("HGETALL")).with(1, arguments::one(key))
    }

    /// Adds to an integer field, and returns its new value.
    pub fn hincrby(&self, key: impl Argument, field: impl Argument, amount: i64) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("HINCRBY")).with(1, arguments::one(key)).with(2, arguments::one(field)).with(3, arguments::one(amount))
    }

    /// Adds to a floating-point field, and returns its new value.
    pub fn hincrbyfloat(&self, key: impl Argument, field: impl Argument, amount: f64) -> Command<'_, f64> {
        Command::new(self).with(0, arguments::one("HINCRBYFLOAT")).with(1, arguments::one(key)).with(2, arguments::one(field)).with(3, arguments::one(amount))
    }

    /// Returns the names of a hash's fields.
    pub fn hkeys<T: FromReply>(&self, key: impl Argument) -> Command<'_, Vec<T>> {
        Command::new(self).with(0, arguments::one("HKEYS")).with(1, arguments::one(key))
    }

    /// Returns the number of fields.
    pub fn hlen(&self, key: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("HLEN")).with(1, arguments::one(key))
    }

    /// Returns the values of fields, in their order.
    pub fn hmget<T: FromReply>(&self, key: impl Argument, fields: &[impl Argument]) -> Command<'_, Vec<Option<T>>> {
        Command::new(self).with(0, arguments::one("HMGET")).with(1, arguments::one(key)).with(2, arguments::list(fields))
    }

    /// Returns a random field.
    pub fn hrandfield<T: FromReply>(&self, key: impl Argument) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("HRANDFIELD")).with(1, arguments::one(key))
    }

    /// Returns random fields. A negative count allows repeats.
    pub fn hrandfield_count<T: FromReply>(&self, key: impl Argument, count: i64) -> Command<'_, Vec<T>> {
        Command::new(self).with(0, arguments::one("HRANDFIELD")).with(1, arguments::one(key)).with(2, arguments::one(count))
    }

    /// Returns random fields with their values.
    pub fn hrandfield_count_with_values<T: FromReply>(&self, key: impl Argument, count: i64) -> Command<'_, Vec<(String, T)>> {
        Command::new(self).with(0, arguments::one("HRANDFIELD")).with(1, arguments::one(key)).with(2, arguments::one(count)).with(3, arguments::one("WITHVALUES"))
    }

    /// Returns the next cursor and a page of fields with their values.
    pub fn hscan<T: FromReply>(&self, key: impl Argument, cursor: u64) -> Command<'_, (u64, Vec<(String, T)>), options::HScan> {
        Command::new(self).with(0, arguments::one("HSCAN")).with(1, arguments::one(key)).with(2, arguments::one(cursor))
    }

    /// Sets fields, and returns the number of new ones.
    pub fn hset(&self, key: impl Argument, fields: &[(impl Argument, impl Argument)]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("HSET")).with(1, arguments::one(key)).with(2, arguments::pairs(fields))
    }

    /// Sets a field unless it exists. Returns 1 if it did, and otherwise 0.
    pub fn hsetnx(&self, key: impl Argument, field: impl Argument, value: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("HSETNX")).with(1, arguments::one(key)).with(2, arguments::one(field)).with(3, arguments::one(value))
    }

    /// Returns the length of a field's value in bytes.
    pub fn hstrlen(&self, key: impl Argument, field: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("HSTRLEN")).with(1, arguments::one(key)).with(2, arguments::one(field))
    }

    /// Returns fields' time to live in seconds (Redis 7.4, Valkey 9): -1 without an expiry, -2 if missing.
    pub fn httl(&self, key: impl Argument, fields: &[impl Argument]) -> Command<'_, Vec<i64>> {
        Command::new(self).with(0, arguments::one("HTTL")).with(1, arguments::one(key)).with(2, arguments::one("FIELDS")).with(3, arguments::counted(fields))
    }

    /// Returns the values of a hash's fields.
    pub fn hvals<T: FromReply>(&self, key: impl Argument) -> Command<'_, Vec<T>> {
        Command::new(self).with(0, arguments::one("HVALS")).with(1, arguments::one(key))
    }

    /// Moves an element to another list and returns it. Waits up to `timeout` seconds; 0 is no limit.
    pub fn blmove<T: FromReply>(&self, source: impl Argument, destination: impl Argument, from: &str, to: &str, timeout: f64) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("BLMOVE")).with(1, arguments::one(source)).with(2, arguments::one(destination)).with(3, arguments::one(from)).with(4, arguments::one(to)).with(5, arguments::one(timeout))
    }

    /// Pops the head of the first list that has one. Waits up to `timeout` seconds; 0 is no limit.
    pub fn blpop<T: FromReply>(&self, keys: &[impl Argument], timeout: f64) -> Command<'_, Option<(String, T)>> {
        Command::new(self).with(0, arguments::one("BLPOP")).with(1, arguments::list(keys)).with(2, arguments::one(timeout))
    }

    /// Pops the tail of the first list that has one. Waits up to `timeout` seconds; 0 is no limit.
    pub fn brpop<T: FromReply>(&self, keys: &[impl Argument], timeout: f64) -> Command<'_, Option<(String, T)>> {
        Command::new(self).with(0, arguments::one("BRPOP")).with(1, arguments::list(keys)).with(2, arguments::one(timeout))
    }

    /// Moves a list's tail to another's head and returns it. Waits up to `timeout` seconds; 0 is no limit.
    pub fn brpoplpush<T: FromReply>(&self, src: impl Argument, dst: impl Argument, timeout: f64) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("BRPOPLPUSH")).with(1, arguments::one(src)).with(2, arguments::one(dst)).with(3, arguments::one(timeout))
    }

    /// Returns the element at an index.
    pub fn lindex<T: FromReply>(&self, key: impl Argument, index: i64) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("LINDEX")).with(1, arguments::one(key)).with(2, arguments::one(index))
    }

    /// Inserts before or after an element. Returns the new length, or -1 if that element is missing.
    pub fn linsert(&self, key: impl Argument, position: &str, pivot: impl Argument, value: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("LINSERT")).with(1, arguments::one(key)).with(2, arguments::one(position)).with(3, arguments::one(pivot)).with(4, arguments::one(value))
    }

    /// Returns the length of a list.
    pub fn llen(&self, key: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("LLEN")).with(1, arguments::one(key))
    }

    /// Moves an element to another list, and returns it.
    pub fn lmove<T: FromReply>(&self, source: impl Argument, destination: impl Argument, from: &str, to: &str) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("LMOVE")).with(1, arguments::one(source)).with(2, arguments::one(destination)).with(3, arguments::one(from)).with(4, arguments::one(to))
    }

    /// Pops the first element.
    pub fn lpop<T: FromReply>(&self, key: impl Argument) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("LPOP")).with(1, arguments::one(key))
    }

    /// Pops up to `count` elements from the head.
    pub fn lpop_count<T: FromReply>(&self, key: impl Argument, count: i64) -> Command<'_, Option<Vec<T>>> {
        Command::new(self).with(0, arguments::one("LPOP")).with(1, arguments::one(key)).with(2, arguments::one(count))
    }

    /// Returns the index of an element.
    pub fn lpos(&self, key: impl Argument, value: impl Argument) -> Command<'_, Option<i64>, options::LPos> {
        Command::new(self).with(0, arguments::one("LPOS")).with(1, arguments::one(key)).with(2, arguments::one(value))
    }

    /// Returns up to `count` indexes of an element; 0 is no limit.
    pub fn lpos_count(&self, key: impl Argument, value: impl Argument, count: i64) -> Command<'_, Vec<i64>, options::LPosCount> {
        Command::new(self).with(0, arguments::one("LPOS")).with(1, arguments::one(key)).with(2, arguments::one(value)).with(3, arguments::one("COUNT")).with(4, arguments::one(count))
    }

    /// Prepends elements, and returns the new length.
    pub fn lpush(&self, key: impl Argument, values: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("LPUSH")).with(1, arguments::one(key)).with(2, arguments::list(values))
    }

    /// Prepends elements if the list exists, and returns its length.
    pub fn lpushx(&self, key: impl Argument, values: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("LPUSHX")).with(1, arguments::one(key)).with(2, arguments::list(values))
    }

    /// Returns the elements between two indexes, inclusive.
    pub fn lrange<T: FromReply>(&self, key: impl Argument, start: i64, end: i64) -> Command<'_, Vec<T>> {
        Command::new(self).with(0, arguments::one("LRANGE")).with(1, arguments::one(key)).with(2, arguments::one(start)).with(3, arguments::one(end))
    }

    /// Removes up to `count` equal elements, or all for 0, and returns the number removed.
    pub fn lrem(&self, key: impl Argument, count: i64, value: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("LREM")).with(1, arguments::one(key)).with(2, arguments::one(count)).with(3, arguments::one(value))
    }

    /// Replaces the element at an index.
    pub fn lset(&self, key: impl Argument, index: i64, value: impl Argument) -> Command<'_, ()> {
        Command::new(self).with(0, arguments::one("LSET")).with(1, arguments::one(key)).with(2, arguments::one(index)).with(3, arguments::one(value))
    }

    /// Keeps only the elements between two indexes, inclusive.
    pub fn ltrim(&self, key: impl Argument, start: i64, end: i64) -> Command<'_, ()> {
        Command::new(self).with(0, arguments::one("LTRIM")).with(1, arguments::one(key)).with(2, arguments::one(start)).with(3, arguments::one(end))
    }

    /// Pops the last element.
    pub fn rpop<T: FromReply>(&self, key: impl Argument) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("RPOP")).with(1, arguments::one(key))
    }

    /// Pops up to `count` elements from the tail.
    pub fn rpop_count<T: FromReply>(&self, key: impl Argument, count: i64) -> Command<'_, Option<Vec<T>>> {
        Command::new(self).with(0, arguments::one("RPOP")).with(1, arguments::one(key)).with(2, arguments::one(count))
    }

    /// Moves a list's tail to another's head, and returns it.
    pub fn rpoplpush<T: FromReply>(&self, src: impl Argument, dst: impl Argument) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("RPOPLPUSH")).with(1, arguments::one(src)).with(2, arguments::one(dst))
    }

    /// Appends elements, and returns the new length.
    pub fn rpush(&self, key: impl Argument, values: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("RPUSH")).with(1, arguments::one(key)).with(2, arguments::list(values))
    }

    /// Appends elements if the list exists, and returns its length.
    pub fn rpushx(&self, key: impl Argument, values: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("RPUSHX")).with(1, arguments::one(key)).with(2, arguments::list(values))
    }

    /// Adds members, and returns the number of new ones.
    pub fn sadd(&self, key: impl Argument, values: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("SADD")).with(1, arguments::one(key)).with(2, arguments::list(values))
    }

    /// Returns the number of members of a set.
    pub fn scard(&self, key: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("SCARD")).with(1, arguments::one(key))
    }

    /// Returns the members of the first set that are in none of the others.
    pub fn sdiff<T: FromReply>(&self, keys: &[impl Argument]) -> Command<'_, Vec<T>> {
        Command::new(self).with(0, arguments::one("SDIFF")).with(1, arguments::list(keys))
    }

    /// Stores the difference of sets, and returns its size.
    pub fn sdiffstore(&self, dest: impl Argument, keys: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("SDIFFSTORE")).with(1, arguments::one(dest)).with(2, arguments::list(keys))
    }

    /// Returns the intersection of sets.
    pub fn sinter<T: FromReply>(&self, keys: &[impl Argument]) -> Command<'_, Vec<T>> {
        Command::new(self).with(0, arguments::one("SINTER")).with(1, arguments::list(keys))
    }

    /// Returns the size of the intersection of sets.
    pub fn sintercard(&self, keys: &[impl Argument]) -> Command<'_, i64, options::SInterCard> {
        Command::new(self).with(0, arguments::one("SINTERCARD")).with(1, arguments::counted(keys))
    }

    /// Stores the intersection of sets, and returns its size.
    pub fn sinterstore(&self, dest: impl Argument, keys: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("SINTERSTORE")).with(1, arguments::one(dest)).with(2, arguments::list(keys))
    }

    /// Returns 1 if a value is a member, and otherwise 0.
    pub fn sismember(&self, key: impl Argument, value: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("SISMEMBER")).with(1, arguments::one(key)).with(2, arguments::one(value))
    }

    /// Returns all members of a set.
    pub fn smembers<T: FromReply>(&self, key: impl Argument) -> Command<'_, Vec<T>> {
        Command::new(self).with(0, arguments::one("SMEMBERS")).with(1, arguments::one(key))
    }

    /// Returns 1 for each value that is a member, and 0 for the others.
    pub fn smismember(&self, key: impl Argument, values: &[impl Argument]) -> Command<'_, Vec<i64>> {
        Command::new(self).with(0, arguments::one("SMISMEMBER")).with(1, arguments::one(key)).with(2, arguments::list(values))
    }

    /// Moves a member to another set, and returns whether it was found.
    pub fn smove(&self, src: impl Argument, dst: impl Argument, value: impl Argument) -> Command<'_, bool> {
        Command::new(self).with(0, arguments::one("SMOVE")).with(1, arguments::one(src)).with(2, arguments::one(dst)).with(3, arguments::one(value))
    }

    /// Pops a random member.
    pub fn spop<T: FromReply>(&self, key: impl Argument) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("SPOP")).with(1, arguments::one(key))
    }

    /// Pops up to `count` random members.
    pub fn spop_count<T: FromReply>(&self, key: impl Argument, count: i64) -> Command<'_, Vec<T>> {
        Command::new(self).with(0, arguments::one("SPOP")).with(1, arguments::one(key)).with(2, arguments::one(count))
    }

    /// Returns a random member of a set.
    pub fn srandmember<T: FromReply>(&self, key: impl Argument) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("SRANDMEMBER")).with(1, arguments::one(key))
    }

    /// Returns random members of a set. A negative count allows repeats.
    pub fn srandmember_count<T: FromReply>(&self, key: impl Argument, count: i64) -> Command<'_, Vec<T>> {
        Command::new(self).with(0, arguments::one("SRANDMEMBER")).with(1, arguments::one(key)).with(2, arguments::one(count))
    }

    /// Removes members from a set, and returns the number removed.
    pub fn srem(&self, key: impl Argument, values: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("SREM")).with(1, arguments::one(key)).with(2, arguments::list(values))
    }

    /// Returns the next cursor and a page of members.
    pub fn sscan<T: FromReply>(&self, key: impl Argument, cursor: u64) -> Command<'_, (u64, Vec<T>), options::SScan> {
        Command::new(self).with(0, arguments::one("SSCAN")).with(1, arguments::one(key)).with(2, arguments::one(cursor))
    }

    /// Returns the union of sets.
    pub fn sunion<T: FromReply>(&self, keys: &[impl Argument]) -> Command<'_, Vec<T>> {
        Command::new(self).with(0, arguments::one("SUNION")).with(1, arguments::list(keys))
    }

    /// Stores the union of sets, and returns its size.
    pub fn sunionstore(&self, dest: impl Argument, keys: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("SUNIONSTORE")).with(1, arguments::one(dest)).with(2, arguments::list(keys))
    }

    /// Pops the highest member of the first key that has one. Waits up to `timeout` seconds; 0 is no limit.
    pub fn bzpopmax<T: FromReply>(&self, keys: &[impl Argument], timeout: f64) -> Command<'_, Option<(String, T, f64)>> {
        Command::new(self).with(0, arguments::one("BZPOPMAX")).with(1, arguments::list(keys)).with(2, arguments::one(timeout))
    }

    /// Pops the lowest member of the first key that has one. Waits up to `timeout` seconds; 0 is no limit.
    pub fn bzpopmin<T: FromReply>(&self, keys: &[impl Argument], timeout: f64) -> Command<'_, Option<(String, T, f64)>> {
        Command::new(self).with(0, arguments::one("BZPOPMIN")).with(1, arguments::list(keys)).with(2, arguments::one(timeout))
    }

    /// Sets members' scores. Returns the number added, or with `CH` the number changed.
    pub fn zadd(&self, key: impl Argument, members: &[(f64, impl Argument)]) -> Command<'_, i64, options::ZAdd> {
        Command::new(self).with(0, arguments::one("ZADD")).with(1, arguments::one(key)).with(9, arguments::pairs(members))
    }

    /// Returns the number of members of a sorted set.
    pub fn zcard(&self, key: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("ZCARD")).with(1, arguments::one(key))
    }

    /// Returns the number of members between two scores.
    pub fn zcount(&self, key: impl Argument, min: impl Argument, max: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("ZCOUNT")).with(1, arguments::one(key)).with(2, arguments::one(min)).with(3, arguments::one(max))
    }

    /// Returns the members of the first sorted set that are in none of the others.
    pub fn zdiff<T: FromReply>(&self, keys: &[impl Argument]) -> Command<'_, Vec<T>> {
        Command::new(self).with(0, arguments::one("ZDIFF")).with(1, arguments::counted(keys))
    }

    /// Returns the difference of sorted sets, with scores.
    pub fn zdiff_with_scores<T: FromReply>(&self, keys: &[impl Argument]) -> Command<'_, Vec<(T, f64)>> {
        Command::new(self).with(0, arguments::one("ZDIFF")).with(1, arguments::counted(keys)).with(2, arguments::one("WITHSCORES"))
    }

    /// Stores the difference of sorted sets, and returns its size.
    pub fn zdiffstore(&self, dest: impl Argument, keys: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("ZDIFFSTORE")).with(1, arguments::one(dest)).with(2, arguments::counted(keys))
    }

    /// Adds to a member's score, and returns the new score.
    pub fn zincrby(&self, key: impl Argument, amount: f64, value: impl Argument) -> Command<'_, f64> {
        Command::new(self).with(0, arguments::one("ZINCRBY")).with(1, arguments::one(key)).with(2, arguments::one(amount)).with(3, arguments::one(value))
    }

    /// Returns the intersection of sorted sets.
    pub fn zinter<T: FromReply>(&self, keys: &[impl Argument]) -> Command<'_, Vec<T>, options::ZInter> {
        Command::new(self).with(0, arguments::one("ZINTER")).with(1, arguments::counted(keys))
    }

    /// Returns the intersection of sorted sets, with scores.
    pub fn zinter_with_scores<T: FromReply>(&self, keys: &[impl Argument]) -> Command<'_, Vec<(T, f64)>, options::ZInterWithScores> {
        Command::new(self).with(0, arguments::one("ZINTER")).with(1, arguments::counted(keys)).with(3, arguments::one("WITHSCORES"))
    }

    /// Stores the intersection of sorted sets, and returns its size.
    pub fn zinterstore(&self, dest: impl Argument, keys: &[impl Argument]) -> Command<'_, i64, options::ZInterStore> {
        Command::new(self).with(0, arguments::one("ZINTERSTORE")).with(1, arguments::one(dest)).with(2, arguments::counted(keys))
    }

    /// Returns the number of members in a lexicographic range.
    pub fn zlexcount(&self, key: impl Argument, min: impl Argument, max: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("ZLEXCOUNT")).with(1, arguments::one(key)).with(2, arguments::one(min)).with(3, arguments::one(max))
    }

    /// Returns the scores of members, in their order.
    pub fn zmscore(&self, key: impl Argument, members: &[impl Argument]) -> Command<'_, Vec<Option<f64>>> {
        Command::new(self).with(0, arguments::one("ZMSCORE")).with(1, arguments::one(key)).with(2, arguments::list(members))
    }

    /// Pops the highest member, with its score.
    pub fn zpopmax<T: FromReply>(&self, key: impl Argument) -> Command<'_, Vec<(T, f64)>> {
        Command::new(self).with(0, arguments::one("ZPOPMAX")).with(1, arguments::one(key))
    }

    /// Pops up to `count` highest members, with scores.
    pub fn zpopmax_count<T: FromReply>(&self, key: impl Argument, count: i64) -> Command<'_, Vec<(T, f64)>> {
        Command::new(self).with(0, arguments::one("ZPOPMAX")).with(1, arguments::one(key)).with(2, arguments::one(count))
    }

    /// Pops the lowest member, with its score.
    pub fn zpopmin<T: FromReply>(&self, key: impl Argument) -> Command<'_, Vec<(T, f64)>> {
        Command::new(self).with(0, arguments::one("ZPOPMIN")).with(1, arguments::one(key))
    }

    /// Pops up to `count` lowest members, with scores.
    pub fn zpopmin_count<T: FromReply>(&self, key: impl Argument, count: i64) -> Command<'_, Vec<(T, f64)>> {
        Command::new(self).with(0, arguments::one("ZPOPMIN")).with(1, arguments::one(key)).with(2, arguments::one(count))
    }

    /// Returns a random member of a sorted set.
    pub fn zrandmember<T: FromReply>(&self, key: impl Argument) -> Command<'_, Option<T>> {
        Command::new(self).with(0, arguments::one("ZRANDMEMBER")).with(1, arguments::one(key))
    }

    /// Returns random members of a sorted set. A negative count allows repeats.
    pub fn zrandmember_count<T: FromReply>(&self, key: impl Argument, count: i64) -> Command<'_, Vec<T>> {
        Command::new(self).with(0, arguments::one("ZRANDMEMBER")).with(1, arguments::one(key)).with(2, arguments::one(count))
    }

    /// Returns random members, with scores.
    pub fn zrandmember_count_with_scores<T: FromReply>(&self, key: impl Argument, count: i64) -> Command<'_, Vec<(T, f64)>> {
        Command::new(self).with(0, arguments::one("ZRANDMEMBER")).with(1, arguments::one(key)).with(2, arguments::one(count)).with(3, arguments::one("WITHSCORES"))
    }

    /// Returns the members in a range of ranks, scores or names.
    pub fn zrange<T: FromReply>(&self, key: impl Argument, min: impl Argument, max: impl Argument) -> Command<'_, Vec<T>, options::ZRange> {
        Command::new(self).with(0, arguments::one("ZRANGE")).with(1, arguments::one(key)).with(2, arguments::one(min)).with(3, arguments::one(max))
    }

    /// Returns the members in a range of ranks or scores, with scores.
    pub fn zrange_with_scores<T: FromReply>(&self, key: impl Argument, min: impl Argument, max: impl Argument) -> Command<'_, Vec<(T, f64)>, options::ZRangeWithScores> {
        Command::new(self).with(0, arguments::one("ZRANGE")).with(1, arguments::one(key)).with(2, arguments::one(min)).with(3, arguments::one(max)).with(7, arguments::one("WITHSCORES"))
    }

    /// Returns the members in a lexicographic range.
    pub fn zrangebylex<T: FromReply>(&self, key: impl Argument, min: impl Argument, max: impl Argument) -> Command<'_, Vec<T>, options::ZRangeByLex> {
        Command::new(self).with(0, arguments::one("ZRANGEBYLEX")).with(1, arguments::one(key)).with(2, arguments::one(min)).with(3, arguments::one(max))
    }

    /// Returns the members between two scores, lowest first.
    pub fn zrangebyscore<T: FromReply>(&self, key: impl Argument, min: impl Argument, max: impl Argument) -> Command<'_, Vec<T>, options::ZRangeByScore> {
        Command::new(self).with(0, arguments::one("ZRANGEBYSCORE")).with(1, arguments::one(key)).with(2, arguments::one(min)).with(3, arguments::one(max))
    }

    /// Returns the members between two scores, with scores.
    pub fn zrangebyscore_with_scores<T: FromReply>(&self, key: impl Argument, min: impl Argument, max: impl Argument) -> Command<'_, Vec<(T, f64)>, options::ZRangeByScoreWithScores> {
        Command::new(self).with(0, arguments::one("ZRANGEBYSCORE")).with(1, arguments::one(key)).with(2, arguments::one(min)).with(3, arguments::one(max)).with(5, arguments::one("WITHSCORES"))
    }

    /// Stores a range of a sorted set, and returns its size.
    pub fn zrangestore(&self, dest: impl Argument, key: impl Argument, min: impl Argument, max: impl Argument) -> Command<'_, i64, options::ZRangeStore> {
        Command::new(self).with(0, arguments::one("ZRANGESTORE")).with(1, arguments::one(dest)).with(2, arguments::one(key)).with(3, arguments::one(min)).with(4, arguments::one(max))
    }

    /// Returns a member's rank, counted from the lowest score.
    pub fn zrank(&self, key: impl Argument, value: impl Argument) -> Command<'_, Option<i64>> {
        Command::new(self).with(0, arguments::one("ZRANK")).with(1, arguments::one(key)).with(2, arguments::one(value))
    }

    /// Removes members from a sorted set, and returns the number removed.
    pub fn zrem(&self, key: impl Argument, values: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("ZREM")).with(1, arguments::one(key)).with(2, arguments::list(values))
    }

    /// Removes the members in a lexicographic range, and returns their number.
    pub fn zremrangebylex(&self, key: impl Argument, min: impl Argument, max: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("ZREMRANGEBYLEX")).with(1, arguments::one(key)).with(2, arguments::one(min)).with(3, arguments::one(max))
    }

    /// Removes the members between two ranks, and returns their number.
    pub fn zremrangebyrank(&self, key: impl Argument, min: i64, max: i64) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("ZREMRANGEBYRANK")).with(1, arguments::one(key)).with(2, arguments::one(min)).with(3, arguments::one(max))
    }

    /// Removes the members between two scores, and returns their number.
    pub fn zremrangebyscore(&self, key: impl Argument, min: impl Argument, max: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("ZREMRANGEBYSCORE")).with(1, arguments::one(key)).with(2, arguments::one(min)).with(3, arguments::one(max))
    }

    /// Returns a member's rank, counted from the highest score.
    pub fn zrevrank(&self, key: impl Argument, value: impl Argument) -> Command<'_, Option<i64>> {
        Command::new(self).with(0, arguments::one("ZREVRANK")).with(1, arguments::one(key)).with(2, arguments::one(value))
    }

    /// Returns the next cursor and a page of members with scores.
    pub fn zscan<T: FromReply>(&self, key: impl Argument, cursor: u64) -> Command<'_, (u64, Vec<(T, f64)>), options::ZScan> {
        Command::new(self).with(0, arguments::one("ZSCAN")).with(1, arguments::one(key)).with(2, arguments::one(cursor))
    }

    /// Returns a member's score.
    pub fn zscore(&self, key: impl Argument, value: impl Argument) -> Command<'_, Option<f64>> {
        Command::new(self).with(0, arguments::one("ZSCORE")).with(1, arguments::one(key)).with(2, arguments::one(value))
    }

    /// Returns the union of sorted sets.
    pub fn zunion<T: FromReply>(&self, keys: &[impl Argument]) -> Command<'_, Vec<T>, options::ZUnion> {
        Command::new(self).with(0, arguments::one("ZUNION")).with(1, arguments::counted(keys))
    }

    /// Returns the union of sorted sets, with scores.
    pub fn zunion_with_scores<T: FromReply>(&self, keys: &[impl Argument]) -> Command<'_, Vec<(T, f64)>, options::ZUnionWithScores> {
        Command::new(self).with(0, arguments::one("ZUNION")).with(1, arguments::counted(keys)).with(3, arguments::one("WITHSCORES"))
    }

    /// Stores the union of sorted sets, and returns its size.
    pub fn zunionstore(&self, dest: impl Argument, keys: &[impl Argument]) -> Command<'_, i64, options::ZUnionStore> {
        Command::new(self).with(0, arguments::one("ZUNIONSTORE")).with(1, arguments::one(dest)).with(2, arguments::counted(keys))
    }

    /// Acknowledges entries, and returns how many were pending.
    pub fn xack(&self, key: impl Argument, group: impl Argument, ids: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("XACK")).with(1, arguments::one(key)).with(2, arguments::one(group)).with(3, arguments::list(ids))
    }

    /// Appends an entry to a stream, and returns its ID.
    pub fn xadd(&self, key: impl Argument, id: impl Argument, message: &[(impl Argument, impl Argument)]) -> Command<'_, String, options::XAdd> {
        Command::new(self).with(0, arguments::one("XADD")).with(1, arguments::one(key)).with(3, arguments::one(id)).with(4, arguments::pairs(message))
    }

    /// Claims idle pending entries. Returns the next ID to start from, the entries, and the IDs of deleted ones.
    pub fn xautoclaim<T: FromReply>(&self, key: impl Argument, group: impl Argument, consumer: impl Argument, min_idle_time: i64, start: impl Argument) -> Command<'_, Autoclaimed<Option<Entry<T>>>, options::XAutoClaim> {
        Command::new(self).with(0, arguments::one("XAUTOCLAIM")).with(1, arguments::one(key)).with(2, arguments::one(group)).with(3, arguments::one(consumer)).with(4, arguments::one(min_idle_time)).with(5, arguments::one(start))
    }

    /// Claims idle pending entries, and returns only their IDs.
    pub fn xautoclaim_just_id(&self, key: impl Argument, group: impl Argument, consumer: impl Argument, min_idle_time: i64, start: impl Argument) -> Command<'_, Autoclaimed<String>, options::XAutoClaimJustId> {
        Command::new(self).with(0, arguments::one("XAUTOCLAIM")).with(1, arguments::one(key)).with(2, arguments::one(group)).with(3, arguments::one(consumer)).with(4, arguments::one(min_idle_time)).with(5, arguments::one(start)).with(7, arguments::one("JUSTID"))
    }

    /// Gives pending entries to a consumer, and returns them.
    pub fn xclaim<T: FromReply>(&self, key: impl Argument, group: impl Argument, consumer: impl Argument, min_idle_time: i64, ids: &[impl Argument]) -> Command<'_, Vec<Option<Entry<T>>>, options::XClaim> {
        Command::new(self).with(0, arguments::one("XCLAIM")).with(1, arguments::one(key)).with(2, arguments::one(group)).with(3, arguments::one(consumer)).with(4, arguments::one(min_idle_time)).with(5, arguments::list(ids))
    }

    /// Gives pending entries to a consumer, and returns their IDs.
    pub fn xclaim_just_id(&self, key: impl Argument, group: impl Argument, consumer: impl Argument, min_idle_time: i64, ids: &[impl Argument]) -> Command<'_, Vec<String>, options::XClaimJustId> {
        Command::new(self).with(0, arguments::one("XCLAIM")).with(1, arguments::one(key)).with(2, arguments::one(group)).with(3, arguments::one(consumer)).with(4, arguments::one(min_idle_time)).with(5, arguments::list(ids)).with(11, arguments::one("JUSTID"))
    }

    /// Deletes entries, and returns the number deleted.
    pub fn xdel(&self, key: impl Argument, ids: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("XDEL")).with(1, arguments::one(key)).with(2, arguments::list(ids))
    }

    /// Creates a consumer group that reads the entries after `id`.
    pub fn xgroup_create(&self, key: impl Argument, group: impl Argument, id: impl Argument) -> Command<'_, (), options::XGroupCreate> {
        Command::new(self).with(0, arguments::one("XGROUP")).with(1, arguments::one("CREATE")).with(2, arguments::one(key)).with(3, arguments::one(group)).with(4, arguments::one(id))
    }

    /// Creates a consumer. Returns 1 if it is new, and otherwise 0.
    pub fn xgroup_createconsumer(&self, key: impl Argument, group: impl Argument, consumer: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("XGROUP")).with(1, arguments::one("CREATECONSUMER")).with(2, arguments::one(key)).with(3, arguments::one(group)).with(4, arguments::one(consumer))
    }

    /// Deletes a consumer, and returns the number of its pending entries.
    pub fn xgroup_delconsumer(&self, key: impl Argument, group: impl Argument, consumer: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("XGROUP")).with(1, arguments::one("DELCONSUMER")).with(2, arguments::one(key)).with(3, arguments::one(group)).with(4, arguments::one(consumer))
    }

    /// Deletes a consumer group, and returns whether it existed.
    pub fn xgroup_destroy(&self, key: impl Argument, group: impl Argument) -> Command<'_, bool> {
        Command::new(self).with(0, arguments::one("XGROUP")).with(1, arguments::one("DESTROY")).with(2, arguments::one(key)).with(3, arguments::one(group))
    }

    /// Sets a group's last delivered ID.
    pub fn xgroup_setid(&self, key: impl Argument, group: impl Argument, id: impl Argument) -> Command<'_, (), options::XGroupSetId> {
        Command::new(self).with(0, arguments::one("XGROUP")).with(1, arguments::one("SETID")).with(2, arguments::one(key)).with(3, arguments::one(group)).with(4, arguments::one(id))
    }

    /// Describes the consumers of a group.
    pub fn xinfo_consumers(&self, key: impl Argument, group: impl Argument) -> Command<'_, Vec<HashMap<String, Value>>> {
        Command::new(self).with(0, arguments::one("XINFO")).with(1, arguments::one("CONSUMERS")).with(2, arguments::one(key)).with(3, arguments::one(group))
    }

    /// Describes the consumer groups of a stream.
    pub fn xinfo_groups(&self, key: impl Argument) -> Command<'_, Vec<HashMap<String, Value>>> {
        Command::new(self).with(0, arguments::one("XINFO")).with(1, arguments::one("GROUPS")).with(2, arguments::one(key))
    }

    /// Describes a stream.
    pub fn xinfo_stream(&self, key: impl Argument) -> Command<'_, HashMap<String, Value>> {
        Command::new(self).with(0, arguments::one("XINFO")).with(1, arguments::one("STREAM")).with(2, arguments::one(key))
    }

    /// Returns the number of entries of a stream.
    pub fn xlen(&self, key: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("XLEN")).with(1, arguments::one(key))
    }

    /// Returns a summary of a group's pending entries.
    pub fn xpending(&self, key: impl Argument, group: impl Argument) -> Command<'_, Pending> {
        Command::new(self).with(0, arguments::one("XPENDING")).with(1, arguments::one(key)).with(2, arguments::one(group))
    }

    /// Describes a group's pending entries between two IDs.
    pub fn xpending_range(&self, key: impl Argument, group: impl Argument, min: impl Argument, max: impl Argument, count: i64) -> Command<'_, Vec<Delivery>, options::XPendingRange> {
        Command::new(self).with(0, arguments::one("XPENDING")).with(1, arguments::one(key)).with(2, arguments::one(group)).with(4, arguments::one(min)).with(5, arguments::one(max)).with(6, arguments::one(count))
    }

    /// Returns the entries between two IDs, oldest first.
    pub fn xrange<T: FromReply>(&self, key: impl Argument, min: impl Argument, max: impl Argument) -> Command<'_, Vec<Entry<T>>, options::XRange> {
        Command::new(self).with(0, arguments::one("XRANGE")).with(1, arguments::one(key)).with(2, arguments::one(min)).with(3, arguments::one(max))
    }

    /// Returns each stream's entries after an ID. Blocking is in milliseconds; 0 is no limit.
    pub fn xread<T: FromReply>(&self, streams: &[(impl Argument, impl Argument)]) -> Command<'_, Vec<Stream<T>>, options::XRead> {
        Command::new(self).with(0, arguments::one("XREAD")).with(3, arguments::one("STREAMS")).with(4, arguments::streams(streams))
    }

    /// Reads streams as a consumer of a group. The ID ">" asks for new entries.
    pub fn xreadgroup<T: FromReply>(&self, group: impl Argument, consumer: impl Argument, streams: &[(impl Argument, impl Argument)]) -> Command<'_, Vec<Stream<T>>, options::XReadGroup> {
        Command::new(self).with(0, arguments::one("XREADGROUP")).with(1, arguments::one("GROUP")).with(2, arguments::one(group)).with(3, arguments::one(consumer)).with(7, arguments::one("STREAMS")).with(8, arguments::streams(streams))
    }

    /// Returns the entries between two IDs, newest first.
    pub fn xrevrange<T: FromReply>(&self, key: impl Argument, max: impl Argument, min: impl Argument) -> Command<'_, Vec<Entry<T>>, options::XRevRange> {
        Command::new(self).with(0, arguments::one("XREVRANGE")).with(1, arguments::one(key)).with(2, arguments::one(max)).with(3, arguments::one(min))
    }

    /// Deletes a stream's oldest entries, and returns the number deleted.
    pub fn xtrim(&self, key: impl Argument, strategy: &str, threshold: impl Argument) -> Command<'_, i64, options::XTrim> {
        Command::new(self).with(0, arguments::one("XTRIM")).with(1, arguments::one(key)).with(2, arguments::one(strategy)).with(4, arguments::one(threshold))
    }

    /// Publishes a message, and returns the number of subscribers that the server sent it to.
    pub fn publish(&self, channel: impl Argument, message: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("PUBLISH")).with(1, arguments::one(channel)).with(2, arguments::one(message))
    }

    /// Returns the channels that have subscribers.
    pub fn pubsub_channels<T: FromReply>(&self) -> Command<'_, Vec<T>, options::PubSubChannels> {
        Command::new(self).with(0, arguments::one("PUBSUB")).with(1, arguments::one("CHANNELS"))
    }

    /// Returns the number of patterns that have subscribers.
    pub fn pubsub_numpat(&self) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("PUBSUB")).with(1, arguments::one("NUMPAT"))
    }

    /// Returns the number of subscribers of each channel.
    pub fn pubsub_numsub(&self) -> Command<'_, HashMap<String, i64>, options::PubSubNumSub> {
        Command::new(self).with(0, arguments::one("PUBSUB")).with(1, arguments::one("NUMSUB"))
    }

    /// Returns the shard channels that have subscribers.
    pub fn pubsub_shardchannels<T: FromReply>(&self) -> Command<'_, Vec<T>, options::PubSubShardChannels> {
        Command::new(self).with(0, arguments::one("PUBSUB")).with(1, arguments::one("SHARDCHANNELS"))
    }

    /// Returns the number of subscribers of each shard channel.
    pub fn pubsub_shardnumsub(&self) -> Command<'_, HashMap<String, i64>, options::PubSubShardNumSub> {
        Command::new(self).with(0, arguments::one("PUBSUB")).with(1, arguments::one("SHARDNUMSUB"))
    }

    /// Publishes a message to a shard channel, and returns the number of its subscribers.
    pub fn spublish(&self, channel: impl Argument, message: impl Argument) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("SPUBLISH")).with(1, arguments::one(channel)).with(2, arguments::one(message))
    }

    /// Adds elements to a distinct count. Returns 1 if its estimate may have changed, and otherwise 0.
    pub fn pfadd(&self, key: impl Argument, values: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("PFADD")).with(1, arguments::one(key)).with(2, arguments::list(values))
    }

    /// Estimates the number of distinct elements that were added to any of the keys.
    pub fn pfcount(&self, sources: &[impl Argument]) -> Command<'_, i64> {
        Command::new(self).with(0, arguments::one("PFCOUNT")).with(1, arguments::list(sources))
    }

    /// Adds the elements of other distinct counts to one.
    pub fn pfmerge(&self, dest: impl Argument, sources: &[impl Argument]) -> Command<'_, ()> {
        Command::new(self).with(0, arguments::one("PFMERGE")).with(1, arguments::one(dest)).with(2, arguments::list(sources))
    }

    /// Adds places, each with its longitude, latitude and name. Returns the number of new ones.
    pub fn geoadd(&self, key: impl Argument, places: &[(f64, f64, impl Argument)]) -> Command<'_, i64, options::GeoAdd> {
        Command::new(self).with(0, arguments::one("GEOADD")).with(1, arguments::one(key)).with(5, arguments::places(places))
    }

    /// Returns the distance between two places, by default in metres.
    pub fn geodist(&self, key: impl Argument, place1: impl Argument, place2: impl Argument) -> Command<'_, Option<f64>, options::GeoDist> {
        Command::new(self).with(0, arguments::one("GEODIST")).with(1, arguments::one(key)).with(2, arguments::one(place1)).with(3, arguments::one(place2))
    }

    /// Returns the places within an area.
    pub fn geosearch<T: FromReply>(&self, key: impl Argument, center: (f64, f64), within: (f64, &str)) -> Command<'_, Vec<T>, options::GeoSearch> {
        Command::new(self).with(0, arguments::one("GEOSEARCH")).with(1, arguments::one(key)).with(2, arguments::origin(center)).with(3, arguments::radius(within))
    }

    /// Loads a library of functions, on all primaries of a cluster, and returns its name.
    pub fn function_load<T: FromReply>(&self, code: impl Argument) -> Command<'_, T, options::FunctionLoad> {
        Command::new(self).with(0, arguments::one("FUNCTION")).with(1, arguments::one("LOAD")).with(3, arguments::one(code))
    }

    /// Loads a script, on all nodes of a cluster, and returns its hash.
    pub fn script_load(&self, script: impl Argument) -> Command<'_, String> {
        Command::new(self).with(0, arguments::one("SCRIPT")).with(1, arguments::one("LOAD")).with(2, arguments::one(script))
    }

    /// Deletes the keys of all databases, on all primaries of a cluster.
    pub fn flushall(&self) -> Command<'_, (), options::FlushAll> {
        Command::new(self).with(0, arguments::one("FLUSHALL"))
    }

    /// Deletes the keys of this database, on all primaries of a cluster.
    pub fn flushdb(&self) -> Command<'_, (), options::FlushDb> {
        Command::new(self).with(0, arguments::one("FLUSHDB"))
    }

    /// Checks that the server answers, or all primaries of a cluster.
    pub fn ping(&self) -> Command<'_, String, options::Ping> {
        Command::new(self).with(0, arguments::one("PING"))
    }
}

/// The options of [`copy`](crate::Redis::copy).
impl<T> Command<'_, T, options::Copy> {
    /// Adds `DB`.
    pub fn db(self, db: i64) -> Self { self.with(3, [arguments::one("DB"), arguments::one(db)].concat()) }
    /// Adds `REPLACE`.
    pub fn replace(self) -> Self { self.with(4, arguments::one("REPLACE")) }
}

/// The options of [`expire`](crate::Redis::expire).
impl<T> Command<'_, T, options::Expire> {
    /// Adds `NX`.
    pub fn nx(self) -> Self { self.with(3, arguments::one("NX")) }
    /// Adds `XX`.
    pub fn xx(self) -> Self { self.with(3, arguments::one("XX")) }
    /// Adds `GT`.
    pub fn gt(self) -> Self { self.with(3, arguments::one("GT")) }
    /// Adds `LT`.
    pub fn lt(self) -> Self { self.with(3, arguments::one("LT")) }
}

/// The options of [`expireat`](crate::Redis::expireat).
impl<T> Command<'_, T, options::ExpireAt> {
    /// Adds `NX`.
    pub fn nx(self) -> Self { self.with(3, arguments::one("NX")) }
    /// Adds `XX`.
    pub fn xx(self) -> Self { self.with(3, arguments::one("XX")) }
    /// Adds `GT`.
    pub fn gt(self) -> Self { self.with(3, arguments::one("GT")) }
    /// Adds `LT`.
    pub fn lt(self) -> Self { self.with(3, arguments::one("LT")) }
}

/// The options of [`pexpire`](crate::Redis::pexpire).
impl<T> Command<'_, T, options::PExpire> {
    /// Adds `NX`.
    pub fn nx(self) -> Self { self.with(3, arguments::one("NX")) }
    /// Adds `XX`.
    pub fn xx(self) -> Self { self.with(3, arguments::one("XX")) }
    /// Adds `GT`.
    pub fn gt(self) -> Self { self.with(3, arguments::one("GT")) }
    /// Adds `LT`.
    pub fn lt(self) -> Self { self.with(3, arguments::one("LT")) }
}

/// The options of [`pexpireat`](crate::Redis::pexpireat).
impl<T> Command<'_, T, options::PExpireAt> {
    /// Adds `NX`.
    pub fn nx(self) -> Self { self.with(3, arguments::one("NX")) }
    /// Adds `XX`.
    pub fn xx(self) -> Self { self.with(3, arguments::one("XX")) }
    /// Adds `GT`.
    pub fn gt(self) -> Self { self.with(3, arguments::one("GT")) }
    /// Adds `LT`.
    pub fn lt(self) -> Self { self.with(3, arguments::one("LT")) }
}

/// The options of [`scan`](crate::Redis::scan).
impl<T> Command<'_, T, options::Scan> {
    /// Adds `MATCH`.
    pub fn pattern(self, pattern: impl Argument) -> Self { self.with(2, [arguments::one("MATCH"), arguments::one(pattern)].concat()) }
    /// Adds `COUNT`.
    pub fn count(self, count: i64) -> Self { self.with(3, [arguments::one("COUNT"), arguments::one(count)].concat()) }
    /// Adds `TYPE`.
    pub fn key_type(self, key_type: impl Argument) -> Self { self.with(4, [arguments::one("TYPE"), arguments::one(key_type)].concat()) }
}

/// The options of [`sort`](crate::Redis::sort).
impl<T> Command<'_, T, options::Sort> {
    /// Adds `BY`.
    pub fn by(self, by: impl Argument) -> Self { self.with(2, [arguments::one("BY"), arguments::one(by)].concat()) }
    /// Adds `LIMIT`.
    pub fn limit(self, limit: (i64, i64)) -> Self { self.with(3, [arguments::one("LIMIT"), arguments::pair(limit)].concat()) }
    /// Adds `ASC`.
    pub fn asc(self) -> Self { self.with(5, arguments::one("ASC")) }
    /// Adds `DESC`.
    pub fn desc(self) -> Self { self.with(5, arguments::one("DESC")) }
    /// Adds `ALPHA`.
    pub fn alpha(self) -> Self { self.with(6, arguments::one("ALPHA")) }
}

/// The options of [`bitcount`](crate::Redis::bitcount).
impl<T> Command<'_, T, options::BitCount> {
    /// Adds `range`.
    pub fn range(self, range: (i64, i64)) -> Self { self.with(2, [arguments::pair(range)].concat()) }
}

/// The options of [`getex`](crate::Redis::getex).
impl<T> Command<'_, T, options::GetEx> {
    /// Adds `EX`.
    pub fn ex(self, ex: u64) -> Self { self.with(2, [arguments::one("EX"), arguments::one(ex)].concat()) }
    /// Adds `PX`.
    pub fn px(self, px: u64) -> Self { self.with(3, [arguments::one("PX"), arguments::one(px)].concat()) }
    /// Adds `EXAT`.
    pub fn exat(self, exat: u64) -> Self { self.with(4, [arguments::one("EXAT"), arguments::one(exat)].concat()) }
    /// Adds `PXAT`.
    pub fn pxat(self, pxat: u64) -> Self { self.with(5, [arguments::one("PXAT"), arguments::one(pxat)].concat()) }
    /// Adds `PERSIST`.
    pub fn persist(self) -> Self { self.with(6, arguments::one("PERSIST")) }
}

/// The options of [`set`](crate::Redis::set).
impl<T> Command<'_, T, options::Set> {
    /// Adds `EX`.
    pub fn ex(self, ex: u64) -> Self { self.with(4, [arguments::one("EX"), arguments::one(ex)].concat()) }
    /// Adds `PX`.
    pub fn px(self, px: u64) -> Self { self.with(5, [arguments::one("PX"), arguments::one(px)].concat()) }
    /// Adds `EXAT`.
    pub fn exat(self, exat: u64) -> Self { self.with(6, [arguments::one("EXAT"), arguments::one(exat)].concat()) }
    /// Adds `PXAT`.
    pub fn pxat(self, pxat: u64) -> Self { self.with(7, [arguments::one("PXAT"), arguments::one(pxat)].concat()) }
    /// Adds `KEEPTTL`.
    pub fn keepttl(self) -> Self { self.with(8, arguments::one("KEEPTTL")) }
    /// Adds `NX`.
    pub fn nx(self) -> Self { self.with(11, arguments::one("NX")) }
    /// Adds `XX`.
    pub fn xx(self) -> Self { self.with(12, arguments::one("XX")) }
}

/// The options of [`hexpire`](crate::Redis::hexpire).
impl<T> Command<'_, T, options::HExpire> {
    /// Adds `NX`.
    pub fn nx(self) -> Self { self.with(3, arguments::one("NX")) }
    /// Adds `XX`.
    pub fn xx(self) -> Self { self.with(3, arguments::one("XX")) }
    /// Adds `GT`.
    pub fn gt(self) -> Self { self.with(3, arguments::one("GT")) }
    /// Adds `LT`.
    pub fn lt(self) -> Self { self.with(3, arguments::one("LT")) }
}

/// The options of [`hscan`](crate::Redis::hscan).
impl<T> Command<'_, T, options::HScan> {
    /// Adds `MATCH`.
    pub fn pattern(self, pattern: impl Argument) -> Self { self.with(3, [arguments::one("MATCH"), arguments::one(pattern)].concat()) }
    /// Adds `COUNT`.
    pub fn count(self, count: i64) -> Self { self.with(4, [arguments::one("COUNT"), arguments::one(count)].concat()) }
}

/// The options of [`lpos`](crate::Redis::lpos).
impl<T> Command<'_, T, options::LPos> {
    /// Adds `RANK`.
    pub fn rank(self, rank: i64) -> Self { self.with(3, [arguments::one("RANK"), arguments::one(rank)].concat()) }
    /// Adds `MAXLEN`.
    pub fn maxlen(self, maxlen: i64) -> Self { self.with(4, [arguments::one("MAXLEN"), arguments::one(maxlen)].concat()) }
}

/// The options of [`lpos_count`](crate::Redis::lpos_count).
impl<T> Command<'_, T, options::LPosCount> {
    /// Adds `RANK`.
    pub fn rank(self, rank: i64) -> Self { self.with(5, [arguments::one("RANK"), arguments::one(rank)].concat()) }
    /// Adds `MAXLEN`.
    pub fn maxlen(self, maxlen: i64) -> Self { self.with(6, [arguments::one("MAXLEN"), arguments::one(maxlen)].concat()) }
}

/// The options of [`sintercard`](crate::Redis::sintercard).
impl<T> Command<'_, T, options::SInterCard> {
    /// Adds `LIMIT`.
    pub fn limit(self, limit: i64) -> Self { self.with(2, [arguments::one("LIMIT"), arguments::one(limit)].concat()) }
}

/// The options of [`sscan`](crate::Redis::sscan).
impl<T> Command<'_, T, options::SScan> {
    /// Adds `MATCH`.
    pub fn pattern(self, pattern: impl Argument) -> Self { self.with(3, [arguments::one("MATCH"), arguments::one(pattern)].concat()) }
    /// Adds `COUNT`.
    pub fn count(self, count: i64) -> Self { self.with(4, [arguments::one("COUNT"), arguments::one(count)].concat()) }
}

/// The options of [`zadd`](crate::Redis::zadd).
impl<T> Command<'_, T, options::ZAdd> {
    /// Adds `NX`.
    pub fn nx(self) -> Self { self.with(3, arguments::one("NX")) }
    /// Adds `XX`.
    pub fn xx(self) -> Self { self.with(4, arguments::one("XX")) }
    /// Adds `GT`.
    pub fn gt(self) -> Self { self.with(6, arguments::one("GT")) }
    /// Adds `LT`.
    pub fn lt(self) -> Self { self.with(7, arguments::one("LT")) }
    /// Adds `CH`.
    pub fn ch(self) -> Self { self.with(8, arguments::one("CH")) }
}

/// The options of [`zinter`](crate::Redis::zinter).
impl<T> Command<'_, T, options::ZInter> {
    /// Adds `AGGREGATE`.
    pub fn aggregate(self, aggregate: &str) -> Self { self.with(2, [arguments::one("AGGREGATE"), arguments::one(aggregate)].concat()) }
}

/// The options of [`zinter_with_scores`](crate::Redis::zinter_with_scores).
impl<T> Command<'_, T, options::ZInterWithScores> {
    /// Adds `AGGREGATE`.
    pub fn aggregate(self, aggregate: &str) -> Self { self.with(2, [arguments::one("AGGREGATE"), arguments::one(aggregate)].concat()) }
}

/// The options of [`zinterstore`](crate::Redis::zinterstore).
impl<T> Command<'_, T, options::ZInterStore> {
    /// Adds `AGGREGATE`.
    pub fn aggregate(self, aggregate: &str) -> Self { self.with(3, [arguments::one("AGGREGATE"), arguments::one(aggregate)].concat()) }
}

/// The options of [`zrange`](crate::Redis::zrange).
impl<T> Command<'_, T, options::ZRange> {
    /// Adds `BYSCORE`.
    pub fn byscore(self) -> Self { self.with(4, arguments::one("BYSCORE")) }
    /// Adds `BYLEX`.
    pub fn bylex(self) -> Self { self.with(4, arguments::one("BYLEX")) }
    /// Adds `REV`.
    pub fn rev(self) -> Self { self.with(5, arguments::one("REV")) }
    /// Adds `LIMIT`.
    pub fn limit(self, limit: (i64, i64)) -> Self { self.with(6, [arguments::one("LIMIT"), arguments::pair(limit)].concat()) }
}

/// The options of [`zrange_with_scores`](crate::Redis::zrange_with_scores).
impl<T> Command<'_, T, options::ZRangeWithScores> {
    /// Adds `BYSCORE`.
    pub fn byscore(self) -> Self { self.with(4, arguments::one("BYSCORE")) }
    /// Adds `BYLEX`.
    pub fn bylex(self) -> Self { self.with(4, arguments::one("BYLEX")) }
    /// Adds `REV`.
    pub fn rev(self) -> Self { self.with(5, arguments::one("REV")) }
    /// Adds `LIMIT`.
    pub fn limit(self, limit: (i64, i64)) -> Self { self.with(6, [arguments::one("LIMIT"), arguments::pair(limit)].concat()) }
}

/// The options of [`zrangebylex`](crate::Redis::zrangebylex).
impl<T> Command<'_, T, options::ZRangeByLex> {
    /// Adds `LIMIT`.
    pub fn limit(self, limit: (i64, i64)) -> Self { self.with(4, [arguments::one("LIMIT"), arguments::pair(limit)].concat()) }
}

/// The options of [`zrangebyscore`](crate::Redis::zrangebyscore).
impl<T> Command<'_, T, options::ZRangeByScore> {
    /// Adds `LIMIT`.
    pub fn limit(self, limit: (i64, i64)) -> Self { self.with(4, [arguments::one("LIMIT"), arguments::pair(limit)].concat()) }
}

/// The options of [`zrangebyscore_with_scores`](crate::Redis::zrangebyscore_with_scores).
impl<T> Command<'_, T, options::ZRangeByScoreWithScores> {
    /// Adds `LIMIT`.
    pub fn limit(self, limit: (i64, i64)) -> Self { self.with(4, [arguments::one("LIMIT"), arguments::pair(limit)].concat()) }
}

/// The options of [`zrangestore`](crate::Redis::zrangestore).
impl<T> Command<'_, T, options::ZRangeStore> {
    /// Adds `BYSCORE`.
    pub fn byscore(self) -> Self { self.with(5, arguments::one("BYSCORE")) }
    /// Adds `BYLEX`.
    pub fn bylex(self) -> Self { self.with(5, arguments::one("BYLEX")) }
    /// Adds `REV`.
    pub fn rev(self) -> Self { self.with(6, arguments::one("REV")) }
    /// Adds `LIMIT`.
    pub fn limit(self, limit: (i64, i64)) -> Self { self.with(7, [arguments::one("LIMIT"), arguments::pair(limit)].concat()) }
}

/// The options of [`zscan`](crate::Redis::zscan).
impl<T> Command<'_, T, options::ZScan> {
    /// Adds `MATCH`.
    pub fn pattern(self, pattern: impl Argument) -> Self { self.with(3, [arguments::one("MATCH"), arguments::one(pattern)].concat()) }
    /// Adds `COUNT`.
    pub fn count(self, count: i64) -> Self { self.with(4, [arguments::one("COUNT"), arguments::one(count)].concat()) }
}

/// The options of [`zunion`](crate::Redis::zunion).
impl<T> Command<'_, T, options::ZUnion> {
    /// Adds `AGGREGATE`.
    pub fn aggregate(self, aggregate: &str) -> Self { self.with(2, [arguments::one("AGGREGATE"), arguments::one(aggregate)].concat()) }
}

/// The options of [`zunion_with_scores`](crate::Redis::zunion_with_scores).
impl<T> Command<'_, T, options::ZUnionWithScores> {
    /// Adds `AGGREGATE`.
    pub fn aggregate(self, aggregate: &str) -> Self { self.with(2, [arguments::one("AGGREGATE"), arguments::one(aggregate)].concat()) }
}

/// The options of [`zunionstore`](crate::Redis::zunionstore).
impl<T> Command<'_, T, options::ZUnionStore> {
    /// Adds `AGGREGATE`.
    pub fn aggregate(self, aggregate: &str) -> Self { self.with(3, [arguments::one("AGGREGATE"), arguments::one(aggregate)].concat()) }
}

/// The options of [`xadd`](crate::Redis::xadd).
impl<T> Command<'_, T, options::XAdd> {
    /// Adds `TRIM`.
    pub fn trim(self, trim: u64) -> Self { self.with(2, [arguments::max_length(trim)].concat()) }
}

/// The options of [`xautoclaim`](crate::Redis::xautoclaim).
impl<T> Command<'_, T, options::XAutoClaim> {
    /// Adds `COUNT`.
    pub fn count(self, count: i64) -> Self { self.with(6, [arguments::one("COUNT"), arguments::one(count)].concat()) }
}

/// The options of [`xautoclaim_just_id`](crate::Redis::xautoclaim_just_id).
impl<T> Command<'_, T, options::XAutoClaimJustId> {
    /// Adds `COUNT`.
    pub fn count(self, count: i64) -> Self { self.with(6, [arguments::one("COUNT"), arguments::one(count)].concat()) }
}

/// The options of [`xclaim`](crate::Redis::xclaim).
impl<T> Command<'_, T, options::XClaim> {
    /// Adds `IDLE`.
    pub fn idle(self, idle: i64) -> Self { self.with(6, [arguments::one("IDLE"), arguments::one(idle)].concat()) }
    /// Adds `TIME`.
    pub fn time(self, time: u64) -> Self { self.with(7, [arguments::one("TIME"), arguments::one(time)].concat()) }
    /// Adds `RETRYCOUNT`.
    pub fn retrycount(self, retrycount: i64) -> Self { self.with(8, [arguments::one("RETRYCOUNT"), arguments::one(retrycount)].concat()) }
    /// Adds `FORCE`.
    pub fn force(self) -> Self { self.with(9, arguments::one("FORCE")) }
    /// Adds `LASTID`.
    pub fn lastid(self, lastid: impl Argument) -> Self { self.with(10, [arguments::one("LASTID"), arguments::one(lastid)].concat()) }
}

/// The options of [`xclaim_just_id`](crate::Redis::xclaim_just_id).
impl<T> Command<'_, T, options::XClaimJustId> {
    /// Adds `IDLE`.
    pub fn idle(self, idle: i64) -> Self { self.with(6, [arguments::one("IDLE"), arguments::one(idle)].concat()) }
    /// Adds `TIME`.
    pub fn time(self, time: u64) -> Self { self.with(7, [arguments::one("TIME"), arguments::one(time)].concat()) }
    /// Adds `RETRYCOUNT`.
    pub fn retrycount(self, retrycount: i64) -> Self { self.with(8, [arguments::one("RETRYCOUNT"), arguments::one(retrycount)].concat()) }
    /// Adds `FORCE`.
    pub fn force(self) -> Self { self.with(9, arguments::one("FORCE")) }
    /// Adds `LASTID`.
    pub fn lastid(self, lastid: impl Argument) -> Self { self.with(10, [arguments::one("LASTID"), arguments::one(lastid)].concat()) }
}

/// The options of [`xgroup_create`](crate::Redis::xgroup_create).
impl<T> Command<'_, T, options::XGroupCreate> {
    /// Adds `MKSTREAM`.
    pub fn mkstream(self) -> Self { self.with(5, arguments::one("MKSTREAM")) }
    /// Adds `ENTRIESREAD`.
    pub fn entriesread(self, entriesread: i64) -> Self { self.with(6, [arguments::one("ENTRIESREAD"), arguments::one(entriesread)].concat()) }
}

/// The options of [`xgroup_setid`](crate::Redis::xgroup_setid).
impl<T> Command<'_, T, options::XGroupSetId> {
    /// Adds `ENTRIESREAD`.
    pub fn entriesread(self, entriesread: i64) -> Self { self.with(5, [arguments::one("ENTRIESREAD"), arguments::one(entriesread)].concat()) }
}

/// The options of [`xpending_range`](crate::Redis::xpending_range).
impl<T> Command<'_, T, options::XPendingRange> {
    /// Adds `IDLE`.
    pub fn idle(self, idle: i64) -> Self { self.with(3, [arguments::one("IDLE"), arguments::one(idle)].concat()) }
    /// Adds `consumer`.
    pub fn consumer(self, consumer: impl Argument) -> Self { self.with(7, [arguments::one(consumer)].concat()) }
}

/// The options of [`xrange`](crate::Redis::xrange).
impl<T> Command<'_, T, options::XRange> {
    /// Adds `COUNT`.
    pub fn count(self, count: i64) -> Self { self.with(4, [arguments::one("COUNT"), arguments::one(count)].concat()) }
}

/// The options of [`xread`](crate::Redis::xread).
impl<T> Command<'_, T, options::XRead> {
    /// Adds `COUNT`.
    pub fn count(self, count: i64) -> Self { self.with(1, [arguments::one("COUNT"), arguments::one(count)].concat()) }
    /// Adds `BLOCK`.
    pub fn block(self, block: i64) -> Self { self.with(2, [arguments::one("BLOCK"), arguments::one(block)].concat()) }
}

/// The options of [`xreadgroup`](crate::Redis::xreadgroup).
impl<T> Command<'_, T, options::XReadGroup> {
    /// Adds `COUNT`.
    pub fn count(self, count: i64) -> Self { self.with(4, [arguments::one("COUNT"), arguments::one(count)].concat()) }
    /// Adds `BLOCK`.
    pub fn block(self, block: i64) -> Self { self.with(5, [arguments::one("BLOCK"), arguments::one(block)].concat()) }
    /// Adds `NOACK`.
    pub fn noack(self) -> Self { self.with(6, arguments::one("NOACK")) }
}

/// The options of [`xrevrange`](crate::Redis::xrevrange).
impl<T> Command<'_, T, options::XRevRange> {
    /// Adds `COUNT`.
    pub fn count(self, count: i64) -> Self { self.with(4, [arguments::one("COUNT"), arguments::one(count)].concat()) }
}

/// The options of [`xtrim`](crate::Redis::xtrim).
impl<T> Command<'_, T, options::XTrim> {
    /// Adds `~`.
    pub fn approximate(self) -> Self { self.with(3, arguments::one("~")) }
    /// Adds `LIMIT`.
    pub fn limit(self, limit: i64) -> Self { self.with(5, [arguments::one("LIMIT"), arguments::one(limit)].concat()) }
}

/// The options of [`pubsub_channels`](crate::Redis::pubsub_channels).
impl<T> Command<'_, T, options::PubSubChannels> {
    /// Adds `pattern`.
    pub fn pattern(self, pattern: impl Argument) -> Self { self.with(2, [arguments::one(pattern)].concat()) }
}

/// The options of [`pubsub_numsub`](crate::Redis::pubsub_numsub).
impl<T> Command<'_, T, options::PubSubNumSub> {
    /// Adds `channels`.
    pub fn channels(self, channels: &[impl Argument]) -> Self { self.with(2, [arguments::list(channels)].concat()) }
}

/// The options of [`pubsub_shardchannels`](crate::Redis::pubsub_shardchannels).
impl<T> Command<'_, T, options::PubSubShardChannels> {
    /// Adds `pattern`.
    pub fn pattern(self, pattern: impl Argument) -> Self { self.with(2, [arguments::one(pattern)].concat()) }
}

/// The options of [`pubsub_shardnumsub`](crate::Redis::pubsub_shardnumsub).
impl<T> Command<'_, T, options::PubSubShardNumSub> {
    /// Adds `channels`.
    pub fn channels(self, channels: &[impl Argument]) -> Self { self.with(2, [arguments::list(channels)].concat()) }
}

/// The options of [`geoadd`](crate::Redis::geoadd).
impl<T> Command<'_, T, options::GeoAdd> {
    /// Adds `NX`.
    pub fn nx(self) -> Self { self.with(2, arguments::one("NX")) }
    /// Adds `XX`.
    pub fn xx(self) -> Self { self.with(3, arguments::one("XX")) }
    /// Adds `CH`.
    pub fn ch(self) -> Self { self.with(4, arguments::one("CH")) }
}

/// The options of [`geodist`](crate::Redis::geodist).
impl<T> Command<'_, T, options::GeoDist> {
    /// Adds `unit`.
    pub fn unit(self, unit: &str) -> Self { self.with(4, [arguments::one(unit)].concat()) }
}

/// The options of [`geosearch`](crate::Redis::geosearch).
impl<T> Command<'_, T, options::GeoSearch> {
    /// Adds `ASC`.
    pub fn asc(self) -> Self { self.with(4, arguments::one("ASC")) }
    /// Adds `DESC`.
    pub fn desc(self) -> Self { self.with(4, arguments::one("DESC")) }
    /// Adds `COUNT`.
    pub fn count(self, count: i64) -> Self { self.with(5, [arguments::one("COUNT"), arguments::one(count)].concat()) }
}

/// The options of [`function_load`](crate::Redis::function_load).
impl<T> Command<'_, T, options::FunctionLoad> {
    /// Adds `REPLACE`.
    pub fn replace(self) -> Self { self.with(2, arguments::one("REPLACE")) }
}

/// The options of [`flushall`](crate::Redis::flushall).
impl<T> Command<'_, T, options::FlushAll> {
    /// Adds `ASYNC`.
    pub fn asynchronous(self) -> Self { self.with(1, arguments::one("ASYNC")) }
}

/// The options of [`flushdb`](crate::Redis::flushdb).
impl<T> Command<'_, T, options::FlushDb> {
    /// Adds `ASYNC`.
    pub fn asynchronous(self) -> Self { self.with(1, arguments::one("ASYNC")) }
}

/// The options of [`ping`](crate::Redis::ping).
impl<T> Command<'_, T, options::Ping> {
    /// Adds `message`.
    pub fn message(self, message: impl Argument) -> Self { self.with(1, [arguments::one(message)].concat()) }
}

/// Types that select the options of a [`Command`].
pub mod options {
    /// The options of [`copy`](crate::Redis::copy).
    #[derive(Debug)]
    pub enum Copy {}
    /// The options of [`expire`](crate::Redis::expire).
    #[derive(Debug)]
    pub enum Expire {}
    /// The options of [`expireat`](crate::Redis::expireat).
    #[derive(Debug)]
    pub enum ExpireAt {}
    /// The options of [`pexpire`](crate::Redis::pexpire).
    #[derive(Debug)]
    pub enum PExpire {}
    /// The options of [`pexpireat`](crate::Redis::pexpireat).
    #[derive(Debug)]
    pub enum PExpireAt {}
    /// The options of [`scan`](crate::Redis::scan).
    #[derive(Debug)]
    pub enum Scan {}
    /// The options of [`sort`](crate::Redis::sort).
    #[derive(Debug)]
    pub enum Sort {}
    /// The options of [`bitcount`](crate::Redis::bitcount).
    #[derive(Debug)]
    pub enum BitCount {}
    /// The options of [`getex`](crate::Redis::getex).
    #[derive(Debug)]
    pub enum GetEx {}
    /// The options of [`set`](crate::Redis::set).
    #[derive(Debug)]
    pub enum Set {}
    /// The options of [`hexpire`](crate::Redis::hexpire).
    #[derive(Debug)]
    pub enum HExpire {}
    /// The options of [`hscan`](crate::Redis::hscan).
    #[derive(Debug)]
    pub enum HScan {}
    /// The options of [`lpos`](crate::Redis::lpos).
    #[derive(Debug)]
    pub enum LPos {}
    /// The options of [`lpos_count`](crate::Redis::lpos_count).
    #[derive(Debug)]
    pub enum LPosCount {}
    /// The options of [`sintercard`](crate::Redis::sintercard).
    #[derive(Debug)]
    pub enum SInterCard {}
    /// The options of [`sscan`](crate::Redis::sscan).
    #[derive(Debug)]
    pub enum SScan {}
    /// The options of [`zadd`](crate::Redis::zadd).
    #[derive(Debug)]
    pub enum ZAdd {}
    /// The options of [`zinter`](crate::Redis::zinter).
    #[derive(Debug)]
    pub enum ZInter {}
    /// The options of [`zinter_with_scores`](crate::Redis::zinter_with_scores).
    #[derive(Debug)]
    pub enum ZInterWithScores {}
    /// The options of [`zinterstore`](crate::Redis::zinterstore).
    #[derive(Debug)]
    pub enum ZInterStore {}
    /// The options of [`zrange`](crate::Redis::zrange).
    #[derive(Debug)]
    pub enum ZRange {}
    /// The options of [`zrange_with_scores`](crate::Redis::zrange_with_scores).
    #[derive(Debug)]
    pub enum ZRangeWithScores {}
    /// The options of [`zrangebylex`](crate::Redis::zrangebylex).
    #[derive(Debug)]
    pub enum ZRangeByLex {}
    /// The options of [`zrangebyscore`](crate::Redis::zrangebyscore).
    #[derive(Debug)]
    pub enum ZRangeByScore {}
    /// The options of [`zrangebyscore_with_scores`](crate::Redis::zrangebyscore_with_scores).
    #[derive(Debug)]
    pub enum ZRangeByScoreWithScores {}
    /// The options of [`zrangestore`](crate::Redis::zrangestore).
    #[derive(Debug)]
    pub enum ZRangeStore {}
    /// The options of [`zscan`](crate::Redis::zscan).
    #[derive(Debug)]
    pub enum ZScan {}
    /// The options of [`zunion`](crate::Redis::zunion).
    #[derive(Debug)]
    pub enum ZUnion {}
    /// The options of [`zunion_with_scores`](crate::Redis::zunion_with_scores).
    #[derive(Debug)]
    pub enum ZUnionWithScores {}
    /// The options of [`zunionstore`](crate::Redis::zunionstore).
    #[derive(Debug)]
    pub enum ZUnionStore {}
    /// The options of [`xadd`](crate::Redis::xadd).
    #[derive(Debug)]
    pub enum XAdd {}
    /// The options of [`xautoclaim`](crate::Redis::xautoclaim).
    #[derive(Debug)]
    pub enum XAutoClaim {}
    /// The options of [`xautoclaim_just_id`](crate::Redis::xautoclaim_just_id).
    #[derive(Debug)]
    pub enum XAutoClaimJustId {}
    /// The options of [`xclaim`](crate::Redis::xclaim).
    #[derive(Debug)]
    pub enum XClaim {}
    /// The options of [`xclaim_just_id`](crate::Redis::xclaim_just_id).
    #[derive(Debug)]
    pub enum XClaimJustId {}
    /// The options of [`xgroup_create`](crate::Redis::xgroup_create).
    #[derive(Debug)]
    pub enum XGroupCreate {}
    /// The options of [`xgroup_setid`](crate::Redis::xgroup_setid).
    #[derive(Debug)]
    pub enum XGroupSetId {}
    /// The options of [`xpending_range`](crate::Redis::xpending_range).
    #[derive(Debug)]
    pub enum XPendingRange {}
    /// The options of [`xrange`](crate::Redis::xrange).
    #[derive(Debug)]
    pub enum XRange {}
    /// The options of [`xread`](crate::Redis::xread).
    #[derive(Debug)]
    pub enum XRead {}
    /// The options of [`xreadgroup`](crate::Redis::xreadgroup).
    #[derive(Debug)]
    pub enum XReadGroup {}
    /// The options of [`xrevrange`](crate::Redis::xrevrange).
    #[derive(Debug)]
    pub enum XRevRange {}
    /// The options of [`xtrim`](crate::Redis::xtrim).
    #[derive(Debug)]
    pub enum XTrim {}
    /// The options of [`pubsub_channels`](crate::Redis::pubsub_channels).
    #[derive(Debug)]
    pub enum PubSubChannels {}
    /// The options of [`pubsub_numsub`](crate::Redis::pubsub_numsub).
    #[derive(Debug)]
    pub enum PubSubNumSub {}
    /// The options of [`pubsub_shardchannels`](crate::Redis::pubsub_shardchannels).
    #[derive(Debug)]
    pub enum PubSubShardChannels {}
    /// The options of [`pubsub_shardnumsub`](crate::Redis::pubsub_shardnumsub).
    #[derive(Debug)]
    pub enum PubSubShardNumSub {}
    /// The options of [`geoadd`](crate::Redis::geoadd).
    #[derive(Debug)]
    pub enum GeoAdd {}
    /// The options of [`geodist`](crate::Redis::geodist).
    #[derive(Debug)]
    pub enum GeoDist {}
    /// The options of [`geosearch`](crate::Redis::geosearch).
    #[derive(Debug)]
    pub enum GeoSearch {}
    /// The options of [`function_load`](crate::Redis::function_load).
    #[derive(Debug)]
    pub enum FunctionLoad {}
    /// The options of [`flushall`](crate::Redis::flushall).
    #[derive(Debug)]
    pub enum FlushAll {}
    /// The options of [`flushdb`](crate::Redis::flushdb).
    #[derive(Debug)]
    pub enum FlushDb {}
    /// The options of [`ping`](crate::Redis::ping).
    #[derive(Debug)]
    pub enum Ping {}
}
