/*
 * The reader of hiredis 1 on Quorate's decoder, for programs that read replies with it and bring their own sockets:
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 *     #include <quorate/hiredis.h>                   in place of <hiredis/hiredis.h> or <hiredis/read.h>
 *
 * It has redisReader*, redisReply, redisReplyObjectFunctions, freeReplyObject and redisFormatCommand*. There are no connections.
 *
 * What differs, for hiredis loses or misreads it: attributes are passed over and are no replies; `!` is an error of the server's; a push
 * inside a reply comes out before it; a length that is none is told in the decoder's words. Objects are made when all of a reply is there, and memory is never reserved by an announced number.
 * Memory that a program is handed comes from malloc.
 */
#ifndef QUORATE_HIREDIS_H
#define QUORATE_HIREDIS_H

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "resp.h"

#define REDIS_ERR -1
#define REDIS_OK 0

#define REDIS_ERR_IO 1
#define REDIS_ERR_OTHER 2
#define REDIS_ERR_EOF 3
#define REDIS_ERR_PROTOCOL 4
#define REDIS_ERR_OOM 5
#define REDIS_ERR_TIMEOUT 6

#define REDIS_REPLY_STRING 1
#define REDIS_REPLY_ARRAY 2
#define REDIS_REPLY_INTEGER 3
#define REDIS_REPLY_NIL 4
#define REDIS_REPLY_STATUS 5
#define REDIS_REPLY_ERROR 6
#define REDIS_REPLY_DOUBLE 7
#define REDIS_REPLY_BOOL 8
#define REDIS_REPLY_MAP 9
#define REDIS_REPLY_SET 10
#define REDIS_REPLY_ATTR 11
#define REDIS_REPLY_PUSH 12
#define REDIS_REPLY_BIGNUM 13
#define REDIS_REPLY_VERB 14

#define REDIS_READER_MAX_BUF (1024 * 16)
#define REDIS_READER_MAX_ARRAY_ELEMENTS ((1LL << 32) - 1)
#define REDIS_READER_MAX_REPLY_DEPTH 1024

/** Where an object stands that is to be made. */
typedef struct redisReadTask {
    int type;
    long long elements;
    /** Its place in `parent`. */
    int idx;
    void *obj;
    struct redisReadTask *parent;
    void *privdata;
} redisReadTask;

/** What makes objects of replies. Each that is NULL makes none; one that returns NULL has no memory. */
typedef struct redisReplyObjectFunctions {
    void *(*createString)(const redisReadTask *, char *, size_t);
    void *(*createArray)(const redisReadTask *, size_t);
    void *(*createInteger)(const redisReadTask *, long long);
    void *(*createDouble)(const redisReadTask *, double, char *, size_t);
    void *(*createNil)(const redisReadTask *);
    void *(*createBool)(const redisReadTask *, int);
    void (*freeObject)(void *);
} redisReplyObjectFunctions;

typedef struct redisReader {
    int err;
    char errstr[128];
    /** Of no use here: memory is given back by itself. */
    size_t maxbuf;
    /** The most elements of each array, set or push, or pairs of each map; and the deepest nesting. Set them before anything is fed. 0 switches one off. */
    long long maxelements;
    int maxdepth;
    redisReplyObjectFunctions *fn;
    void *privdata;
    /** Private. */
    quorate_resp_decoder *decoder;
    size_t checked;
} redisReader;

/** A reply. A map has `elements` for its keys and values in turn. */
typedef struct redisReply {
    int type;
    long long integer;
    double dval;
    size_t len;
    char *str;
    char vtype[4];
    size_t elements;
    struct redisReply **element;
} redisReply;

/* ---- replies as objects */

