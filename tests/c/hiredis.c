/* A program written for the reader of hiredis. Results are those of hiredis 1.1: with -DTHEIRS it is built against that, to see so. */
#ifdef THEIRS
#include <hiredis/hiredis.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#else
#include <quorate/hiredis.h>
#endif

#define CHECK(what)                                                                                                                \
    do {                                                                                                                           \
        checks += 1;                                                                                                               \
        if (!(what)) {                                                                                                             \
            fprintf(stderr, "%s:%d: %s\n", __FILE__, __LINE__, #what);                                                             \
            exit(1);                                                                                                               \
        }                                                                                                                          \
    } while (0)

/* A string as it stands. */
#define FEED(reader, text) CHECK(redisReaderFeed(reader, text, sizeof(text) - 1) == REDIS_OK)

static int checks;

static redisReply *next(redisReader *reader) {
    void *reply = NULL;
    CHECK(redisReaderGetReply(reader, &reply) == REDIS_OK);
    return (redisReply *)reply;
}

static bool is(const redisReply *reply, int type, const char *text) {
    return reply != NULL && reply->type == type && reply->len == strlen(text) && memcmp(reply->str, text, reply->len + 1) == 0;
}

/* Every type, byte by byte. */
static void test_types(void) {
    static const char wire[] = "+OK\r\n-ERR no\r\n:-7\r\n$5\r\na\r\nbc\r\n$-1\r\n*-1\r\n_\r\n#t\r\n,3.25\r\n(123456789012345678901\r\n"
                               "=7\r\ntxt:abc\r\n*2\r\n*0\r\n$0\r\n\r\n%1\r\n+a\r\n:1\r\n~1\r\n:2\r\n>2\r\n+message\r\n*1\r\n:3\r\n";
    redisReader *reader = redisReaderCreate();
    redisReply *replies[17];
    size_t count = 0, i;
    for (i = 0; i < sizeof wire - 1; i++) {
        redisReply *reply;
        CHECK(redisReaderFeed(reader, wire + i, 1) == REDIS_OK);
        reply = next(reader);
        if (reply != NULL) {
            CHECK(count < 17);
            replies[count++] = reply;
        }
    }
    CHECK(count == 15);
    CHECK(is(replies[0], REDIS_REPLY_STATUS, "OK"));
    CHECK(is(replies[1], REDIS_REPLY_ERROR, "ERR no"));
    CHECK(replies[2]->type == REDIS_REPLY_INTEGER && replies[2]->integer == -7);
    CHECK(is(replies[3], REDIS_REPLY_STRING, "a\r\nbc"));
    CHECK(replies[4]->type == REDIS_REPLY_NIL && replies[5]->type == REDIS_REPLY_NIL && replies[6]->type == REDIS_REPLY_NIL);
    CHECK(replies[7]->type == REDIS_REPLY_BOOL && replies[7]->integer == 1);
    CHECK(is(replies[8], REDIS_REPLY_DOUBLE, "3.25") && replies[8]->dval == 3.25);
    CHECK(is(replies[9], REDIS_REPLY_BIGNUM, "123456789012345678901"));
    CHECK(is(replies[10], REDIS_REPLY_VERB, "abc") && strcmp(replies[10]->vtype, "txt") == 0);
    CHECK(replies[11]->type == REDIS_REPLY_ARRAY && replies[11]->elements == 2);
    CHECK(replies[11]->element[0]->type == REDIS_REPLY_ARRAY && replies[11]->element[0]->elements == 0);
    CHECK(is(replies[11]->element[1], REDIS_REPLY_STRING, ""));
    CHECK(replies[12]->type == REDIS_REPLY_MAP && replies[12]->elements == 2 && replies[12]->element[1]->integer == 1);
    CHECK(replies[13]->type == REDIS_REPLY_SET && replies[13]->element[0]->integer == 2);
    CHECK(replies[14]->type == REDIS_REPLY_PUSH && is(replies[14]->element[0], REDIS_REPLY_STATUS, "message"));
    CHECK(replies[14]->element[1]->element[0]->integer == 3);
    for (i = 0; i < count; i++) {
        freeReplyObject(replies[i]);
    }
    freeReplyObject(NULL);
    redisReaderFree(reader);
}

/* What is wrong is told in the words that programs know, and the reader takes nothing more. */
static void test_errors(void) {
    static const char *const wrong[][2] = {
        {"@foo\r\n", "Protocol error, got \"@\" as reply type byte"}, {":1a\r\n", "Bad integer value"}, {":9223372036854775808\r\n", "Bad integer value"},
        {"*9223372036854775807\r\n", "Multi-bulk length out of range"}, {",1..2\r\n", "Bad double value"},
        {"_nil\r\n", "Bad nil value"}, {"#yes\r\n", "Bad bool value"},
    };
    size_t i;
    for (i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        redisReader *reader = redisReaderCreate();
        void *reply = reader;
        FEED(reader, "+OK\r\n*2\r\n+a\r\n");
        CHECK(redisReaderFeed(reader, wrong[i][0], strlen(wrong[i][0])) == REDIS_OK);
        freeReplyObject(next(reader));
        CHECK(redisReaderGetReply(reader, &reply) == REDIS_ERR && reply == NULL);
        CHECK(reader->err == REDIS_ERR_PROTOCOL);
        if (strcmp(reader->errstr, wrong[i][1]) != 0) {
            fprintf(stderr, "%s: %s\n", wrong[i][0], reader->errstr);
            exit(1);
        }
        CHECK(redisReaderFeed(reader, "+OK\r\n", 5) == REDIS_ERR && redisReaderGetReply(reader, NULL) == REDIS_ERR);
        redisReaderFree(reader);
    }
}

/* Objects of one's own: the outer ones are there first, and know their places. */
static char told[256];

static void *tell(const redisReadTask *task, const char *what) {
    size_t used = strlen(told);
    int parent = task->parent == NULL ? 0 : (int)(size_t)task->parent->obj;
    snprintf(told + used, sizeof told - used, "%d.%d %s;", parent, task->idx, what);
    return (void *)(size_t)(used + 1);
}

static void *tell_string(const redisReadTask *task, char *text, size_t len) {
    char copy[32];
    snprintf(copy, sizeof copy, "%.*s", (int)len, text);
    return tell(task, copy);
}

static void *tell_array(const redisReadTask *task, size_t elements) {
    return tell(task, elements == 2 && task->privdata == told ? "two" : "?");
}

static void *tell_integer(const redisReadTask *task, long long value) {
    return tell(task, value == 9 ? "nine" : "?");
}

static void test_functions(void) {
    redisReplyObjectFunctions functions;
    redisReader *reader;
    void *reply = NULL;
    memset(&functions, 0, sizeof functions);
    functions.createString = tell_string;
    functions.createArray = tell_array;
    functions.createInteger = tell_integer;
    reader = redisReaderCreateWithFunctions(&functions);
    reader->privdata = told;
    FEED(reader, "*2\r\n*2\r\n+a\r\n$1\r\nb\r\n:9\r\n_\r\n");
    CHECK(redisReaderGetReply(reader, &reply) == REDIS_OK && reply == (void *)1);
    CHECK(strcmp(told, "0.-1 two;1.0 two;10.0 a;10.1 b;1.1 nine;") == 0);
    CHECK(redisReaderGetReply(reader, &reply) == REDIS_OK && reply == (void *)REDIS_REPLY_NIL);
    redisReaderFree(reader);

    /* Without any a reply is its type. */
    reader = redisReaderCreateWithFunctions(NULL);
    FEED(reader, "*1\r\n:1\r\n+OK\r\n");
    CHECK(redisReaderGetReply(reader, &reply) == REDIS_OK && reply == (void *)REDIS_REPLY_ARRAY);
    CHECK(redisReaderGetReply(reader, &reply) == REDIS_OK && reply == (void *)REDIS_REPLY_STATUS);
    redisReaderFree(reader);
}

#ifndef THEIRS
/* What hiredis does not read: streamed strings, also empty ones, and attributes, whatever stands in them. */
static void test_more(void) {
    redisReader *reader = redisReaderCreate();
    redisReply *reply;
    FEED(reader, "$?\r\n;0\r\n$?\r\n;1\r\na\r\n;1\r\nb\r\n;0\r\n|1\r\n+a,b\r\n,2.5\r\n,1.25\r\n");
    reply = next(reader);
    CHECK(is(reply, REDIS_REPLY_STRING, ""));
    freeReplyObject(reply);
    reply = next(reader);
    CHECK(is(reply, REDIS_REPLY_STRING, "ab"));
    freeReplyObject(reply);
    reply = next(reader);
    CHECK(is(reply, REDIS_REPLY_DOUBLE, "1.25"));
    freeReplyObject(reply);
    redisReaderFree(reader);
}
#endif

static void test_depth(void) {
    redisReader *reader = redisReaderCreate();
    redisReply *reply;
    int i;
    for (i = 0; i < 9; i++) {
        FEED(reader, "*2\r\n:1\r\n");
    }
    FEED(reader, ":2\r\n");
    reply = next(reader);
    CHECK(reply->element[1]->element[1]->element[0]->integer == 1);
    freeReplyObject(reply);
    redisReaderFree(reader);
}

/* `maxelements` bounds each aggregate, from its header on, and counts a map's pairs. */
static void test_maxelements(void) {
    static const struct {
        const char *wire;
        int status;
    } cases[] = {
        {"*2\r\n*2\r\n:1\r\n:1\r\n*2\r\n:1\r\n:1\r\n", REDIS_OK},
        {"%2\r\n:1\r\n:1\r\n:2\r\n:2\r\n", REDIS_OK},
        {"*2\r\n%2\r\n:1\r\n", REDIS_OK},
        {"*3\r\n:1\r\n:1\r\n:1\r\n", REDIS_ERR},
        {"*2\r\n+a\r\n~3\r\n:1\r\n:2\r\n:3\r\n", REDIS_ERR},
        {"*3\r\n", REDIS_ERR},
        {"*2\r\n:1\r\n%3\r\n", REDIS_ERR},
    };
    size_t i, at;
    int bytewise;
    for (i = 0; i < sizeof cases / sizeof *cases; i++) {
        for (bytewise = 0; bytewise < 2; bytewise++) {
            size_t len = strlen(cases[i].wire), step = bytewise ? 1 : len;
            redisReader *reader = redisReaderCreate();
            int status = REDIS_OK;
            reader->maxelements = 2;
            for (at = 0; at < len && status == REDIS_OK; at += step) {
                CHECK(redisReaderFeed(reader, cases[i].wire + at, step) == REDIS_OK);
                status = redisReaderGetReply(reader, NULL);
            }
            CHECK(status == cases[i].status);
            CHECK(status == REDIS_OK || (reader->err == REDIS_ERR_PROTOCOL && strcmp(reader->errstr, "Multi-bulk length out of range") == 0));
            redisReaderFree(reader);
        }
    }
}

/* An oversized array far into a reply is refused before the reply is complete. */
static void test_maxelements_in_a_long_reply(void) {
    redisReader *reader = redisReaderCreate();
    int i, status = REDIS_OK;
    reader->maxelements = 1000;
    FEED(reader, "*1000\r\n");
    for (i = 0; i < 999; i++) {
        FEED(reader, ":1\r\n");
        CHECK(next(reader) == NULL);
    }
    FEED(reader, "*100000\r\n");
    for (i = 0; i < 1100 && status == REDIS_OK; i++) {
        FEED(reader, ":1\r\n");
        status = redisReaderGetReply(reader, NULL);
    }
    CHECK(status == REDIS_ERR && reader->err == REDIS_ERR_PROTOCOL);
    redisReaderFree(reader);
}

#define FORMATS(expected, ...)                                                                                                     \
    do {                                                                                                                           \
        char *command = NULL;                                                                                                      \
        int len = redisFormatCommand(&command, __VA_ARGS__);                                                                       \
        CHECK(len == (int)sizeof(expected) - 1 && memcmp(command, expected, sizeof(expected)) == 0);                               \
        redisFreeCommand(command);                                                                                                 \
    } while (0)

static void test_commands(void) {
    static const char *const words[] = {"SET", "foo\0xxx", "bar"};
    static const size_t lengths[] = {3, 7, 3};
    const char *argv[3];
    char *command = NULL;
    memcpy(argv, words, sizeof argv);
    FORMATS("*3\r\n$3\r\nSET\r\n$3\r\nfoo\r\n$3\r\nbar\r\n", "SET foo bar");
    FORMATS("*3\r\n$3\r\nSET\r\n$3\r\nfoo\r\n$3\r\nb c\r\n", "SET  %s %s", "foo", "b c");
    FORMATS("*3\r\n$3\r\nSET\r\n$3\r\nfoo\r\n$0\r\n\r\n", "SET %s %s", "foo", "");
    FORMATS("*3\r\n$3\r\nSET\r\n$5\r\nfoo:1\r\n$3\r\nb\0r\r\n", "SET foo:%d %b", 1, "b\0r", (size_t)3);
    FORMATS("*2\r\n$4\r\nINCR\r\n$3\r\n50%\r\n", "INCR 50%%");
    FORMATS("*4\r\n$1\r\na\r\n$4\r\n0007\r\n$20\r\n-9223372036854775808\r\n$5\r\n2.500\r\n", "a %04d %lld %.3f", 7, -9223372036854775807LL - 1, 2.5);
    FORMATS("*3\r\n$2\r\n-1\r\n$2\r\nff\r\n$3\r\n300\r\n", "%hhd %x %lu", -1, 255u, 300ul);
    CHECK(redisFormatCommand(&command, "SET %y", 1) == -1);
    CHECK(redisFormatCommandArgv(&command, 3, argv, NULL) == 31);
    redisFreeCommand(command);
    CHECK(redisFormatCommandArgv(&command, 3, argv, lengths) == 35 && memcmp(command + 17, "foo\0xxx", 7) == 0);
    redisFreeCommand(command);
}

int main(void) {
    test_types();
    test_errors();
    test_functions();
    test_depth();
    test_maxelements();
    test_maxelements_in_a_long_reply();
#ifndef THEIRS
    test_more();
#endif
    test_commands();
    printf("%d checks\n", checks);
    return 0;
}
