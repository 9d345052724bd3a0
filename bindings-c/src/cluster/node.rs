//! A node of a cluster, and the messages that nodes send each other.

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

/// A node of a Redis Cluster: its failure detector, election, epochs and slots, which speak with those of real servers over the cluster
/// bus. It executes no commands but CLUSTER, and moves no keys.
///
/// Time comes in as milliseconds of Unix time, randomness as a seed, and storage as "persist this" followed by "it is persisted". Tell
/// it what happened; after each call, do what its outputs say, in order. What follows a change that must be durable, such as a vote, is
/// held back until quorate_cluster_node_persisted.
///
///     quorate_cluster_node_config_init(&config, id, 7000, seed);
///     quorate_cluster_node_new(&config, now, &node, NULL, 0);                   // 1. make it
///     quorate_cluster_node_tick(node, now);                                     // 2. tell it what happened, every 100 ms at least
///     while (quorate_cluster_node_poll(node, &output) == QUORATE_OK) {          // 3. do what it says
///         if (output.kind == QUORATE_CLUSTER_NODE_SEND) write_to(output.as.send.link, &output.as.send.wire);
///     }
///
/// Links name connections, and are never used again. Late news of one that the node closed is QUORATE_ERR_UNKNOWN_LINK, and is to be
/// ignored. A refused input changes nothing.
pub struct quorate_cluster_node(Machine<Node, Views>);
machine!(quorate_cluster_node(Node, Views), b"Qclnode\x01");
lifecycle!(quorate_cluster_node: free, clone, state, from_state, state_hash, error_code, error);

/// What the views of a node point to.
#[derive(Default)]
pub(crate) struct Views {
    polled: Polled,
    answer: Kept,
    status: Texts,
}

// ---- a node's life

/// Makes a node that knows nobody: a master without slots. Free it with quorate_cluster_node_free.
///
/// QUORATE_ERR_INVALID_CONFIG for a setting that is outside its range; the reason is written to the `cap` bytes at `error`, ended by
/// NUL, unless that is NULL. QUORATE_ERR_INVALID_ARGUMENT for text that is not UTF-8, or a number that is none of its enum.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_new(
    config: *const quorate_cluster_node_config,
    now: u64,
    node: *mut *mut quorate_cluster_node,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { make(node, (error, cap), || Ok(Node::new(required(config)?.to_core()?, now))) })
}

/// Makes a node of its file: the text of the last QUORATE_CLUSTER_NODE_PERSIST, ended by NUL. The name in it holds, whatever the settings
/// say. As quorate_cluster_node_new; QUORATE_ERR_INVALID_LINE.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_restore(
    config: *const quorate_cluster_node_config,
    text: *const c_char,
    now: u64,
    node: *mut *mut quorate_cluster_node,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(node, (error, cap), || {
            Ok(Node::restore(required(config)?.to_core()?, read(text)?, now))
        })
    })
}

/// The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing, or when a write must be answered first.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_poll(
    node: *mut quorate_cluster_node,
    output: *mut quorate_cluster_node_output,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_view(node, output, |node, views| {
            node.poll().map(|next| views.polled.keep(next))
        })
    })
}

// ---- inputs

/// The clock reads `now`. To be called every 100 milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_tick(node: *mut quorate_cluster_node, now: u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(node, |node| node.tick(now)) })
}

/// Somebody connected to the bus, from the IP address `peer_ip`, to `own_ip` of this machine. `link` becomes what the connection is called.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_accept(
    node: *mut quorate_cluster_node,
    peer_ip: *const c_char,
    own_ip: *const c_char,
    now: u64,
    link: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let (peer_ip, own_ip) = (read(peer_ip)?, read(own_ip)?);
        write_view(node, link, |node, _| Some(node.accept(peer_ip, own_ip, now)))
    })
}

/// cluster-announce-human-nodename: what other nodes call this one in their logs and files. QUORATE_ERR_INVALID_CONFIG for what a node's
/// file cannot hold.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_set_human_name(
    node: *mut quorate_cluster_node,
    name: *const c_char,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let name = read(name)?;
        try_update(node, |node| node.set_human_name(name, now))
    })
}

/// A connection that was asked for stands. QUORATE_ERR_UNKNOWN_LINK for one that was closed meanwhile.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_connected(
    node: *mut quorate_cluster_node,
    link: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(node, |node| node.connected(link, now)) })
}

/// A connection is gone, or did not come about. QUORATE_ERR_UNKNOWN_LINK for one that was closed meanwhile.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_disconnected(
    node: *mut quorate_cluster_node,
    link: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(node, |node| node.disconnected(link, now)) })
}