/** Frees a reply and all that is in it, however deep. */
static inline void freeReplyObject(void *object) {
    redisReply *reply = (redisReply *)object, *parent = NULL;
    while (reply != NULL) {
        if (reply->elements > 0) {
            redisReply *child = reply->element[--reply->elements];
            if (child != NULL) {
                /* Where the child stood is the way back. */
                reply->element[reply->elements] = parent;
                parent = reply;
                reply = child;
            }
            continue;
        }
        free(reply->str);
        if (reply->element != NULL) {
            free(reply->element);
        }
        free(reply);
        reply = parent;
        if (parent != NULL) {
            parent = reply->element[reply->elements];
        }
    }
}

/** A new reply, in its place in its parent; NULL without memory. */
static inline redisReply *quorate_hiredis_new(const redisReadTask *task, int type) {
    /* Not calloc, which passes by the quickest lists of glibc. */
    redisReply *reply = (redisReply *)malloc(sizeof *reply);
    if (reply != NULL) {
        reply->type = type;
        reply->integer = 0;
        reply->dval = 0;
        reply->len = reply->elements = 0;
        reply->str = NULL;
        memset(reply->vtype, 0, sizeof reply->vtype);
        reply->element = NULL;
        if (task->parent != NULL) {
            ((redisReply *)task->parent->obj)->element[task->idx] = reply;
        }
    }
    return reply;
}

/** The same with a string. It is freed with its parent if it has one. */
static inline redisReply *quorate_hiredis_text(const redisReadTask *task, int type, const char *text, size_t len) {
    char *copy = (char *)malloc(len + 1);
    redisReply *reply = copy == NULL ? NULL : quorate_hiredis_new(task, type);
    if (reply == NULL) {
        free(copy);
        return NULL;
    }
    if (len > 0) {
        memcpy(copy, text, len);
    }
    copy[len] = '\0';
    reply->str = copy;
    reply->len = len;
    return reply;
}

static inline void *quorate_hiredis_string(const redisReadTask *task, char *text, size_t len) {
    redisReply *reply;
    if (task->type != REDIS_REPLY_VERB) {
        return quorate_hiredis_text(task, task->type, text, len);
    }
    /* Its format stands before it: three bytes and a colon. */
    reply = quorate_hiredis_text(task, task->type, text + 4, len - 4);
    if (reply != NULL) {
        memcpy(reply->vtype, text, 3);
    }
    return reply;
}

static inline void *quorate_hiredis_array(const redisReadTask *task, size_t elements) {
    redisReply *reply = quorate_hiredis_new(task, task->type);
    if (reply != NULL && elements > 0) {
        reply->element = (redisReply **)calloc(elements, sizeof *reply->element);
        if (reply->element == NULL) {
            if (task->parent != NULL) {
                ((redisReply *)task->parent->obj)->element[task->idx] = NULL;
            }
            free(reply);
            return NULL;
        }
        reply->elements = elements;
    }
    return reply;
}

static inline void *quorate_hiredis_integer(const redisReadTask *task, long long value) {
    redisReply *reply = quorate_hiredis_new(task, REDIS_REPLY_INTEGER);
    if (reply != NULL) {
        reply->integer = value;
    }
    return reply;
}

static inline void *quorate_hiredis_double(const redisReadTask *task, double value, char *text, size_t len) {
    redisReply *reply = quorate_hiredis_text(task, REDIS_REPLY_DOUBLE, text, len);
    if (reply != NULL) {
        reply->dval = value;
    }
    return reply;
}

static inline void *quorate_hiredis_nil(const redisReadTask *task) {
    return quorate_hiredis_new(task, REDIS_REPLY_NIL);
}

static inline void *quorate_hiredis_bool(const redisReadTask *task, int value) {
    redisReply *reply = quorate_hiredis_new(task, REDIS_REPLY_BOOL);
    if (reply != NULL) {
        reply->integer = value != 0;
    }
    return reply;
}

/* ---- the reader */

