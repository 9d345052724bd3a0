/*
 * Quorate: the high-availability logic of Redis and etcd, as state machines that do no IO.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * Generated from bindings-c/src by `cargo xtask gen`. Do not edit.
 *
 * Rules for all functions
 *
 * Status.    A function that can fail returns a quorate_status: 0 is success, a positive status means "no result yet",
 *            and a negative one is an error. quorate_status_str() returns its stable name. A function that fails
 *            leaves its handle and its out-parameters unchanged, unless its comment states otherwise.
 * Handles.   Free each handle from NAME_new exactly once, with NAME_free. NAME_free(NULL) does nothing. Use a handle
 *            from one thread at a time. Different handles are independent, and there is no global state.
 * Views.     A view is a pointer into a handle's memory, returned directly or inside a struct. Never free it. Its
 *            comment states how long it stays valid.
 * Enums.     An input field or argument has an integer type, and its comment names the enum that it takes.
 * Input.     `data` must point to `len` readable bytes, and may be NULL if `len` is 0. Other arrays work the same way.
 *            Strings must be NUL-terminated, and out-parameters writable. The library copies any input that it needs
 *            later. Do not pass a view from a RESP decoder, encoder or buffer as input to the same handle, because its
 *            memory may move; the call returns QUORATE_ERR_INVALID_ARGUMENT.
 * Misuse.    NULL for a required pointer, a handle that was freed or has another type, and a stale value or cursor each
 *            give an error status. A function without a status returns NULL, 0 or false, unless its comment states
 *            otherwise. A freed handle is detected only until the allocator reuses its memory, so do not rely on that.
 * Panics.    A bug inside the library gives QUORATE_ERR_PANIC (or NULL, 0 or false). It never aborts the process or
 *            unwinds into the caller. After that, the handle may only be freed.
 * Memory.    No memory is allocated for a length that a peer declares. Memory use follows the bytes actually received.
 */

#ifndef QUORATE_H
#define QUORATE_H

/* Status codes, byte buffers and version numbers. */
#include "quorate/common.h"

/* RESP, the Redis protocol: decoding and encoding of replies, commands and requests. */
#include "quorate/resp.h"

/* Redis Cluster: hash slots, slot maps, command keys, routing, operations and the cluster node. */
#include "quorate/cluster.h"

/* Redis Sentinel: the sentinel itself, and the discovery with which clients find the primary. */
#include "quorate/sentinel.h"

/* A Redis and Valkey client that does no IO, for a standalone server, Sentinel or a cluster. */
#include "quorate/client.h"

/* Redis replication: the primary and replica roles, and a ledger that tracks lost writes. */
#include "quorate/replication.h"

/* Raft consensus, compatible with etcd-io/raft. */
#include "quorate/raft.h"

/* etcd's multi-version key-value store and its client recipes. */
#include "quorate/revision.h"

/* The deterministic simulator, which takes and returns text. */
#include "quorate/sim.h"

/* The checker for traces of any Raft implementation. */
#include "quorate/trace.h"

#endif /* QUORATE_H */
