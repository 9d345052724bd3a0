/*
 * RESP, the Redis protocol: decoding and encoding of replies, commands and requests.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * See <quorate/common.h> for the rules that apply to all functions.
 *
 * Encoding commands, for clients.
 *     quorate_resp_encode_command - Appends one encoded command to `buffer`, given as `count` arguments that start
 *         with its name.
 *     quorate_resp_encode_pipeline - Appends `count` encoded commands to `buffer`.
 *     quorate_resp_prefix_new - Creates a prefix for commands that start with the `count` arguments at `fixed`,
 *         followed by `more` others.
 *     quorate_resp_prefix_encode - Appends one encoded command to `buffer`: the prefix, followed by the `count`
 *         arguments at `rest`.
 *
 * Decoding replies, for clients.
 *     quorate_resp_decoder_new - Creates a decoder with a copy of `limits`, or with the default limits if that is
 *         NULL.
 *     quorate_resp_decoder_feed - Appends a copy of the `len` bytes at `data` to the input.
 *     quorate_resp_decoder_reserve - Reserves at least `len` bytes to read into, which avoids the copy that feeding
 *         makes.
 *     quorate_resp_decoder_commit - Appends the first `len` bytes of the reserved buffer to the input.
 *     quorate_resp_decoder_poll - Writes the next reply or push to `value`.
 *     quorate_resp_decoder_poll_all - Writes up to `cap` complete replies and pushes to `values`, in order, and their
 *         number to `count`.
 *     quorate_resp_decoder_reset - Discards all state except the limits, as for a new connection.
 *     quorate_resp_decoder_needed - Returns the minimum number of further bytes that a poll needs to make progress:
 *         at least 1, or 0 after an error.
 *     quorate_resp_decoder_buffered - Returns the number of bytes that were fed and not yet returned as replies.
 *     quorate_resp_decoder_unread - Sets `out` to the bytes that were fed and not yet returned as replies.
 *     quorate_resp_decoder_offset - Returns the stream offset of the first byte that was not yet returned as a reply.
 *     quorate_resp_decoder_state_hash - Returns a hash of the decoder's state, which is the same on every platform
 *         and in every language.
 *     quorate_resp_decoder_error_code - Returns the error that stopped the decoder, or QUORATE_OK if there is none.
 *     quorate_resp_decoder_error_offset - Returns the stream offset of the invalid byte that stopped the decoder, or
 *         0 if there is no error.
 *     quorate_resp_decoder_error - Writes the message of the decoder's error to `buf`: at most `cap` bytes,
 *         NUL-terminated.
 *     quorate_resp_decoder_error_expected - Writes a description of the input that was expected at the error's
 *         offset, such as `a digit`.
 *     quorate_resp_decoder_error_found - Writes the input that was found at the error's offset, quoted and escaped.
 *     quorate_resp_decoder_tokens - Writes up to `cap` tokens of the incomplete reply to `out`, as far as the last
 *         poll read it.
 *
 * Encoding replies and pushes, for servers, proxies and visualizers.
 *     quorate_resp_encoder_new - Creates an encoder for RESP version `protocol`.
 *     quorate_resp_encoder_protocol - Returns the RESP version that the encoder writes, 2 or 3.
 *     quorate_resp_encoder_set_protocol - Switches to `protocol`, as a server does after `HELLO`.
 *     quorate_resp_encoder_is_complete - Returns whether every value that was started is complete.
 *     quorate_resp_encoder_bytes - Sets `out` to the bytes of the complete values that were not yet taken.
 *     quorate_resp_encoder_take - Moves the bytes of the complete values to the end of `buffer`, or discards them if
 *         `buffer` is NULL.
 *     quorate_resp_encoder_clear - Discards everything that was written, including an incomplete value.
 *     quorate_resp_encoder_simple_string - Writes a simple string, such as `OK`.
 *     quorate_resp_encoder_simple_error - Writes a simple error, which must not contain line breaks.
 *     quorate_resp_encoder_integer - Writes an integer.
 *     quorate_resp_encoder_bulk_string - Writes a bulk string, which may contain any bytes.
 *     quorate_resp_encoder_null - Writes a null: `_`, or `$-1` in RESP2.
 *     quorate_resp_encoder_null_array - Writes a null array: `_`, or `*-1` in RESP2.
 *     quorate_resp_encoder_boolean - Writes a boolean; in RESP2, the integer 1 or 0.
 *     quorate_resp_encoder_double - Writes a double as the shortest text that parses back to the same value; in
 *         RESP2, as a bulk string.
 *     quorate_resp_encoder_big_number - Writes an integer of any size, given as decimal digits with an optional sign;
 *         in RESP2, as a bulk string.
 *     quorate_resp_encoder_bulk_error - Writes a bulk error, which may contain any bytes; in RESP2, a simple error
 *         with spaces for line breaks.
 *     quorate_resp_encoder_verbatim - Writes a verbatim string with a format tag, such as `txt` or `mkd`; in RESP2, a
 *         bulk string without the tag.
 *     quorate_resp_encoder_array - Writes an array header.
 *     quorate_resp_encoder_map - Writes a map header.
 *     quorate_resp_encoder_set - Writes a set header.
 *     quorate_resp_encoder_push - Writes a push header.
 *     quorate_resp_encoder_attributes - Writes an attribute header.
 *     quorate_resp_encoder_stream_string - Starts a string of unknown length.
 *     quorate_resp_encoder_chunk - Writes one chunk of a streamed string.
 *     quorate_resp_encoder_end_string - Ends a streamed string.
 *     quorate_resp_encoder_stream_array - Starts an array of unknown length.
 *     quorate_resp_encoder_stream_set - Starts a set of unknown length.
 *     quorate_resp_encoder_stream_map - Starts a map of unknown length.
 *     quorate_resp_encoder_end - Ends a streamed array, set or map.
 *     quorate_resp_encoder_value - Writes a decoded value, for example in a proxy that speaks the other protocol to
 *         its client.
 *
 * Limits on the input that a decoder accepts.
 *     quorate_resp_limits_init - Writes the default limits on replies to `limits`.
 *     quorate_resp_request_limits_init - Writes the default limits on requests to `limits`.
 *
 * Complete replies that outlive a decoder's poll.
 *     quorate_resp_reply_keep - Writes a deep copy of `value` to `reply`, which stays valid when `decoder` changes or
 *         is freed.
 *     quorate_resp_reply_free - Frees a reply from quorate_resp_reply_keep.
 *
 * Decoding requests, for servers.
 *     quorate_resp_request_decoder_new - Creates a request decoder with a copy of `limits`, or with the default
 *         limits if that is NULL.
 *     quorate_resp_request_decoder_set_authenticated - Sets whether the client is authenticated.
 *     quorate_resp_request_decoder_feed - Appends a copy of the `len` bytes at `data` to the input.
 *     quorate_resp_request_decoder_reserve - Reserves at least `len` bytes to read into, which avoids the copy that
 *         feeding makes.
 *     quorate_resp_request_decoder_commit - Appends the first `len` bytes of the reserved buffer to the input.
 *     quorate_resp_request_decoder_poll - Writes the next request to `request`.
 *     quorate_resp_request_decoder_reset - Discards all state except the limits, as for a new connection.
 *     quorate_resp_request_decoder_needed - Returns the minimum number of further bytes that a poll needs to make
 *         progress: at least 1, or 0 after an error.
 *     quorate_resp_request_decoder_buffered - Returns the number of bytes that were fed and not yet returned as
 *         requests.
 *     quorate_resp_request_decoder_offset - Returns the stream offset of the first byte that was not yet returned as
 *         a request.
 *     quorate_resp_request_decoder_state_hash - Returns a hash of the decoder's state, which is the same on every
 *         platform and in every language.
 *     quorate_resp_request_decoder_error_code - Returns the error that stopped the decoder, or QUORATE_OK if there is
 *         none.
 *     quorate_resp_request_decoder_error_offset - Returns the stream offset of the invalid input that stopped the
 *         decoder, or 0 if there is no error.
 *     quorate_resp_request_decoder_error - Writes the message of the decoder's error to `buf`: at most `cap` bytes,
 *         NUL-terminated.
 *     quorate_resp_split_inline - Splits the `len` bytes at `line` into words, by the quoting rules of inline
 *         commands.
 *
 * RESP types, and tokens for protocol inspectors.
 *     quorate_resp_kind_str - Returns the stable name of a quorate_resp_kind in snake case, such as "bulk_string".
 *
 * Reading decoded values.
 *     quorate_resp_is_null - Returns whether `value` is a RESP3 null, a null bulk string or a null array.
 *     quorate_resp_is_error - Returns whether `value` is a simple error or a bulk error.
 *     quorate_resp_is_confirmation - Returns whether this is a push that replies to `SUBSCRIBE`, `UNSUBSCRIBE`,
 *         `PSUBSCRIBE`, `PUNSUBSCRIBE`, `SSUBSCRIBE` or `SUNSUBSCRIBE`.
 *     quorate_resp_children - Initializes `cursor` to iterate over the children of `value` with quorate_resp_next.
 *     quorate_resp_attributes - Initializes `cursor` to iterate over the attributes of `value`, as alternating keys
 *         and values.
 *     quorate_resp_next - Writes the next value of `cursor` to `value`, and advances the cursor.
 *     quorate_resp_value_copy - Copies the bytes of a string, error or big number to the `cap` bytes at `buf`, and
 *         writes their number to `len`.
 *     quorate_resp_value_text - Formats `value` as readable text, such as `{"a": [1, null]}`, which is the same in
 *         every language.
 *     quorate_resp_value_wire - Writes a view of the value's encoded bytes, including its attributes, to `bytes`.
 *     quorate_resp_value_tokens - Writes up to `cap` of the value's tokens to `out`, in wire order and including its
 *         attributes.
 *
 * Lifecycle functions of quorate_resp_prefix.
 *     quorate_resp_prefix_free - Frees `handle`, which invalidates every view that it returned.
 *
 * Lifecycle functions of quorate_resp_decoder.
 *     quorate_resp_decoder_free - Frees `handle`, which invalidates every view that it returned.
 *
 * Lifecycle functions of quorate_resp_encoder.
 *     quorate_resp_encoder_free - Frees `handle`, which invalidates every view that it returned.
 *
 * Lifecycle functions of quorate_resp_request_decoder.
 *     quorate_resp_request_decoder_free - Frees `handle`, which invalidates every view that it returned.
 */