static inline redisReader *redisReaderCreateWithFunctions(redisReplyObjectFunctions *functions) {
    redisReader *reader = (redisReader *)calloc(1, sizeof *reader);
    if (reader != NULL) {
        reader->fn = functions;
        reader->maxbuf = REDIS_READER_MAX_BUF;
        reader->maxelements = REDIS_READER_MAX_ARRAY_ELEMENTS;
        reader->maxdepth = REDIS_READER_MAX_REPLY_DEPTH;
    }
    return reader;
}

/** A reader whose replies are redisReply. */
static inline redisReader *redisReaderCreate(void) {
    static redisReplyObjectFunctions functions = {
        quorate_hiredis_string, quorate_hiredis_array, quorate_hiredis_integer, quorate_hiredis_double,
        quorate_hiredis_nil,    quorate_hiredis_bool,  freeReplyObject,
    };
    return redisReaderCreateWithFunctions(&functions);
}

static inline void redisReaderFree(redisReader *reader) {
    if (reader != NULL) {
        quorate_resp_decoder_free(reader->decoder);
        free(reader);
    }
}

static inline void quorate_hiredis_fail(redisReader *reader, int err, const char *text) {
    reader->err = err;
    snprintf(reader->errstr, sizeof reader->errstr, "%s", text);
}

/** What hiredis calls an error of the decoder's; NULL where it has no words for it. */
static inline const char *quorate_hiredis_words_of(int32_t status) {
    switch (status) {
    case QUORATE_ERR_INVALID_INTEGER:
        return "Bad integer value";
    case QUORATE_ERR_INVALID_DOUBLE:
        return "Bad double value";
    case QUORATE_ERR_INVALID_BOOLEAN:
        return "Bad bool value";
    case QUORATE_ERR_INVALID_NULL:
        return "Bad nil value";
    case QUORATE_ERR_DEPTH_LIMIT:
        return "Max nesting depth exceeded";
    case QUORATE_ERR_BULK_LIMIT:
        return "Bulk string length out of range";
    case QUORATE_ERR_ELEMENTS_LIMIT:
        return "Multi-bulk length out of range";
    default:
        return NULL;
    }
}

static inline void quorate_hiredis_refuse(redisReader *reader, int32_t status) {
    const char *words = quorate_hiredis_words_of(status);
    char text[128], found[32];
    if (status == QUORATE_ERR_UNKNOWN_TYPE) {
        quorate_resp_decoder_error_found(reader->decoder, found, sizeof found);
        snprintf(text, sizeof text, "Protocol error, got %s as reply type byte", found);
    } else {
        quorate_resp_decoder_error(reader->decoder, text, sizeof text);
    }
    quorate_hiredis_fail(reader, REDIS_ERR_PROTOCOL, words != NULL ? words : text);
}

/** Takes in a copy of what came. */
static inline int redisReaderFeed(redisReader *reader, const char *buf, size_t len) {
    if (reader->err != 0) {
        return REDIS_ERR;
    }
    if (reader->decoder == NULL) {
        quorate_resp_limits limits;
        quorate_resp_limits_init(&limits);
        limits.max_depth = reader->maxdepth > 0 ? (uint64_t)reader->maxdepth : QUORATE_RESP_NO_LIMIT;
        if (reader->maxelements <= 0) {
            limits.max_elements = QUORATE_RESP_NO_LIMIT;
        }
        reader->decoder = quorate_resp_decoder_new(&limits);
        if (reader->decoder == NULL) {
            quorate_hiredis_fail(reader, REDIS_ERR_OOM, "Out of memory");
            return REDIS_ERR;
        }
    }
    if (buf != NULL && len >= 1) {
        /* What is wrong is told where replies are asked for. */
        quorate_resp_decoder_feed(reader->decoder, (const uint8_t *)buf, len);
    }
    return REDIS_OK;
}

