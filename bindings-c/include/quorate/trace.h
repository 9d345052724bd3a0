/*
 * The checker for traces of any Raft implementation.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * See <quorate/common.h> for the rules that apply to all functions.
 *
 * The checker for traces of any Raft implementation.
 *     quorate_trace_check - Checks the `count` files of a trace for the five safety properties in Figure 3 of the
 *         Raft paper, and writes to `ok` whether it found no violation.
 */

#ifndef QUORATE_TRACE_H
#define QUORATE_TRACE_H

#include "common.h"
/**
 * A file of a Raft trace. docs/teaching/traces.md describes the format.
 */
typedef struct quorate_trace_file {
    /**
     * The name by which reports and errors refer to it: NUL-terminated UTF-8.
     */
    const char *name;
    /**
     * Its content: UTF-8, or UTF-16 with a byte order mark.
     */
    struct quorate_bytes content;
} quorate_trace_file;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- The checker for traces of any Raft implementation. ---- */

/**
 * Checks the `count` files of a trace for the five safety properties in Figure 3 of the Raft paper, and writes to `ok`
 * whether it found no violation. The files are only borrowed for the call.
 *
 * Appends the report to `text` in English, and to `json` as a JSON object, both without a NUL. Either may be NULL.
 * It also has warnings about broken rules of Figure 2, which do not change `ok`.
 *
 * Returns QUORATE_ERR_INVALID_TRACE, QUORATE_ERR_EMPTY_TRACE or QUORATE_ERR_TRACE_TOO_LARGE if the trace cannot be
 * read. Then `ok` is false, and `text` gets the reason, with the file and number of an invalid line.
 */
enum quorate_status quorate_trace_check(const struct quorate_trace_file *files,
                                        size_t count,
                                        bool *ok,
                                        struct quorate_buffer *text,
                                        struct quorate_buffer *json);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_TRACE_H */