#ifndef QUORATE_RESP_H
#define QUORATE_RESP_H

#include "common.h"
/**
 * The value that disables a limit in quorate_resp_limits or quorate_resp_request_limits.
 */
#define QUORATE_RESP_NO_LIMIT UINT64_MAX

/**
 * The value of quorate_resp_limits.max_line that means "not set". It is a marker, not a length.
 *
 * Headers and numbers are then limited to 64 KiB. Simple strings and errors may be as long as max_bulk, because
 * servers write whole values in them (MONITOR, the status reply of a script).
 */
#define QUORATE_RESP_DEFAULT_LINE (UINT64_MAX - 1)

/**
 * The RESP type of a value or a token. The numbers are stable and the same in every language.
 */
typedef enum quorate_resp_kind {
    /**
     * A type that this version of the header does not know.
     */
    QUORATE_RESP_UNLISTED = 0,
    /**
     * A simple string: `+OK\r\n`.
     */
    QUORATE_RESP_SIMPLE_STRING = 1,
    /**
     * A simple error: `-ERR message\r\n`.
     */
    QUORATE_RESP_SIMPLE_ERROR = 2,
    /**
     * An integer: `:1\r\n`.
     */
    QUORATE_RESP_INTEGER = 3,
    /**
     * A bulk string: `$5\r\nhello\r\n`.
     */
    QUORATE_RESP_BULK_STRING = 4,
    /**
     * The null of RESP3: `_\r\n`.
     */
    QUORATE_RESP_NULL = 5,
    /**
     * The null bulk string of RESP2: `$-1\r\n`.
     */
    QUORATE_RESP_NULL_BULK = 6,
    /**
     * The null array of RESP2: `*-1\r\n`.
     */
    QUORATE_RESP_NULL_ARRAY = 7,
    /**
     * A boolean: `#t\r\n`.
     */
    QUORATE_RESP_BOOLEAN = 8,
    /**
     * A double: `,1.5\r\n`.
     */
    QUORATE_RESP_DOUBLE = 9,
    /**
     * A big number: `(12345678901234567890\r\n`.
     */
    QUORATE_RESP_BIG_NUMBER = 10,
    /**
     * A bulk error: `!8\r\nERR a\r\nb\r\n`.
     */
    QUORATE_RESP_BULK_ERROR = 11,
    /**
     * A verbatim string: `=7\r\ntxt:abc\r\n`.
     */
    QUORATE_RESP_VERBATIM = 12,
    /**
     * An array: `*1\r\n`, followed by its elements.
     */
    QUORATE_RESP_ARRAY = 13,
    /**
     * A map: `%1\r\n`, followed by its keys and values.
     */
    QUORATE_RESP_MAP = 14,
    /**
     * A set: `~1\r\n`, followed by its elements.
     */
    QUORATE_RESP_SET = 15,
    /**
     * A push: `>1\r\n`, followed by its elements. It appears only at the top level.
     */
    QUORATE_RESP_PUSH = 16,
    /**
     * An attribute: `|1\r\n`, followed by its keys and values, and then by the value that it describes. Only tokens
     * have this kind.
     */
    QUORATE_RESP_ATTRIBUTE = 17,
    /**
     * A streamed string: `$?\r\n`, followed by its chunks.
     */
    QUORATE_RESP_STREAMED_STRING = 18,
    /**
     * A chunk of a streamed string: `;3\r\nabc\r\n`. A chunk of length 0 ends the string. That last chunk appears
     * only as a token.
     */
    QUORATE_RESP_CHUNK = 19,
    /**
     * The end of a streamed aggregate: `.\r\n`. Only tokens have this kind.
     */
    QUORATE_RESP_END = 20,
} quorate_resp_kind;