/** What hiredis calls a kind. */
static inline int quorate_hiredis_type(enum quorate_resp_kind kind) {
    switch (kind) {
    case QUORATE_RESP_SIMPLE_STRING:
        return REDIS_REPLY_STATUS;
    case QUORATE_RESP_SIMPLE_ERROR:
    case QUORATE_RESP_BULK_ERROR:
        return REDIS_REPLY_ERROR;
    case QUORATE_RESP_INTEGER:
        return REDIS_REPLY_INTEGER;
    case QUORATE_RESP_BULK_STRING:
    case QUORATE_RESP_STREAMED_STRING:
        return REDIS_REPLY_STRING;
    case QUORATE_RESP_BOOLEAN:
        return REDIS_REPLY_BOOL;
    case QUORATE_RESP_DOUBLE:
        return REDIS_REPLY_DOUBLE;
    case QUORATE_RESP_BIG_NUMBER:
        return REDIS_REPLY_BIGNUM;
    case QUORATE_RESP_VERBATIM:
        return REDIS_REPLY_VERB;
    case QUORATE_RESP_ARRAY:
        return REDIS_REPLY_ARRAY;
    case QUORATE_RESP_MAP:
        return REDIS_REPLY_MAP;
    case QUORATE_RESP_SET:
        return REDIS_REPLY_SET;
    case QUORATE_RESP_PUSH:
        return REDIS_REPLY_PUSH;
    default:
        return REDIS_REPLY_NIL;
    }
}

/** Whether a value is the most common kind: a string that becomes a redisReply. */
static inline bool quorate_hiredis_is_plain(const redisReader *reader, const quorate_resp_value *value) {
    return value->kind == QUORATE_RESP_BULK_STRING && reader->fn != NULL && reader->fn->createString == quorate_hiredis_string;
}

/** The object of what has nothing in it, or of an aggregate without its elements; NULL without memory. */
static inline void *quorate_hiredis_object(redisReader *reader, const redisReadTask *task, const quorate_resp_value *value) {
    const redisReplyObjectFunctions *fn = reader->fn;
    void *object = (void *)(size_t)task->type;
    char *text = (char *)(size_t)value->data, *joined = NULL;
    size_t len = value->len;
    if (fn == NULL) {
        return object;
    }
    switch (task->type) {
    case REDIS_REPLY_INTEGER:
        return fn->createInteger == NULL ? object : fn->createInteger(task, value->integer);
    case REDIS_REPLY_NIL:
        return fn->createNil == NULL ? object : fn->createNil(task);
    case REDIS_REPLY_BOOL:
        return fn->createBool == NULL ? object : fn->createBool(task, value->boolean);
    case REDIS_REPLY_DOUBLE: {
        quorate_bytes wire;
        if (fn->createDouble == NULL) {
            return object;
        }
        /* Its text is the last line on the wire, between the comma and CR LF; attributes may stand before it. */
        quorate_resp_value_wire(reader->decoder, value, &wire, NULL);
        text = (char *)(size_t)wire.data + wire.len - 2;
        for (len = 0; text[-1] != ','; len++) {
            text--;
        }
        return fn->createDouble(task, value->number, text, len);
    }
    case REDIS_REPLY_ARRAY:
    case REDIS_REPLY_MAP:
    case REDIS_REPLY_SET:
    case REDIS_REPLY_PUSH:
        return fn->createArray == NULL ? object : fn->createArray(task, value->elements);
    default:
        break;
    }
    if (fn->createString == NULL) {
        return object;
    }
    if (task->type == REDIS_REPLY_VERB || value->kind == QUORATE_RESP_STREAMED_STRING) {
        size_t format = task->type == REDIS_REPLY_VERB ? 4 : 0;
        quorate_resp_value_copy(reader->decoder, value, NULL, 0, &len);
        joined = (char *)malloc(len + format + 1);
        if (joined == NULL) {
            return NULL;
        }
        if (format > 0) {
            memcpy(joined, value->format, 3);
            joined[3] = ':';
        }
        quorate_resp_value_copy(reader->decoder, value, (uint8_t *)joined + format, len, &len);
        text = joined;
        len += format;
    }
    object = fn->createString(task, text, len);
    free(joined);
    return object;
}

