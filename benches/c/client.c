/* Clients of a real server, whose port is in QUORATE_REDIS_PORT: the driver of examples/client/poll.c beside hiredis. A command is a GET of twenty
 * bytes; so many are under way at once. Results are lines of JSON, as those of the Rust program beside this one. */
#define main poll_main
#include "../../examples/client/poll.c"
#undef main

#include "measure.h"
#include <hiredis/hiredis.h>

#define PAIRS 21
#define COMMANDS 4000

static const quorate_bytes GET[] = {{(const uint8_t *)"GET", 3}, {(const uint8_t *)"k", 1}};

static double ours(driver *it, int at_once) {
    double start = cpu_ns();
    quorate_client_output output;
    for (int i = 0; i < COMMANDS; i += at_once) {
        uint64_t now = now_ms();
        for (int j = 0; j < at_once; j++) {
            quorate_client_submit(it->client, GET, 2, now, NULL);
        }
        for (int j = 0; j < at_once; j++) {
            next_news(it, &output);
            if (output.kind != QUORATE_CLIENT_DONE || output.as.done.reply.value.len != 20) {
                abort();
            }
        }
    }
    return (cpu_ns() - start) / COMMANDS;
}

static double theirs(redisContext *context, int at_once) {
    double start = cpu_ns();
    for (int i = 0; i < COMMANDS; i += at_once) {
        const char *words[] = {"GET", "k"};
        const size_t lengths[] = {3, 1};
        for (int j = 0; j < at_once; j++) {
            redisAppendCommandArgv(context, 2, words, lengths);
        }
        for (int j = 0; j < at_once; j++) {
            redisReply *reply = NULL;
            if (redisGetReply(context, (void **)&reply) != REDIS_OK || reply->len != 20) {
                abort();
            }
            freeReplyObject(reply);
        }
    }
    return (cpu_ns() - start) / COMMANDS;
}

/* What one command alone cannot do without: to write, and to read. */
static double bare(int socket) {
    static const char get[] = "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n";
    double start = cpu_ns();
    char reply[64];
    for (int i = 0; i < COMMANDS; i++) {
        if (write(socket, get, sizeof get - 1) < 0 || read(socket, reply, sizeof reply) != 27) {
            abort();
        }
    }
    return (cpu_ns() - start) / COMMANDS;
}

int main(void) {
    static const int counts[] = {1, 50, 100, 1000, 1};
    const char *port = getenv("QUORATE_REDIS_PORT");
    char url[64], peer[32];
    driver it = {0};
    (void)poll_main;
    if (port == NULL) {
        fprintf(stderr, "QUORATE_REDIS_PORT is not set: this measures with a real redis-server\n");
        return 2;
    }
    snprintf(url, sizeof url, "redis://127.0.0.1:%s", port);
    redisContext *context = redisConnect("127.0.0.1", atoi(port));
    if (quorate_client_new(url, &it.client, NULL, 0) != QUORATE_OK || context == NULL || context->err != 0) {
        return 2;
    }
    freeReplyObject(redisCommand(context, "SET k vvvvvvvvvvvvvvvvvvvv"));
    snprintf(peer, sizeof peer, "hiredis %d.%d", HIREDIS_MAJOR, HIREDIS_MINOR);
    for (size_t i = 0; i < sizeof counts / sizeof *counts; i++) {
        /* The last is beside a bare socket. */
        bool is_limit = i + 1 == sizeof counts / sizeof *counts;
        double our[PAIRS], their[PAIRS], ratio[PAIRS];
        ours(&it, counts[i]), theirs(context, counts[i]);
        for (int pair = 0; pair < PAIRS; pair++) {
            our[pair] = ours(&it, counts[i]);
            their[pair] = is_limit ? bare(context->fd) : theirs(context, counts[i]);
            ratio[pair] = our[pair] / their[pair];
        }
        printf("{\"suite\":\"client\",\"workload\":\"%d at once\",\"language\":\"c\",\"peer\":\"%s\",\"ours_ns\":%.3f,"
               "\"peer_ns\":%.3f,\"ratio\":%.4f,\"unit\":\"command\"}\n",
               counts[i], is_limit ? "limit: a bare socket" : peer, median(our, PAIRS), median(their, PAIRS), median(ratio, PAIRS));
    }
    redisFree(context);
    while (it.count > 0) {
        drop_link(&it, &it.links[0]);
    }
    quorate_client_free(it.client);
    return 0;
}