/**
 * An incremental decoder for RESP2 and RESP3 replies and pushes.
 *
 * Feed it the bytes that were read, then poll until it returns QUORATE_NEED_MORE. Values, errors and offsets do not
 * depend on how the input is split. After an error, every poll returns that error until quorate_resp_decoder_reset.
 */
typedef struct quorate_resp_decoder quorate_resp_decoder;

/**
 * An encoder for RESP2 or RESP3 replies and pushes. Its output is always well-formed.
 *
 * In RESP2, values are downgraded as by redis-server: maps to arrays of keys and values; sets and pushes to arrays;
 * doubles, big numbers and verbatim strings to bulk strings; booleans to 1 and 0; nulls to `$-1`. Attributes are
 * omitted.
 *
 * A call that fails writes nothing and leaves the encoder unchanged. Writing a value inside a streamed string returns
 * QUORATE_ERR_CHUNK_EXPECTED, and a header for more than INT64_MAX values returns QUORATE_ERR_TOO_MANY_ELEMENTS. Each
 * function lists its other errors.
 */
typedef struct quorate_resp_encoder quorate_resp_encoder;

/**
 * The leading arguments of a frequently sent command, encoded once.
 */
typedef struct quorate_resp_prefix quorate_resp_prefix;

/**
 * An incremental decoder for client requests. Like redis-server, it accepts arrays of bulk strings and inline commands
 * with quoting, and skips empty requests.
 *
 * Feed it the bytes that were read, then poll until it returns QUORATE_NEED_MORE. After an error, every poll returns
 * that error until quorate_resp_request_decoder_reset.
 */
typedef struct quorate_resp_request_decoder quorate_resp_request_decoder;

/**
 * A decoded RESP value: a reply, a push, or an element of one.
 *
 * `kind` determines which fields are set; the others are 0, NULL or false. The struct may be copied, and is never
 * freed. It and the bytes at `data` are valid until the next call that changes its decoder (feed, reserve, commit,
 * poll, poll_all, reset or free). After that the value is stale, and functions reject it with QUORATE_ERR_STALE.
 */
typedef struct quorate_resp_value {
    /**
     * The value's RESP type. It is never QUORATE_RESP_END or QUORATE_RESP_ATTRIBUTE; read attributes with
     * quorate_resp_attributes.
     */
    enum quorate_resp_kind kind;
    /**
     * The format tag of a verbatim string, such as "txt", NUL-terminated.
     */
    char format[4];
    /**
     * The bytes of a simple string, simple error, bulk string, big number, bulk error, verbatim string or chunk; NULL
     * for other kinds. They are not NUL-terminated, may contain NUL, and need not be UTF-8.
     */
    const uint8_t *data;
    /**
     * The number of bytes at `data`.
     */
    size_t len;
    /**
     * The value of an integer.
     */
    int64_t integer;
    /**
     * The value of a double.
     */
    double number;
    /**
     * The number of values that quorate_resp_children iterates over: the elements of an array, set or push, twice the
     * pairs of a map, or the chunks of a streamed string.
     */
    size_t elements;
    /**
     * The number of the value's attributes, as key-value pairs. quorate_resp_attributes iterates over twice as many
     * values.
     */
    size_t attributes;
    /**
     * The value of a boolean.
     */
    bool boolean;
    /**
     * Whether this is a streamed aggregate or string, without a declared length.
     */
    bool streamed;
    /**
     * Whether the value has an attribute header, even one without pairs.
     */
    bool has_attributes;
    /**
     * Private: the decoder's index of the value's first attribute, or of the value if it has none.
     */
    uint32_t first;
    /**
     * Private: the decoder's index of the value.
     */
    uint32_t index;
    /**
     * Private: identifies the decoder and the poll that returned the value.
     */
    uint64_t generation;
} quorate_resp_value;

/**
 * A complete reply, from a handle's output or from quorate_resp_reply_keep. Read it like any decoded value, passing
 * its `decoder` to the functions. Free it only if it came from quorate_resp_reply_keep.
 */
typedef struct quorate_resp_reply {
    /**
     * The reply's top-level value.
     */
    struct quorate_resp_value value;
    /**
     * The decoder that holds the reply, to pass to quorate_resp_children, quorate_resp_value_text and similar
     * functions.
     */
    const struct quorate_resp_decoder *decoder;
} quorate_resp_reply;

/**
 * One command of a pipeline or a transaction.
 */
typedef struct quorate_resp_command {
    /**
     * The arguments, starting with the command name.
     */
    const struct quorate_bytes *args;
    /**
     * The number of elements in `args`.
     */
    size_t count;
} quorate_resp_command;

/**
 * The limits on one reply. Call quorate_resp_limits_init first, then change single fields. QUORATE_RESP_NO_LIMIT
 * disables a limit. No memory is allocated for a declared length, so memory use follows the bytes actually received.
 */