/** Returns whether an aggregate exceeds `maxelements`, and sets the reader's error if so. hiredis counts a map's pairs. */
static inline bool quorate_hiredis_exceeds(redisReader *reader, enum quorate_resp_kind kind, uint64_t elements) {
    uint64_t count = kind == QUORATE_RESP_MAP || kind == QUORATE_RESP_ATTRIBUTE ? elements / 2 : elements;
    if (reader->maxelements <= 0 || count <= (uint64_t)reader->maxelements || kind == QUORATE_RESP_STREAMED_STRING) {
        return false;
    }
    quorate_hiredis_refuse(reader, QUORATE_ERR_ELEMENTS_LIMIT);
    return true;
}

/**
 * Applies a lowered `maxelements` to the headers of an incomplete reply. Each check reads all of its tokens, so beyond 1 KiB it is
 * repeated only when the reply has doubled in size. That keeps the total time linear.
 */
static inline int quorate_hiredis_check_incomplete(redisReader *reader) {
    quorate_resp_token *tokens;
    size_t buffered, count = 0, i;
    if (reader->maxelements <= 0 || reader->maxelements >= REDIS_READER_MAX_ARRAY_ELEMENTS) {
        return REDIS_OK;
    }
    buffered = quorate_resp_decoder_buffered(reader->decoder);
    if (buffered > 1024 && buffered / 2 < reader->checked) {
        return REDIS_OK;
    }
    reader->checked = buffered;
    quorate_resp_decoder_tokens(reader->decoder, NULL, 0, &count);
    if (count == 0) {
        return REDIS_OK;
    }
    tokens = (quorate_resp_token *)calloc(count, sizeof *tokens);
    if (tokens == NULL) {
        quorate_hiredis_fail(reader, REDIS_ERR_OOM, "Out of memory");
        return REDIS_ERR;
    }
    quorate_resp_decoder_tokens(reader->decoder, tokens, count, &count);
    for (i = 0; i < count && reader->err == 0; i++) {
        quorate_hiredis_exceeds(reader, tokens[i].kind, tokens[i].elements);
    }
    free(tokens);
    return reader->err == 0 ? REDIS_OK : REDIS_ERR;
}

/** An aggregate that is being filled. */
typedef struct quorate_hiredis_open {
    redisReadTask task;
    quorate_resp_cursor cursor;
    struct quorate_hiredis_open *outer;
} quorate_hiredis_open;

/** Makes the objects of a reply, the outer ones first. Returns the outermost, or NULL without memory or beyond `maxelements`. */
static inline void *quorate_hiredis_build(redisReader *reader, quorate_resp_value *value) {
    quorate_hiredis_open *open = NULL;
    void *whole = NULL;
    int idx = 0;
    for (;;) {
        redisReadTask task;
        void *object;
        bool is_filled;
        task.obj = NULL;
        task.type = quorate_hiredis_type(value->kind);
        task.idx = open == NULL ? -1 : idx;
        task.elements = (long long)value->elements;
        task.parent = open == NULL ? NULL : &open->task;
        task.privdata = reader->privdata;
        if (quorate_hiredis_is_plain(reader, value)) {
            object = quorate_hiredis_text(&task, REDIS_REPLY_STRING, (const char *)value->data, value->len);
        } else {
            object = quorate_hiredis_exceeds(reader, value->kind, value->elements) ? NULL : quorate_hiredis_object(reader, &task, value);
        }
        if (open == NULL) {
            whole = object;
        }
        is_filled = value->elements > 0 && value->kind != QUORATE_RESP_STREAMED_STRING;
        if (object != NULL && is_filled) {
            quorate_hiredis_open *inner = (quorate_hiredis_open *)malloc(sizeof *inner);
            if (inner != NULL) {
                inner->task = task;
                inner->task.obj = object;
                inner->outer = open;
                quorate_resp_children(reader->decoder, value, &inner->cursor);
                open = inner;
                idx = -1;
            } else {
                object = NULL;
            }
        }
        if (object == NULL) {
            while (open != NULL) {
                quorate_hiredis_open *outer = open->outer;
                free(open);
                open = outer;
            }
            if (whole != NULL && reader->fn != NULL && reader->fn->freeObject != NULL) {
                reader->fn->freeObject(whole);
            }
            return NULL;
        }
        while (open != NULL && quorate_resp_next(reader->decoder, &open->cursor, value) != QUORATE_OK) {
            quorate_hiredis_open *outer = open->outer;
            idx = open->task.idx;
            free(open);
            open = outer;
        }
        if (open == NULL) {
            return whole;
        }
        idx += 1;
    }
}

