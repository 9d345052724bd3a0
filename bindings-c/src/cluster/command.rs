//! Command metadata: key positions and routing policies.

use quorate::cluster::{CommandInfo, KeyPosition, KeysError, RequestPolicy, ResponsePolicy, keys_of};

use crate::boundary;
use crate::bytes::{checked, quorate_bytes, room};
use crate::error::*;
use crate::handle::put;
use crate::machine::coded;

coded!(KeysError);

/// A key specification flag, which describes how a command accesses a key. Named as in the reply to `COMMAND`. The
/// values are bits in the `access` of a quorate_cluster_key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_key_access {
    /// The key is only read (`RO`).
    QUORATE_CLUSTER_KEY_READ_ONLY = 1,
    /// The key is read and written (`RW`).
    QUORATE_CLUSTER_KEY_READ_WRITE = 2,
    /// The key is overwritten, regardless of its value (`OW`).
    QUORATE_CLUSTER_KEY_OVERWRITE = 4,
    /// The key is removed (`RM`).
    QUORATE_CLUSTER_KEY_REMOVE = 8,
    /// The key's value is returned or copied.
    QUORATE_CLUSTER_KEY_ACCESS = 16,
    /// The key's value is updated, and the new value may be returned.
    QUORATE_CLUSTER_KEY_UPDATE = 32,
    /// Data is added to the key's value, regardless of its contents.
    QUORATE_CLUSTER_KEY_INSERT = 64,
    /// Data is deleted from the key's value.
    QUORATE_CLUSTER_KEY_DELETE = 128,
    /// The argument is not a key but is hashed like one, such as a sharded pub/sub channel.
    QUORATE_CLUSTER_KEY_NOT_KEY = 256,
    /// The key specification may not find all keys.
    QUORATE_CLUSTER_KEY_INCOMPLETE = 512,
    /// The kind of access depends on other arguments.
    QUORATE_CLUSTER_KEY_VARIABLE_FLAGS = 1024,
}

/// {@core cluster::KeyPosition}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_key {
    pub index: u32,
    /// How the key is accessed, as a bit set of quorate_cluster_key_access.
    pub access: u32,
}

/// {@core cluster::RequestPolicy}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_request_policy {
    QUORATE_CLUSTER_REQUEST_DEFAULT = 0,
    QUORATE_CLUSTER_REQUEST_ALL_NODES = 1,
    QUORATE_CLUSTER_REQUEST_ALL_SHARDS = 2,
    QUORATE_CLUSTER_REQUEST_MULTI_SHARD = 3,
    QUORATE_CLUSTER_REQUEST_SPECIAL = 4,
}

/// {@core cluster::ResponsePolicy}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_response_policy {
    QUORATE_CLUSTER_RESPONSE_DEFAULT = 0,
    QUORATE_CLUSTER_RESPONSE_ONE_SUCCEEDED = 1,
    QUORATE_CLUSTER_RESPONSE_ALL_SUCCEEDED = 2,
    QUORATE_CLUSTER_RESPONSE_AGG_LOGICAL_AND = 3,
    QUORATE_CLUSTER_RESPONSE_AGG_LOGICAL_OR = 4,
    QUORATE_CLUSTER_RESPONSE_AGG_MIN = 5,
    QUORATE_CLUSTER_RESPONSE_AGG_MAX = 6,
    QUORATE_CLUSTER_RESPONSE_AGG_SUM = 7,
    QUORATE_CLUSTER_RESPONSE_SPECIAL = 8,
}

/// A command's metadata, as reported by `COMMAND`. {@members cluster::CommandInfo}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_command {
    /// {@core} The bytes are static.
    pub name: quorate_bytes,
    pub arity: i32,
    pub request_policy: quorate_cluster_request_policy,
    pub response_policy: quorate_cluster_response_policy,
    /// Whether the command only reads, so that a replica may serve it.
    pub readonly: bool,
}

