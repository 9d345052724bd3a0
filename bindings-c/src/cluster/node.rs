//! The cluster node and its bus messages.

use core::ffi::c_char;

use quorate::cluster::bus::{BusError, Message};
use quorate::cluster::node::{Error, Node, ReplicationLink};

use super::map::quorate_cluster_map;
use super::node_config::quorate_cluster_node_config;
use super::node_output::{Polled, quorate_cluster_node_output, quorate_cluster_state};
use crate::boundary;
use crate::bytes::{checked, quorate_buffer, quorate_bytes, required, slice};
use crate::error::*;
use crate::handle::Handle;
use crate::json;
use crate::lifecycle::lifecycle;
use crate::machine::{Coded, Machine, MachineHandle, coded, machine, make, query, try_update, update, write_view};
use crate::resp::reply::{Kept, quorate_resp_reply};
use crate::text::{Texts, read, write_error};

coded!(Error, BusError);

/// A Redis Cluster node: failure detection, elections, epochs and slot ownership. It interoperates with real servers
/// over the cluster bus. It executes only `CLUSTER` commands, and moves no keys.
///
/// It does no IO. Each `now` is Unix time in milliseconds, and randomness comes from a seed. Pass in each input, then
/// carry out the outputs in order. Outputs that depend on a durable change, such as a vote, are held back until
/// quorate_cluster_node_persisted.
///
///     quorate_cluster_node_config_init(&config, id, 7000, seed);
///     quorate_cluster_node_new(&config, now, &node, NULL, 0);                   // 1. create it
///     quorate_cluster_node_tick(node, now);                                     // 2. pass inputs; tick every 100 ms
///     while (quorate_cluster_node_poll(node, &output) == QUORATE_OK) {          // 3. handle outputs
///         if (output.kind == QUORATE_CLUSTER_NODE_SEND) write_to(output.as.send.link, &output.as.send.wire);
///     }
///
/// A link is the ID of a bus connection, and is never reused. Late input for a link that the node has closed returns
/// QUORATE_ERR_UNKNOWN_LINK, which is harmless. A rejected input changes nothing, except for undecodable bus messages.
/// After a crash, call quorate_cluster_node_restore instead of restoring a saved state.
pub struct quorate_cluster_node(Machine<Node, Views>);
machine!(quorate_cluster_node(Node, Views), b"Qclnode\x01");
lifecycle!(quorate_cluster_node: free, clone, state, from_state, state_hash, error_code, error);

/// The storage behind the views that a node returns.
#[derive(Default)]
pub(crate) struct Views {
    polled: Polled,
    answer: Kept,
    status: Texts,
}

// ---- construction and outputs

/// {@core cluster::node::Node::new} `now` is Unix time in milliseconds. Writes the handle to `node`; free it with
/// quorate_cluster_node_free.
///
/// Returns QUORATE_ERR_INVALID_CONFIG if a setting is out of range. Unless `error` is NULL, the reason is then written
/// to its `cap` bytes, NUL-terminated. Returns QUORATE_ERR_INVALID_ARGUMENT for a string that is not UTF-8, or an
/// unknown enum value.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_new(
    config: *const quorate_cluster_node_config,
    now: u64,
    node: *mut *mut quorate_cluster_node,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `config` is NULL or readable with valid pointers, `node` is NULL or writable,
    // and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe { make(node, (error, cap), || Ok(Node::new(required(config)?.to_core()?, now))) })
}

/// {@core cluster::node::Node::restore} `text` is NUL-terminated. `now` is Unix time in milliseconds. Writes the handle
/// to `node`; free it with quorate_cluster_node_free.
///
/// Returns QUORATE_ERR_INVALID_LINE if the file is invalid. Other errors and `error` are as in
/// quorate_cluster_node_new.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_restore(
    config: *const quorate_cluster_node_config,
    text: *const c_char,
    now: u64,
    node: *mut *mut quorate_cluster_node,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `config` is NULL or readable with valid pointers, `text` is NULL or
    // NUL-terminated, `node` is NULL or writable, and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(node, (error, cap), || {
            Ok(Node::restore(required(config)?.to_core()?, read(text)?, now))
        })
    })
}