/** Makes `reply` the next one, or NULL while none is complete. */
static inline int redisReaderGetReply(redisReader *reader, void **reply) {
    quorate_resp_value value;
    enum quorate_status status;
    void *object;
    if (reply != NULL) {
        *reply = NULL;
    }
    if (reader->err != 0) {
        return REDIS_ERR;
    }
    if (reader->decoder == NULL) {
        return REDIS_OK;
    }
    status = quorate_resp_decoder_poll(reader->decoder, &value);
    if (status == QUORATE_NEED_MORE) {
        return quorate_hiredis_check_incomplete(reader);
    }
    if (status != QUORATE_OK) {
        quorate_hiredis_refuse(reader, status);
        return REDIS_ERR;
    }
    reader->checked = 0;
    object = quorate_hiredis_build(reader, &value);
    if (object == NULL) {
        if (reader->err == 0) {
            quorate_hiredis_fail(reader, REDIS_ERR_OOM, "Out of memory");
        }
        return REDIS_ERR;
    }
    if (reply != NULL) {
        *reply = object;
    } else if (reader->fn != NULL && reader->fn->freeObject != NULL) {
        reader->fn->freeObject(object);
    }
    return REDIS_OK;
}

#define redisReaderSetPrivdata(reader, data) ((void)((reader)->privdata = (data)))
#define redisReaderGetError(reader) ((reader)->errstr)

/* ---- commands */

/** Frees what a redisFormatCommand* made. */
static inline void redisFreeCommand(char *command) {
    free(command);
}

/** Makes `target` the bytes of a command, and returns how many they are; -1 without memory. `lengths` may be NULL for strings. */
static inline long long redisFormatCommandArgv(char **target, int argc, const char **argv, const size_t *lengths) {
    quorate_buffer *buffer = quorate_buffer_new();
    quorate_bytes *args = (quorate_bytes *)calloc(argc > 0 ? (size_t)argc : 1, sizeof *args);
    quorate_bytes bytes = {NULL, 0};
    char *copy = NULL;
    int i;
    if (target != NULL && buffer != NULL && args != NULL) {
        for (i = 0; i < argc; i++) {
            args[i].data = (const uint8_t *)argv[i];
            args[i].len = lengths != NULL ? lengths[i] : strlen(argv[i]);
        }
        if (quorate_resp_encode_command(args, argc > 0 ? (size_t)argc : 0, buffer) == QUORATE_OK) {
            quorate_buffer_bytes(buffer, &bytes);
            copy = (char *)malloc(bytes.len + 1);
        }
        if (copy != NULL) {
            memcpy(copy, bytes.data, bytes.len);
            copy[bytes.len] = '\0';
            *target = copy;
        }
    }
    quorate_buffer_free(buffer);
    free(args);
    return copy == NULL ? -1 : (long long)bytes.len;
}

/** Words that are being put together. */
typedef struct quorate_hiredis_words {
    char **word;
    size_t *len;
    int count;
    /** Whether the last word may go on. */
    bool is_begun;
    bool has_failed;
} quorate_hiredis_words;