typedef struct quorate_resp_limits {
    /**
     * The maximum nesting depth of aggregates, including attributes. Default 1,024, as in hiredis.
     */
    uint64_t max_depth;
    /**
     * The maximum length of a bulk string, bulk error, verbatim string or streamed string, in bytes. Default 512
     * MiB, like the server's `proto-max-bulk-len`.
     */
    uint64_t max_bulk;
    /**
     * The maximum length of a line, in bytes between the type byte and the CR LF: headers, numbers, simple strings
     * and simple errors. The default, `QUORATE_RESP_DEFAULT_LINE`, allows 64 KiB for headers and numbers, and
     * `max_bulk` for simple strings and errors. Any other value applies to every line.
     */
    uint64_t max_line;
    /**
     * The maximum number of values in one reply, at all depths. Default 2^27. Even when disabled the limit is 2^30,
     * because token indexes have 32 bits.
     *
     * Values count when their aggregate declares them or, in streamed aggregates, as they arrive. A map or attribute
     * of `n` pairs counts `2n`, and an empty attribute counts 1. The values of pushes inside the reply count too.
     */
    uint64_t max_elements;
    /**
     * The maximum size of one reply in bytes, including its attributes. Default 1 GiB.
     */
    uint64_t max_reply;
} quorate_resp_limits;

/**
 * A RESP token with its position and size on the wire, for protocol inspectors. It is an aggregate's header, a
 * scalar value, a chunk or an end marker.
 */
typedef struct quorate_resp_token {
    /**
     * The token's RESP type.
     */
    enum quorate_resp_kind kind;
    /**
     * Whether this is a streamed aggregate or string, without a declared length.
     */
    bool streamed;
    /**
     * The nesting depth: the number of enclosing aggregates, attributes and streamed strings.
     */
    uint32_t depth;
    /**
     * The number of bytes from the type byte to the payload.
     */
    uint32_t header;
    /**
     * The stream offset of the token's type byte. Offsets count from the first byte fed to the decoder.
     */
    uint64_t offset;
    /**
     * The payload's length in bytes, without its CR LF. 0 for a token with children.
     */
    uint64_t length;
    /**
     * The number of child values (`2n` in maps and attributes) or chunks: as declared or, if streamed, as counted so
     * far.
     */
    uint64_t elements;
    /**
     * The token's own size on the wire in bytes, without its children.
     */
    uint64_t size;
} quorate_resp_token;

/**
 * The limits on one request. Call quorate_resp_request_limits_init first, then change single fields.
 * QUORATE_RESP_NO_LIMIT disables a limit.
 */
typedef struct quorate_resp_request_limits {
    /**
     * The maximum number of arguments. Default 2^31 - 1, the server's own limit, which also caps any higher value.
     */
    uint64_t max_args;
    /**
     * The maximum length of an argument in bytes. Default 512 MiB, like the server's `proto-max-bulk-len`.
     */
    uint64_t max_bulk;
    /**
     * The maximum length of a header or inline command in bytes. Default 64 KiB, the server's own limit.
     */
    uint64_t max_line;
    /**
     * Whether the client is authenticated, or needs no authentication. Otherwise it may send at most 10 arguments of
     * at most 16,384 bytes each (CVE-2021-32675). Default true. 0 is false, and any other value is true.
     * quorate_resp_request_decoder_set_authenticated changes it later.
     */
    uint8_t authenticated;
} quorate_resp_request_limits;

/**
 * A decoded request. Its arguments are valid until the next call that changes its decoder, and are never freed by the
 * caller.
 */
typedef struct quorate_resp_request {
    /**
     * The arguments, starting with the command name. They may contain any bytes, and are not NUL-terminated.
     */
    const struct quorate_bytes *args;
    /**
     * The number of elements in `args`, at least 1.
     */
    size_t count;
    /**
     * The stream offset of the request's first byte, counted from the first byte fed to the decoder.
     */
    uint64_t offset;
    /**
     * Whether this was an inline request: a line of space-separated words.
     */
    bool is_inline;
} quorate_resp_request;

/**
 * An iterator over the children or attributes of a value, for quorate_resp_next. Copy it to iterate over the same
 * values twice. All its fields are private.
 */
typedef struct quorate_resp_cursor {
    /**
     * Private: the decoder's index of the next value, or of that value's first attribute.
     */
    uint32_t next;
    /**
     * Private: the index after the current run of values.
     */
    uint32_t run_end;
    /**
     * Private: the index after the last run of values. Consecutive attribute headers have one run each.
     */
    uint32_t end;
    /**
     * Private: identifies the decoder and the poll that the cursor belongs to.
     */
    uint64_t generation;
} quorate_resp_cursor;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Encoding commands, for clients. ---- */

/**
 * Appends one encoded command to `buffer`, given as `count` arguments that start with its name.
 *
 * Returns QUORATE_ERR_INVALID_ARGUMENT if `count` is 0, or if an argument points into `buffer`.
 */
enum quorate_status quorate_resp_encode_command(const struct quorate_bytes *args,
                                                size_t count,
                                                struct quorate_buffer *buffer);

/**
 * Appends `count` encoded commands to `buffer`. On an error, nothing is appended.
 *
 * Returns QUORATE_ERR_INVALID_ARGUMENT if a command is empty, or if an argument points into `buffer`.
 */
enum quorate_status quorate_resp_encode_pipeline(const struct quorate_resp_command *commands,
                                                 size_t count,
                                                 struct quorate_buffer *buffer);

/**
 * Creates a prefix for commands that start with the `count` arguments at `fixed`, followed by `more` others. The
 * arguments are copied. Free the prefix with quorate_resp_prefix_free.
 *
 * Returns NULL if `fixed` is invalid, or if `count` and `more` are both 0.
 */
struct quorate_resp_prefix *quorate_resp_prefix_new(const struct quorate_bytes *fixed, size_t count, size_t more);

/**
 * Appends one encoded command to `buffer`: the prefix, followed by the `count` arguments at `rest`.
 *
 * Returns QUORATE_ERR_WRONG_ARGUMENT_COUNT if `count` differs from the `more` that the prefix was created with.
 */
enum quorate_status quorate_resp_prefix_encode(const struct quorate_resp_prefix *prefix,
                                               const struct quorate_bytes *rest,
                                               size_t count,
                                               struct quorate_buffer *buffer);

/* ---- Decoding replies, for clients. ---- */

/**
 * Creates a decoder with a copy of `limits`, or with the default limits if that is NULL.
 * Free the decoder with quorate_resp_decoder_free. Returns NULL only after an internal panic.
 */
struct quorate_resp_decoder *quorate_resp_decoder_new(const struct quorate_resp_limits *limits);

/**
 * Appends a copy of the `len` bytes at `data` to the input. Earlier values become stale.
 *
 * If the decoder has stopped with an error, ignores the bytes and returns that error.
 */
enum quorate_status quorate_resp_decoder_feed(struct quorate_resp_decoder *decoder, const uint8_t *data, size_t len);