/// `len` bytes came over a connection. Any split of them is taken alike.
///
/// QUORATE_ERR_UNKNOWN_LINK; the errors of bytes that are no messages, from QUORATE_ERR_BAD_SIGNATURE to QUORATE_ERR_BAD_EXTENSION. Those
/// around them were taken, unless the node closes the link.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_received(
    node: *mut quorate_cluster_node,
    link: u64,
    data: *const u8,
    len: usize,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let bytes = slice(data, len)?;
        try_update(node, |node| node.received(link, bytes, now))
    })
}

/// A client sent a command of the family CLUSTER: `count` arguments at `args`, the first of which is CLUSTER. `answer` may be given once
/// the outputs are carried out; it is valid until the next command. Everything of Redis 7.0 is there but what is about keys themselves.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_command(
    node: *mut quorate_cluster_node,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
    answer: *mut quorate_resp_reply,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let args: Vec<&[u8]> = checked(args, count)?.iter().map(AsRef::as_ref).collect();
        write_view(node, answer, |node, views| {
            views.answer.keep(&node.command(&args, now)).ok()
        })
    })
}

/// How far the replication of this node is, in bytes of its history, and how its connection to the master does: whether it stands
/// (`connected` is not 0), and since when it does not, or when the master was last heard of.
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
        // SAFETY: the caller's contract, as the header says it.
        unsafe { update(node, |node| node.set_replication(offset, link, now)) }
    })
}

/// How many keys there are in a slot. Slots from 16,384 on have none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_set_keys(
    node: *mut quorate_cluster_node,
    slot: u16,
    keys: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(node, |node| node.set_keys(slot, keys)) })
}

/// Sends a message of PUBLISH to all nodes, or, if `sharded` is not 0, one of SPUBLISH to those of the same shard.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_publish(
    node: *mut quorate_cluster_node,
    channel: quorate_bytes,
    message: quorate_bytes,
    sharded: u8,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let (channel, message) = (slice(channel.data, channel.len)?, slice(message.data, message.len)?);
        update(node, |node| node.publish(channel, message, sharded != 0, now))
    })
}

/// The file of that ticket is on the disk. QUORATE_ERR_UNKNOWN_TICKET if it was not given out.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_persisted(
    node: *mut quorate_cluster_node,
    ticket: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(node, |node| node.persisted(ticket)) })
}

// ---- questions

/// How a node stands. What it knows of others, quorate_cluster_node_map and CLUSTER NODES tell.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_status {
    /// Its name. Ended by NUL.
    pub id: *const c_char,
    /// The name of its master. Ended by NUL; NULL if it is a master itself, or does not know it.
    pub master: *const c_char,
    /// The epoch that it knows of.
    pub current_epoch: u64,
    /// Its own config epoch.
    pub config_epoch: u64,
    /// The epoch in which it last gave its vote.
    pub last_vote_epoch: u64,
    /// How many masters have slots, as it was last counted.
    pub size: u32,
    /// Whether it takes the cluster to be working.
    pub state: quorate_cluster_state,
    /// Whether it is a master.
    pub is_master: bool,
}

/// How the node stands. Its texts are valid until the same is asked again, or until the node is freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_status(
    node: *mut quorate_cluster_node,
    status: *mut quorate_cluster_status,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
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

/// How the node sees the cluster, as clients would be told. Free it with quorate_cluster_map_free. NULL on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_map(node: *const quorate_cluster_node) -> *mut quorate_cluster_map {
    boundary::guard(|| {
        // SAFETY: the caller's contract, as the header says it.
        let map = unsafe { query(node, |node| Some(node.slot_map())) };
        map.map_or(core::ptr::null_mut(), |map| quorate_cluster_map::of(map).open())
    })
}

// ---- errors

// ---- the bus

/// Reads one whole message of the cluster bus, `len` bytes, and appends what it says to `buffer`, as a JSON object in one line: its
/// "header" and its "body". For who watches a cluster.
///
/// The errors from QUORATE_ERR_BAD_SIGNATURE to QUORATE_ERR_BAD_EXTENSION; the reason is written to the `cap` bytes at `error`, ended by
/// NUL, unless that is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_decode_message(
    data: *const u8,
    len: usize,
    buffer: *mut quorate_buffer,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it, for both.
        let (bytes, buffer) = unsafe { (slice(data, len)?, quorate_buffer::get_mut(buffer)?) };
        let message = Message::decode(bytes)
            // SAFETY: the caller's contract.
            .map_err(|failed| unsafe { write_error(&failed, Coded::code(&failed), error, cap) })?;
        buffer.bytes.extend(json::text(&message).into_bytes());
        Ok(QUORATE_OK)
    })
}