static inline void quorate_hiredis_put(quorate_hiredis_words *words, const char *text, size_t len) {
    char *longer;
    if (!words->is_begun && !words->has_failed) {
        char **word = (char **)realloc(words->word, ((size_t)words->count + 1) * sizeof *word);
        size_t *lens = (size_t *)realloc(words->len, ((size_t)words->count + 1) * sizeof *lens);
        words->word = word != NULL ? word : words->word;
        words->len = lens != NULL ? lens : words->len;
        if (word == NULL || lens == NULL) {
            words->has_failed = true;
            return;
        }
        words->word[words->count] = NULL;
        words->len[words->count] = 0;
        words->count += 1;
        words->is_begun = true;
    }
    if (words->has_failed) {
        return;
    }
    longer = (char *)realloc(words->word[words->count - 1], words->len[words->count - 1] + len + 1);
    if (longer == NULL) {
        words->has_failed = true;
        return;
    }
    if (len > 0) {
        memcpy(longer + words->len[words->count - 1], text, len);
    }
    words->word[words->count - 1] = longer;
    words->len[words->count - 1] += len;
}

/**
 * Formats a command: spaces part its words, %s is a string, %b bytes and their length as size_t, %% a percent sign, and numbers are
 * as in printf. Returns how many bytes `target` has; -1 without memory, -2 for a format that is none.
 */
static inline int redisvFormatCommand(char **target, const char *format, va_list ap) {
    quorate_hiredis_words words = {NULL, NULL, 0, false, false};
    int status = 0, i;
    for (; *format != '\0' && status == 0; format++) {
        if (*format == ' ') {
            words.is_begun = false;
        } else if (*format != '%' || format[1] == '\0') {
            quorate_hiredis_put(&words, format, 1);
        } else if (*++format == '%') {
            quorate_hiredis_put(&words, "%", 1);
        } else if (*format == 's') {
            const char *text = va_arg(ap, char *);
            quorate_hiredis_put(&words, text, strlen(text));
        } else if (*format == 'b') {
            const char *bytes = va_arg(ap, char *);
            quorate_hiredis_put(&words, bytes, va_arg(ap, size_t));
        } else {
            /* Flags, width and precision, how long the number is, and what it is. */
            size_t flags = strspn(format, "#0-+ 0123456789"), length;
            char one[24], number[512];
            flags += format[flags] == '.' ? 1 + strspn(format + flags + 1, "0123456789") : 0;
            length = strspn(format + flags, "hl");
            if (flags + length + 3 > sizeof one || length > 2) {
                status = -2;
                break;
            }
            one[0] = '%';
            memcpy(one + 1, format, flags + length + 1);
            one[flags + length + 2] = '\0';
            format += flags + length;
            if (*format != '\0' && strchr("diouxX", *format) != NULL) {
                if (length == 2 && format[-1] == 'l') {
                    snprintf(number, sizeof number, one, va_arg(ap, long long));
                } else if (length == 1 && format[-1] == 'l') {
                    snprintf(number, sizeof number, one, va_arg(ap, long));
                } else {
                    snprintf(number, sizeof number, one, va_arg(ap, int));
                }
            } else if (*format != '\0' && strchr("eEfFgGaA", *format) != NULL && length == 0) {
                snprintf(number, sizeof number, one, va_arg(ap, double));
            } else {
                status = -2;
                break;
            }
            quorate_hiredis_put(&words, number, strlen(number));
        }
    }
    if (status == 0) {
        status = words.has_failed ? -1 : (int)redisFormatCommandArgv(target, words.count, (const char **)words.word, words.len);
    }
    for (i = 0; i < words.count; i++) {
        free(words.word[i]);
    }
    free(words.word);
    free(words.len);
    return status;
}

/** As redisvFormatCommand. */
static inline int redisFormatCommand(char **target, const char *format, ...) {
    va_list ap;
    int len;
    va_start(ap, format);
    len = redisvFormatCommand(target, format, ap);
    va_end(ap);
    /* Nothing else is told of a format that is none. */
    return len < 0 ? -1 : len;
}

#endif