/**
 * Reserves at least `len` bytes to read into, which avoids the copy that feeding makes. `data` and `cap` receive the
 * buffer's address and size. Fill it, then call quorate_resp_decoder_commit. The buffer is valid until the next call
 * that changes the decoder. Earlier values become stale.
 *
 * All `len` bytes are allocated, so request the size of one read, such as 16 KiB. Do not pass the result of
 * quorate_resp_decoder_needed without an upper bound, because the peer controls it.
 */
enum quorate_status quorate_resp_decoder_reserve(struct quorate_resp_decoder *decoder,
                                                 size_t len,
                                                 uint8_t **data,
                                                 size_t *cap);

/**
 * Appends the first `len` bytes of the reserved buffer to the input. Earlier values become stale.
 *
 * Returns QUORATE_ERR_COMMIT_TOO_LONG if `len` exceeds the size from quorate_resp_decoder_reserve.
 */
enum quorate_status quorate_resp_decoder_commit(struct quorate_resp_decoder *decoder, size_t len);

/**
 * Writes the next reply or push to `value`. Its `kind` tells them apart. Earlier values become stale.
 *
 * Returns QUORATE_NEED_MORE and leaves `value` unchanged if none is complete yet. Returns an error if the input is not
 * valid RESP or exceeds a limit, and repeats it until a reset. Replies that precede the error are returned first.
 */
enum quorate_status quorate_resp_decoder_poll(struct quorate_resp_decoder *decoder,
                                              struct quorate_resp_value *value);

/**
 * Writes up to `cap` complete replies and pushes to `values`, in order, and their number to `count`. They are all
 * valid at the same time, and earlier values become stale. Process them and call this again, until it returns
 * QUORATE_NEED_MORE, which sets `count` to 0.
 *
 * Returns QUORATE_ERR_INVALID_ARGUMENT if `cap` is 0. Returns a decoding error only if no reply precedes it.
 */
enum quorate_status quorate_resp_decoder_poll_all(struct quorate_resp_decoder *decoder,
                                                  struct quorate_resp_value *values,
                                                  size_t cap,
                                                  size_t *count);

/**
 * Discards all state except the limits, as for a new connection. Offsets restart at 0. This clears an error, and
 * earlier values become stale.
 */
enum quorate_status quorate_resp_decoder_reset(struct quorate_resp_decoder *decoder);

/**
 * Returns the minimum number of further bytes that a poll needs to make progress: at least 1, or 0 after an error.
 * It is exact inside a bulk string, so that a driver can read the rest at once. The peer controls this number, so
 * treat it as a hint.
 */
size_t quorate_resp_decoder_needed(const struct quorate_resp_decoder *decoder);

/**
 * Returns the number of bytes that were fed and not yet returned as replies.
 */
size_t quorate_resp_decoder_buffered(const struct quorate_resp_decoder *decoder);

/**
 * Sets `out` to the bytes that were fed and not yet returned as replies. Use it to switch the connection to another
 * protocol. The view is valid until the next call that changes the decoder.
 */
enum quorate_status quorate_resp_decoder_unread(const struct quorate_resp_decoder *decoder,
                                                struct quorate_bytes *out);

/**
 * Returns the stream offset of the first byte that was not yet returned as a reply. Offsets count from the first
 * byte fed.
 */
uint64_t quorate_resp_decoder_offset(const struct quorate_resp_decoder *decoder);

/**
 * Returns a hash of the decoder's state, which is the same on every platform and in every language.
 */
uint64_t quorate_resp_decoder_state_hash(const struct quorate_resp_decoder *decoder);

/**
 * Returns the error that stopped the decoder, or QUORATE_OK if there is none.
 */
enum quorate_status quorate_resp_decoder_error_code(const struct quorate_resp_decoder *decoder);

/**
 * Returns the stream offset of the invalid byte that stopped the decoder, or 0 if there is no error.
 */
uint64_t quorate_resp_decoder_error_offset(const struct quorate_resp_decoder *decoder);

/**
 * Writes the message of the decoder's error to `buf`: at most `cap` bytes, NUL-terminated. An example is
 * `at byte 12: expected a digit, found "a"`.
 *
 * Returns the length of the whole message without the NUL, as snprintf does; pass NULL and a `cap` of 0 to get the
 * size. Returns 0 and writes nothing if there is no error.
 */
size_t quorate_resp_decoder_error(const struct quorate_resp_decoder *decoder, char *buf, size_t cap);

/**
 * Writes a description of the input that was expected at the error's offset, such as `a digit`. `buf`, `cap` and the
 * result are as for quorate_resp_decoder_error.
 */
size_t quorate_resp_decoder_error_expected(const struct quorate_resp_decoder *decoder, char *buf, size_t cap);

/**
 * Writes the input that was found at the error's offset, quoted and escaped. `buf`, `cap` and the result are as for
 * quorate_resp_decoder_error.
 */
size_t quorate_resp_decoder_error_found(const struct quorate_resp_decoder *decoder, char *buf, size_t cap);

/**
 * Writes up to `cap` tokens of the incomplete reply to `out`, as far as the last poll read it. `count` receives the
 * total number of tokens, even if that exceeds `cap`; pass NULL and a `cap` of 0 to get it. Takes time linear in the
 * number of tokens.
 */
enum quorate_status quorate_resp_decoder_tokens(const struct quorate_resp_decoder *decoder,
                                                struct quorate_resp_token *out,
                                                size_t cap,
                                                size_t *count);

/* ---- Encoding replies and pushes, for servers, proxies and visualizers. ---- */

/**
 * Creates an encoder for RESP version `protocol`. Free it with quorate_resp_encoder_free. Returns NULL unless
 * `protocol` is 2 or 3.
 */
struct quorate_resp_encoder *quorate_resp_encoder_new(int32_t protocol);

/**
 * Returns the RESP version that the encoder writes, 2 or 3.
 */
uint32_t quorate_resp_encoder_protocol(const struct quorate_resp_encoder *encoder);

/**
 * Switches to `protocol`, as a server does after `HELLO`.
 *
 * Returns QUORATE_ERR_INVALID_ARGUMENT unless `protocol` is 2 or 3, or QUORATE_ERR_INCOMPLETE inside a value.
 */
enum quorate_status quorate_resp_encoder_set_protocol(struct quorate_resp_encoder *encoder, int32_t protocol);

/**
 * Returns whether every value that was started is complete.
 */
bool quorate_resp_encoder_is_complete(const struct quorate_resp_encoder *encoder);

/**
 * Sets `out` to the bytes of the complete values that were not yet taken. The view excludes an incomplete value, and
 * is valid until the next call that changes the encoder.
 */
