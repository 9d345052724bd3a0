/*
 * Quorate: the high-availability logic of Redis and etcd, as plain values that do no IO.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * Generated from bindings-c/src by `cargo xtask gen`: edit there, not here.
 *
 * The rules of every function in this file
 *
 * Status.    A function that can fail returns a quorate_status: 0 is success, above 0 means "nothing yet" and is no error,
 *            below 0 is an error. quorate_status_str() gives its stable name. A function that fails leaves its handle and
 *            its out-parameters as they were, unless its own text says otherwise.
 * Handles.   What NAME_new makes is freed by NAME_free, once; NAME_free(NULL) does nothing. A handle is used by one thread
 *            at a time; different handles are independent. There is no global state.
 * Views.     A pointer that a function hands out points into its handle's memory. Nothing handed out is ever freed by the
 *            caller, and each view says until when it is valid.
 * Enums.     A field or argument that goes in is an integer, and its text says which enum it is of.
 * Bytes in.  `data` must point to `len` readable bytes; it may be NULL when `len` is 0. Everything needed later is copied.
 *            What a handle of RESP handed out is not given back to it, which moves it: QUORATE_ERR_INVALID_ARGUMENT.
 * Misuse.    NULL where a pointer is needed, a handle that was freed or is of another type, a value or cursor of an earlier
 *            reply: each is an error status. (A freed handle is recognised by what is left in its memory, so only as long as
 *            the allocator has not given the memory away.)
 * Panics.    A defect inside the library is QUORATE_ERR_PANIC (or NULL, 0, false), never an abort or an unwinding into the
 *            caller. The handle may then only be freed.
 * Memory.    Never reserved by a number that a peer sent: it follows the bytes that came.
 */

#ifndef QUORATE_H
#define QUORATE_H

/* Status codes, byte buffers and version numbers. */
#include "quorate/common.h"

/* The wire of Redis: replies read and written, commands, requests. */
#include "quorate/resp.h"

/* The cluster: slots, maps, keys of commands, routing, planning, and the node. */
#include "quorate/cluster.h"

/* Sentinel: the monitor that votes masters out and replicas in, and the discovery that clients build upon. */
#include "quorate/sentinel.h"

/* A client of Redis or Valkey without its sockets: of one server, of the master that sentinels name, or of a cluster. */
#include "quorate/client.h"

/* Replication between Redis servers, and the ledger of what is lost. */
#include "quorate/replication.h"

/* A member of a Raft group. */
#include "quorate/raft.h"

/* etcd's history of every key, and what its clients do. */
#include "quorate/revision.h"

/* Simulated worlds: text in, text out. */
#include "quorate/sim.h"

#endif /* QUORATE_H */