/// Finds the positions and access flags of a command's keys, like `COMMAND GETKEYSANDFLAGS` but without a server.
/// `args` has `count` arguments, starting with the command's name. Sharded pub/sub channels count as keys.
///
/// Writes up to `cap` keys to `keys`, in the order in which the server finds them, and their number to `key_count`. If
/// there are more, it writes only `key_count` and returns QUORATE_ERR_BUFFER_TOO_SMALL.
///
/// Returns QUORATE_ERR_UNKNOWN_COMMAND, QUORATE_ERR_WRONG_ARITY or QUORATE_ERR_INVALID_ARGUMENTS for an unknown or
/// invalid command.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_keys_of(
    args: *const quorate_bytes,
    count: usize,
    keys: *mut quorate_cluster_key,
    cap: usize,
    key_count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `args` has `count` readable views, and `keys` has `cap` writable elements.
        let (args, outputs) = unsafe { (checked(args, count)?, room(keys, cap)?) };
        let found = keys_of(args).map_err(|error| quorate_status::of_code(error.code()))?;
        // SAFETY: the header requires that `key_count` is NULL or writable.
        unsafe { put(key_count, found.len()) }?;
        if found.len() > cap {
            return Err(QUORATE_ERR_BUFFER_TOO_SMALL);
        }
        for (output, KeyPosition { index, access }) in outputs.iter_mut().zip(found) {
            output.write(quorate_cluster_key { index, access });
        }
        Ok(QUORATE_OK)
    })
}

/// Looks up a command in the built-in table, ignoring case, and writes its metadata to `command`. `args` has `count`
/// arguments, starting with the command's name. For a command with subcommands, the second argument selects one.
///
/// Returns QUORATE_ERR_UNKNOWN_COMMAND if neither Redis 8.8 nor Valkey 9.1 has that command or subcommand.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_command_info(
    args: *const quorate_bytes,
    count: usize,
    command: *mut quorate_cluster_command,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `args` has `count` readable views.
        let args = unsafe { checked(args, count) }?;
        let info = CommandInfo::find(args).ok_or(QUORATE_ERR_UNKNOWN_COMMAND)?;
        let found = quorate_cluster_command {
            name: quorate_bytes::of(info.name.as_bytes()),
            arity: info.arity.into(),
            request_policy: request_policy(info.request_policy),
            response_policy: response_policy(info.response_policy),
            readonly: info.is_readonly(),
        };
        // SAFETY: the header requires that `command` is NULL or writable.
        unsafe { put(command, found) }?;
        Ok(QUORATE_OK)
    })
}

fn request_policy(policy: RequestPolicy) -> quorate_cluster_request_policy {
    use quorate_cluster_request_policy::*;
    match policy {
        RequestPolicy::Default => QUORATE_CLUSTER_REQUEST_DEFAULT,
        RequestPolicy::AllNodes => QUORATE_CLUSTER_REQUEST_ALL_NODES,
        RequestPolicy::AllShards => QUORATE_CLUSTER_REQUEST_ALL_SHARDS,
        RequestPolicy::MultiShard => QUORATE_CLUSTER_REQUEST_MULTI_SHARD,
        RequestPolicy::Special => QUORATE_CLUSTER_REQUEST_SPECIAL,
    }
}

fn response_policy(policy: ResponsePolicy) -> quorate_cluster_response_policy {
    use quorate_cluster_response_policy::*;
    match policy {
        ResponsePolicy::Default => QUORATE_CLUSTER_RESPONSE_DEFAULT,
        ResponsePolicy::OneSucceeded => QUORATE_CLUSTER_RESPONSE_ONE_SUCCEEDED,
        ResponsePolicy::AllSucceeded => QUORATE_CLUSTER_RESPONSE_ALL_SUCCEEDED,
        ResponsePolicy::AggLogicalAnd => QUORATE_CLUSTER_RESPONSE_AGG_LOGICAL_AND,
        ResponsePolicy::AggLogicalOr => QUORATE_CLUSTER_RESPONSE_AGG_LOGICAL_OR,
        ResponsePolicy::AggMin => QUORATE_CLUSTER_RESPONSE_AGG_MIN,
        ResponsePolicy::AggMax => QUORATE_CLUSTER_RESPONSE_AGG_MAX,
        ResponsePolicy::AggSum => QUORATE_CLUSTER_RESPONSE_AGG_SUM,
        ResponsePolicy::Special => QUORATE_CLUSTER_RESPONSE_SPECIAL,
    }
}