enum quorate_status quorate_resp_encoder_bytes(const struct quorate_resp_encoder *encoder, struct quorate_bytes *out);

/**
 * Moves the bytes of the complete values to the end of `buffer`, or discards them if `buffer` is NULL. An incomplete
 * value stays, and can still be finished.
 */
enum quorate_status quorate_resp_encoder_take(struct quorate_resp_encoder *encoder, struct quorate_buffer *buffer);

/**
 * Discards everything that was written, including an incomplete value.
 */
enum quorate_status quorate_resp_encoder_clear(struct quorate_resp_encoder *encoder);

/**
 * Writes a simple string, such as `OK`. It must not contain line breaks. Returns QUORATE_ERR_LINE_BREAK if it has a
 * CR or LF.
 */
enum quorate_status quorate_resp_encoder_simple_string(struct quorate_resp_encoder *encoder,
                                                       const uint8_t *data,
                                                       size_t len);

/**
 * Writes a simple error, which must not contain line breaks. By convention its first word is an uppercase code, such
 * as `ERR`. Returns QUORATE_ERR_LINE_BREAK if it has a CR or LF.
 */
enum quorate_status quorate_resp_encoder_simple_error(struct quorate_resp_encoder *encoder,
                                                      const uint8_t *data,
                                                      size_t len);

/**
 * Writes an integer.
 */
enum quorate_status quorate_resp_encoder_integer(struct quorate_resp_encoder *encoder, int64_t value);

/**
 * Writes a bulk string, which may contain any bytes.
 */
enum quorate_status quorate_resp_encoder_bulk_string(struct quorate_resp_encoder *encoder,
                                                     const uint8_t *data,
                                                     size_t len);

/**
 * Writes a null: `_`, or `$-1` in RESP2.
 */
enum quorate_status quorate_resp_encoder_null(struct quorate_resp_encoder *encoder);

/**
 * Writes a null array: `_`, or `*-1` in RESP2.
 */
enum quorate_status quorate_resp_encoder_null_array(struct quorate_resp_encoder *encoder);

/**
 * Writes a boolean; in RESP2, the integer 1 or 0.
 */
enum quorate_status quorate_resp_encoder_boolean(struct quorate_resp_encoder *encoder, bool value);

/**
 * Writes a double as the shortest text that parses back to the same value; in RESP2, as a bulk string.
 */
enum quorate_status quorate_resp_encoder_double(struct quorate_resp_encoder *encoder, double value);

/**
 * Writes an integer of any size, given as decimal digits with an optional sign; in RESP2, as a bulk string. Returns
 * QUORATE_ERR_INVALID_BIG_NUMBER for any other bytes.
 */
enum quorate_status quorate_resp_encoder_big_number(struct quorate_resp_encoder *encoder,
                                                    const uint8_t *data,
                                                    size_t len);

/**
 * Writes a bulk error, which may contain any bytes; in RESP2, a simple error with spaces for line breaks.
 */
enum quorate_status quorate_resp_encoder_bulk_error(struct quorate_resp_encoder *encoder,
                                                    const uint8_t *data,
                                                    size_t len);

/**
 * Writes a verbatim string with a format tag, such as `txt` or `mkd`; in RESP2, a bulk string without the tag.
 * `format` points to the tag's three bytes.
 */
enum quorate_status quorate_resp_encoder_verbatim(struct quorate_resp_encoder *encoder,
                                                  const char *format,
                                                  const uint8_t *data,
                                                  size_t len);

/**
 * Writes an array header. The next `count` values are its elements.
 */
enum quorate_status quorate_resp_encoder_array(struct quorate_resp_encoder *encoder, uint64_t count);

/**
 * Writes a map header. The next `2 * pairs` values are its alternating keys and values.
 */
enum quorate_status quorate_resp_encoder_map(struct quorate_resp_encoder *encoder, uint64_t pairs);

/**
 * Writes a set header. The next `count` values are its elements. They are not checked for duplicates.
 */
enum quorate_status quorate_resp_encoder_set(struct quorate_resp_encoder *encoder, uint64_t count);

/**
 * Writes a push header. The next `count` values are its elements, and the first names the kind of push. Returns
 * QUORATE_ERR_NESTED_PUSH inside another value.
 */
enum quorate_status quorate_resp_encoder_push(struct quorate_resp_encoder *encoder, uint64_t count);

/**
 * Writes an attribute header. The next `2 * pairs` values are its alternating keys and values, and the value after
 * those is the one that they describe. RESP2 omits attributes.
 */
enum quorate_status quorate_resp_encoder_attributes(struct quorate_resp_encoder *encoder, uint64_t pairs);

/**
 * Starts a string of unknown length. Write each `quorate_resp_encoder_chunk`, then call
 * `quorate_resp_encoder_end_string`. Returns QUORATE_ERR_NOT_IN_RESP2 in RESP2.
 */
enum quorate_status quorate_resp_encoder_stream_string(struct quorate_resp_encoder *encoder);

/**
 * Writes one chunk of a streamed string.
 *
 * Returns QUORATE_ERR_EMPTY_CHUNK if `len` is 0, which on the wire would end the string, or
 * QUORATE_ERR_CHUNK_EXPECTED outside a streamed string.
 */
enum quorate_status quorate_resp_encoder_chunk(struct quorate_resp_encoder *encoder,
                                               const uint8_t *data,
                                               size_t len);

/**
 * Ends a streamed string. Returns QUORATE_ERR_UNEXPECTED_END if none is open.
 */
enum quorate_status quorate_resp_encoder_end_string(struct quorate_resp_encoder *encoder);

/**
 * Starts an array of unknown length. Write its elements, then call `quorate_resp_encoder_end`. Returns
 * QUORATE_ERR_NOT_IN_RESP2 in RESP2.
 */
enum quorate_status quorate_resp_encoder_stream_array(struct quorate_resp_encoder *encoder);

/**
 * Starts a set of unknown length. Write its elements, then call `quorate_resp_encoder_end`. Returns
 * QUORATE_ERR_NOT_IN_RESP2 in RESP2.
 */
enum quorate_status quorate_resp_encoder_stream_set(struct quorate_resp_encoder *encoder);

/**
 * Starts a map of unknown length. Write alternating keys and values, then call `quorate_resp_encoder_end`. Returns
 * QUORATE_ERR_NOT_IN_RESP2 in RESP2.
 */
enum quorate_status quorate_resp_encoder_stream_map(struct quorate_resp_encoder *encoder);