/// Writes the next output to `output`. Its views are valid until the next poll, or until the node is freed.
///
/// Returns QUORATE_NOTHING, and leaves `output` unchanged, if there is none or a write still awaits
/// quorate_cluster_node_persisted.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_poll(
    node: *mut quorate_cluster_node,
    output: *mut quorate_cluster_node_output,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `output` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(node, output, |node, views| {
            node.poll().map(|next| views.polled.keep(next))
        })
    })
}

// ---- inputs

/// {@core cluster::node::Node::tick} `now` is Unix time in milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_tick(node: *mut quorate_cluster_node, now: u64) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { update(node, |node| node.tick(now)) })
}

/// Registers an inbound bus connection from the IP address `peer_ip` to the local address `own_ip`, and writes its ID
/// to `link`. `now` is Unix time in milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_accept(
    node: *mut quorate_cluster_node,
    peer_ip: *const c_char,
    own_ip: *const c_char,
    now: u64,
    link: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, `peer_ip` and `own_ip` are NULL or
    // NUL-terminated, and `link` is NULL or writable.
    boundary::status(|| unsafe {
        let (peer_ip, own_ip) = (read(peer_ip)?, read(own_ip)?);
        write_view(node, link, |node, _| Some(node.accept(peer_ip, own_ip, now)))
    })
}

/// {@core cluster::node::Node::set_human_name} `now` is Unix time in milliseconds.
///
/// Returns QUORATE_ERR_INVALID_CONFIG if the name exceeds 255 bytes, or has characters other than letters, digits and
/// `-._:/`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_set_human_name(
    node: *mut quorate_cluster_node,
    name: *const c_char,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `name` is NULL or NUL-terminated.
    boundary::status(|| unsafe {
        let name = read(name)?;
        try_update(node, |node| node.set_human_name(name, now))
    })
}

/// {@core cluster::node::Node::connected} `now` is Unix time in milliseconds.
///
/// Returns QUORATE_ERR_UNKNOWN_LINK if the link was closed in the meantime.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_connected(
    node: *mut quorate_cluster_node,
    link: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, |node| node.connected(link, now)) })
}

/// {@core cluster::node::Node::disconnected} `now` is Unix time in milliseconds.
///
/// Returns QUORATE_ERR_UNKNOWN_LINK if the link was closed in the meantime.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_disconnected(
    node: *mut quorate_cluster_node,
    link: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, |node| node.disconnected(link, now)) })
}

/// {@core cluster::node::Node::received} `data` has `len` bytes. `now` is Unix time in milliseconds.
///
/// Returns QUORATE_ERR_UNKNOWN_LINK if the link is not open. For a message that cannot be decoded, returns one of the
/// errors from QUORATE_ERR_BAD_SIGNATURE to QUORATE_ERR_BAD_EXTENSION. The other messages are still processed, unless
/// the node closes the link.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_received(
    node: *mut quorate_cluster_node,
    link: u64,
    data: *const u8,
    len: usize,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `data` has `len` readable bytes.
    boundary::status(|| unsafe {
        let bytes = slice(data, len)?;
        try_update(node, |node| node.received(link, bytes, now))
    })
}

/// Executes a `CLUSTER` command, and writes the reply to `answer`. `args` has `count` arguments, starting with
/// "CLUSTER". `now` is Unix time in milliseconds. All subcommands of Redis 7.0 are supported, except `GETKEYSINSLOT`,
/// which needs the keys.
///
/// Send the reply only after carrying out the outputs. It is valid until the next command, or until the node is freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_command(
    node: *mut quorate_cluster_node,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
    answer: *mut quorate_resp_reply,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, `args` has `count` readable views, and `answer`
    // is NULL or writable.
    boundary::status(|| unsafe {
        let args: Vec<&[u8]> = checked(args, count)?.iter().map(AsRef::as_ref).collect();
        write_view(node, answer, |node, views| {
            views.answer.keep(&node.command(&args, now)).ok()
        })
    })
}

/// {@core cluster::node::Node::set_replication} If `connected` is non-zero, `at` is the time when data last arrived
/// from the master. Otherwise it is the time when the link went down. `at` and `now` are Unix time in milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_set_replication(
    node: *mut quorate_cluster_node,
    offset: u64,
    connected: u8,
    at: u64,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        let link = match connected {
            0 => ReplicationLink::Down { since: at },
            _ => ReplicationLink::Connected { last_heard: at },
        };
        // SAFETY: the header requires that `node` is NULL or a live handle.
        unsafe { update(node, |node| node.set_replication(offset, link, now)) }
    })
}