/**
 * Ends a streamed array, set or map.
 *
 * Returns QUORATE_ERR_UNEXPECTED_END if none is open, QUORATE_ERR_ODD_MAP after a key without a value, or
 * QUORATE_ERR_DANGLING_ATTRIBUTE after attributes without a value.
 */
enum quorate_status quorate_resp_encoder_end(struct quorate_resp_encoder *encoder);

/**
 * Writes a decoded value, for example in a proxy that speaks the other protocol to its client. Its elements and
 * attributes are included, and are downgraded in RESP2 like any others.
 *
 * Returns QUORATE_ERR_STALE if the value is stale, or any error from writing one of its parts.
 */
enum quorate_status quorate_resp_encoder_value(struct quorate_resp_encoder *encoder,
                                               const struct quorate_resp_decoder *decoder,
                                               const struct quorate_resp_value *value);

/* ---- Limits on the input that a decoder accepts. ---- */

/**
 * Writes the default limits on replies to `limits`.
 */
enum quorate_status quorate_resp_limits_init(struct quorate_resp_limits *limits);

/**
 * Writes the default limits on requests to `limits`.
 */
enum quorate_status quorate_resp_request_limits_init(struct quorate_resp_request_limits *limits);

/* ---- Complete replies that outlive a decoder's poll. ---- */

/**
 * Writes a deep copy of `value` to `reply`, which stays valid when `decoder` changes or is freed. Read the copy like
 * any other value, passing `reply->decoder` to the functions. Free it with quorate_resp_reply_free.
 *
 * Returns QUORATE_ERR_STALE if the value is stale.
 */
enum quorate_status quorate_resp_reply_keep(const struct quorate_resp_decoder *decoder,
                                            const struct quorate_resp_value *value,
                                            struct quorate_resp_reply *reply);

/**
 * Frees a reply from quorate_resp_reply_keep. Its `decoder` is set to NULL, so freeing the same struct twice is
 * harmless. NULL is ignored. Do not free a reply from a handle's output: that handle owns it.
 */
void quorate_resp_reply_free(struct quorate_resp_reply *reply);

/* ---- Decoding requests, for servers. ---- */

/**
 * Creates a request decoder with a copy of `limits`, or with the default limits if that is NULL.
 * Free the decoder with quorate_resp_request_decoder_free.
 */
struct quorate_resp_request_decoder *quorate_resp_request_decoder_new(const struct quorate_resp_request_limits *limits);

/**
 * Sets whether the client is authenticated. It takes effect from the next request header or argument. An
 * unauthenticated client may send at most 10 arguments of at most 16,384 bytes each. This call invalidates the last
 * polled request.
 */
enum quorate_status quorate_resp_request_decoder_set_authenticated(struct quorate_resp_request_decoder *decoder,
                                                                   bool authenticated);

/**
 * Appends a copy of the `len` bytes at `data` to the input.
 *
 * If the decoder has stopped with an error, ignores the bytes and returns that error.
 */
enum quorate_status quorate_resp_request_decoder_feed(struct quorate_resp_request_decoder *decoder,
                                                      const uint8_t *data,
                                                      size_t len);

/**
 * Reserves at least `len` bytes to read into, which avoids the copy that feeding makes. `data` and `cap` receive the
 * buffer's address and size. Fill it, then call quorate_resp_request_decoder_commit. The buffer is valid until the
 * next call that changes the decoder.
 */
enum quorate_status quorate_resp_request_decoder_reserve(struct quorate_resp_request_decoder *decoder,
                                                         size_t len,
                                                         uint8_t **data,
                                                         size_t *cap);

/**
 * Appends the first `len` bytes of the reserved buffer to the input.
 *
 * Returns QUORATE_ERR_COMMIT_TOO_LONG if `len` exceeds the size from quorate_resp_request_decoder_reserve.
 */
enum quorate_status quorate_resp_request_decoder_commit(struct quorate_resp_request_decoder *decoder, size_t len);

/**
 * Writes the next request to `request`.
 *
 * Returns QUORATE_NEED_MORE and leaves `request` unchanged if none is complete yet. Returns an error if the input is
 * not a valid request or exceeds a limit, and repeats it until a reset.
 */
enum quorate_status quorate_resp_request_decoder_poll(struct quorate_resp_request_decoder *decoder,
                                                      struct quorate_resp_request *request);

/**
 * Discards all state except the limits, as for a new connection. Offsets restart at 0. This clears an error.
 */
enum quorate_status quorate_resp_request_decoder_reset(struct quorate_resp_request_decoder *decoder);

/**
 * Returns the minimum number of further bytes that a poll needs to make progress: at least 1, or 0 after an error.
 * The client controls this number, so treat it as a hint.
 */
size_t quorate_resp_request_decoder_needed(const struct quorate_resp_request_decoder *decoder);

/**
 * Returns the number of bytes that were fed and not yet returned as requests.
 */
size_t quorate_resp_request_decoder_buffered(const struct quorate_resp_request_decoder *decoder);

/**
 * Returns the stream offset of the first byte that was not yet returned as a request. Offsets count from the first
 * byte fed.
 */
uint64_t quorate_resp_request_decoder_offset(const struct quorate_resp_request_decoder *decoder);

/**
 * Returns a hash of the decoder's state, which is the same on every platform and in every language.
 */
uint64_t quorate_resp_request_decoder_state_hash(const struct quorate_resp_request_decoder *decoder);

/**
 * Returns the error that stopped the decoder, or QUORATE_OK if there is none.
 */
enum quorate_status quorate_resp_request_decoder_error_code(const struct quorate_resp_request_decoder *decoder);

/**
 * Returns the stream offset of the invalid input that stopped the decoder, or 0 if there is no error.
 */
uint64_t quorate_resp_request_decoder_error_offset(const struct quorate_resp_request_decoder *decoder);

/**
 * Writes the message of the decoder's error to `buf`: at most `cap` bytes, NUL-terminated. It is the text of
 * redis-server, such as `Protocol error: expected '$', got 'x'`.
 *
 * Returns the length of the whole message without the NUL, as snprintf does; pass NULL and a `cap` of 0 to get the
 * size. Returns 0 and writes nothing if there is no error.
 */
size_t quorate_resp_request_decoder_error(const struct quorate_resp_request_decoder *decoder, char *buf, size_t cap);

/**
 * Splits the `len` bytes at `line` into words, by the quoting rules of inline commands. Double quotes allow the
 * escapes `\n`, `\r`, `\t`, `\b`, `\a` and `\xHH`, and single quotes allow `\'`.
 *
 * The unquoted bytes are written to the `cap` bytes at `buf`, a view of each word to the `words_cap` elements at
 * `words`, and the number of words to `count`. A `cap` of `len` and a `words_cap` of `len / 2 + 1` always suffice.
 *
 * Returns QUORATE_ERR_BUFFER_TOO_SMALL if either is too small, and then sets only `count`. Returns
 * QUORATE_ERR_UNBALANCED_QUOTES if a quote is not closed, or a closing quote is directly followed by text.
 */
enum quorate_status quorate_resp_split_inline(const uint8_t *line,
                                              size_t len,
                                              uint8_t *buf,
                                              size_t cap,
                                              struct quorate_bytes *words,
                                              size_t words_cap,
                                              size_t *count);

/* ---- RESP types, and tokens for protocol inspectors. ---- */

/**
 * Returns the stable name of a quorate_resp_kind in snake case, such as "bulk_string". An unknown number gives
 * "unlisted". The string is static and never NULL.
 */
const char *quorate_resp_kind_str(int32_t kind);

/* ---- Reading decoded values. ---- */

/**
 * Returns whether `value` is a RESP3 null, a null bulk string or a null array. Returns false if the pointer is NULL.
 */
bool quorate_resp_is_null(const struct quorate_resp_value *value);

/**
 * Returns whether `value` is a simple error or a bulk error. Returns false if the pointer is NULL.
 */
bool quorate_resp_is_error(const struct quorate_resp_value *value);

/**
 * Returns whether this is a push that replies to `SUBSCRIBE`, `UNSUBSCRIBE`, `PSUBSCRIBE`, `PUNSUBSCRIBE`,
 * `SSUBSCRIBE` or `SUNSUBSCRIBE`. These commands have no other reply, except for an error.
 *
 * The server sends one confirmation per channel in the command. An unsubscribe command without channels gets one per
 * existing subscription, or a single one if there was none. In RESP2, confirmations are arrays.
 *
 * Returns false if `value` is NULL or stale.
 */
bool quorate_resp_is_confirmation(const struct quorate_resp_decoder *decoder, const struct quorate_resp_value *value);

/**
 * Initializes `cursor` to iterate over the children of `value` with quorate_resp_next. These are the elements of an
 * array, set or push, the alternating keys and values of a map, or the chunks of a streamed string. Takes constant
 * time.
 *
 * Returns QUORATE_ERR_WRONG_KIND for other kinds, or QUORATE_ERR_STALE if the value is stale.
 */
enum quorate_status quorate_resp_children(const struct quorate_resp_decoder *decoder,
                                          const struct quorate_resp_value *value,
                                          struct quorate_resp_cursor *cursor);

/**
 * Initializes `cursor` to iterate over the attributes of `value`, as alternating keys and values. If there are none,
 * the first quorate_resp_next returns QUORATE_END. Takes constant time.
 *
 * Returns QUORATE_ERR_STALE if the value is stale.
 */
enum quorate_status quorate_resp_attributes(const struct quorate_resp_decoder *decoder,
                                            const struct quorate_resp_value *value,
                                            struct quorate_resp_cursor *cursor);

/**
 * Writes the next value of `cursor` to `value`, and advances the cursor. Takes constant time, apart from skipping the
 * value's attributes.
 *
 * After the last value, returns QUORATE_END and leaves `value` unchanged. Returns QUORATE_ERR_STALE if the decoder has
 * changed since the cursor was initialized.
 */
enum quorate_status quorate_resp_next(const struct quorate_resp_decoder *decoder,
                                      struct quorate_resp_cursor *cursor,
                                      struct quorate_resp_value *value);

/**
 * Copies the bytes of a string, error or big number to the `cap` bytes at `buf`, and writes their number to `len`. The
 * chunks of a streamed string are joined. No NUL is appended.
 *
 * If the bytes do not fit, sets `len`, copies nothing and returns QUORATE_ERR_BUFFER_TOO_SMALL; pass NULL and a `cap`
 * of 0 to get the size. Returns QUORATE_ERR_WRONG_KIND for other kinds, or QUORATE_ERR_STALE if the value is stale.
 */
enum quorate_status quorate_resp_value_copy(const struct quorate_resp_decoder *decoder,
                                            const struct quorate_resp_value *value,
                                            uint8_t *buf,
                                            size_t cap,
                                            size_t *len);

/**
 * Formats `value` as readable text, such as `{"a": [1, null]}`, which is the same in every language. Writes at most
 * `cap` bytes to `buf`, NUL-terminated.
 *
 * Returns the length of the whole text without the NUL, as snprintf does; pass NULL and a `cap` of 0 to get the size.
 * Returns 0 and writes nothing if the value is NULL or stale.
 */
size_t quorate_resp_value_text(const struct quorate_resp_decoder *decoder,
                               const struct quorate_resp_value *value,
                               char *buf,
                               size_t cap);

/**
 * Writes a view of the value's encoded bytes, including its attributes, to `bytes`. `offset` receives their position
 * in the stream, counted from the first byte fed to the decoder. Either pointer may be NULL. The view is valid as long
 * as the value.
 *
 * Returns QUORATE_ERR_STALE if the value is stale.
 */
enum quorate_status quorate_resp_value_wire(const struct quorate_resp_decoder *decoder,
                                            const struct quorate_resp_value *value,
                                            struct quorate_bytes *bytes,
                                            uint64_t *offset);

/**
 * Writes up to `cap` of the value's tokens to `out`, in wire order and including its attributes. `count` receives the
 * total number of tokens, even if that exceeds `cap`; pass NULL and a `cap` of 0 to get it. Takes time linear in the
 * number of tokens.
 *
 * Returns QUORATE_ERR_STALE if the value is stale.
 */
enum quorate_status quorate_resp_value_tokens(const struct quorate_resp_decoder *decoder,
                                              const struct quorate_resp_value *value,
                                              struct quorate_resp_token *out,
                                              size_t cap,
                                              size_t *count);

/* ---- Lifecycle functions of quorate_resp_prefix. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_resp_prefix_free(struct quorate_resp_prefix *handle);

/* ---- Lifecycle functions of quorate_resp_decoder. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_resp_decoder_free(struct quorate_resp_decoder *handle);

/* ---- Lifecycle functions of quorate_resp_encoder. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_resp_encoder_free(struct quorate_resp_encoder *handle);

/* ---- Lifecycle functions of quorate_resp_request_decoder. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_resp_request_decoder_free(struct quorate_resp_request_decoder *handle);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_RESP_H */