/// {@core cluster::node::Node::set_keys}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_set_keys(
    node: *mut quorate_cluster_node,
    slot: u16,
    keys: u64,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { update(node, |node| node.set_keys(slot, keys)) })
}

/// Forwards a `PUBLISH` message to all nodes, or, if `sharded` is non-zero, an `SPUBLISH` message to the nodes of this
/// shard. `now` is Unix time in milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_publish(
    node: *mut quorate_cluster_node,
    channel: quorate_bytes,
    message: quorate_bytes,
    sharded: u8,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `channel` and `message` are readable views.
    boundary::status(|| unsafe {
        let (channel, message) = (slice(channel.data, channel.len)?, slice(message.data, message.len)?);
        update(node, |node| node.publish(channel, message, sharded != 0, now))
    })
}

/// {@core cluster::node::Node::persisted}
///
/// Returns QUORATE_ERR_UNKNOWN_TICKET if the ticket was never issued.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_persisted(
    node: *mut quorate_cluster_node,
    ticket: u64,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, |node| node.persisted(ticket)) })
}

// ---- queries

/// A cluster node's own role, epochs and state. For its view of other nodes, use quorate_cluster_node_map or
/// `CLUSTER NODES`.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_status {
    /// The node ID, NUL-terminated.
    pub id: *const c_char,
    /// The NUL-terminated ID of this node's master, or NULL if it is a master or does not know its master.
    pub master: *const c_char,
    /// The cluster's current epoch, as far as this node knows.
    pub current_epoch: u64,
    /// This node's own config epoch.
    pub config_epoch: u64,
    /// The epoch in which this node last voted.
    pub last_vote_epoch: u64,
    /// The number of masters with slots, as last counted (`cluster_size`).
    pub size: u32,
    /// The cluster state as this node sees it (`cluster_state`).
    pub state: quorate_cluster_state,
    /// Whether this node is a master.
    pub is_master: bool,
}

/// Writes the node's role, epochs and cluster state to `status`. The result is valid until this function is called
/// again on the handle, or the handle is freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_status(
    node: *mut quorate_cluster_node,
    status: *mut quorate_cluster_status,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `status` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(node, status, |node, views| {
            views.status.clear();
            Some(quorate_cluster_status {
                id: views.status.keep(&node.id().text()),
                master: views
                    .status
                    .keep_optional(node.master().map(|id| id.to_string()).as_deref()),
                current_epoch: node.current_epoch(),
                config_epoch: node.config_epoch(),
                last_vote_epoch: node.last_vote_epoch(),
                size: node.size(),
                state: quorate_cluster_state::of(node.state()),
                is_master: node.is_master(),
            })
        })
    })
}

/// {@core cluster::node::Node::slot_map} Free it with quorate_cluster_map_free. Returns NULL if the handle is NULL or
/// invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_map(node: *const quorate_cluster_node) -> *mut quorate_cluster_map {
    boundary::guard(|| {
        // SAFETY: the header requires that `node` is NULL or a live handle.
        let map = unsafe { query(node, |node| Some(node.slot_map())) };
        map.map_or(core::ptr::null_mut(), |map| quorate_cluster_map::of(map).open())
    })
}

// ---- the bus

/// Decodes one complete cluster bus message, the `len` bytes at `data`, for tools that observe a cluster. Appends it to
/// `buffer` as a JSON object on one line, with the fields "header" and "body".
///
/// For an invalid message, returns one of the errors from QUORATE_ERR_BAD_SIGNATURE to QUORATE_ERR_BAD_EXTENSION.
/// Unless `error` is NULL, the reason is then written to its `cap` bytes, NUL-terminated.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_decode_message(
    data: *const u8,
    len: usize,
    buffer: *mut quorate_buffer,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `data` has `len` readable bytes, and `buffer` is NULL or a live handle.
        let (bytes, buffer) = unsafe { (slice(data, len)?, quorate_buffer::get_mut(buffer)?) };
        let message = Message::decode(bytes)
            // SAFETY: the header requires that `error` is NULL or has `cap` writable bytes.
            .map_err(|failed| unsafe { write_error(&failed, Coded::code(&failed), error, cap) })?;
        buffer.bytes.extend(json::text(&message).into_bytes());
        Ok(QUORATE_OK)
    })
}
