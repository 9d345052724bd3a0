/* Gives each primary of a cluster an equal share of the slots: rebalance HOST PORT
 * REDISCLI_AUTH holds the password, if there is one. `run` drives any goal. */
#define _POSIX_C_SOURCE 200809L
#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <quorate.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

enum { MAX_CONNECTIONS = 1000 };

static struct pollfd sockets[MAX_CONNECTIONS];
static uint64_t links[MAX_CONNECTIONS];
static size_t count;

static uint64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (uint64_t)time.tv_sec * 1000 + (uint64_t)time.tv_nsec / 1000000;
}

/* Returns NULL, or the reason for a failure. Connecting and writing block for up to a second. */
static const char *open_link(uint64_t link, quorate_cluster_address node) {
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    const struct timeval timeout = {.tv_sec = 1};
    const struct linger discard_unsent = {.l_onoff = 1};
    struct addrinfo *found = NULL;
    char port[8];
    if (count == MAX_CONNECTIONS) return "too many connections";
    (void)snprintf(port, sizeof port, "%u", node.port);
    int status = getaddrinfo(node.host, port, &hints, &found);
    if (status != 0) return gai_strerror(status);
    int fd = socket(found->ai_family, SOCK_STREAM, 0);
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    setsockopt(fd, SOL_SOCKET, SO_LINGER, &discard_unsent, sizeof discard_unsent);
    const char *failure = connect(fd, found->ai_addr, found->ai_addrlen) == 0 ? NULL : strerror(errno);
    freeaddrinfo(found);
    links[count] = link;
    sockets[count++] = (struct pollfd){.fd = fd, .events = POLLIN};
    return failure;
}

static void carry_out(quorate_cluster_operation *operation, const quorate_cluster_operation_output *output) {
    const char *failure = NULL;
    size_t index = 0;
    while (index < count && links[index] != output->link) index++;
    if (output->kind == QUORATE_CLUSTER_OPERATION_CONNECT) {
        failure = open_link(output->link, output->node);
    } else if (output->kind == QUORATE_CLUSTER_OPERATION_SEND && index < count) {
        if (send(sockets[index].fd, output->wire.data, output->wire.len, MSG_NOSIGNAL) != (ssize_t)output->wire.len) failure = "cannot write";
    } else if (output->kind == QUORATE_CLUSTER_OPERATION_CLOSE && index < count) {
        close(sockets[index].fd);
        sockets[index] = sockets[--count];
        links[index] = links[count];
    } else if (output->kind == QUORATE_CLUSTER_OPERATION_PROGRESS) {
        (void)fprintf(stderr, "%u/%u %s\n", output->done, output->total, output->text);
    }
    if (failure) quorate_cluster_operation_closed(operation, output->link, failure, now());
}

/* Returns the last output. */
static quorate_cluster_operation_output run(quorate_cluster_operation *operation) {
    quorate_cluster_operation_output output = {0};
    for (;;) {
        while (quorate_cluster_operation_poll(operation, &output) == QUORATE_OK) carry_out(operation, &output);
        uint64_t due = 0;
        uint64_t time = now();
        if (quorate_cluster_operation_next_tick(operation, &due) != QUORATE_OK) return output;
        if (poll(sockets, count, due > time ? (int)(due - time) : 0) < 0) continue;
        for (size_t index = 0; index < count; index++) {
            uint8_t bytes[65536];
            if (!sockets[index].revents) continue;
            ssize_t size = read(sockets[index].fd, bytes, sizeof bytes);
            if (size > 0) quorate_cluster_operation_received(operation, links[index], bytes, (size_t)size, now());
            else quorate_cluster_operation_closed(operation, links[index], "the connection was lost", now());
        }
        quorate_cluster_operation_tick(operation, now());
    }
}

int main(int argc, char **argv) {
    if (argc != 3) {
        (void)fputs("usage: rebalance HOST PORT\n", stderr);
        return 2;
    }
    const quorate_cluster_address seed = {argv[1], (uint16_t)strtoul(argv[2], NULL, 10)};
    const quorate_cluster_goal goal = {.kind = QUORATE_CLUSTER_GOAL_REBALANCE};
    quorate_cluster_operation_config config;
    quorate_cluster_operation *operation = NULL;
    char error[256] = "invalid arguments";
    quorate_cluster_operation_config_init(&config, &seed, 1);
    config.password = getenv("REDISCLI_AUTH");
    if (quorate_cluster_operation_new(&config, &goal, now(), &operation, error, sizeof error) != QUORATE_OK) {
        (void)fprintf(stderr, "%s\n", error);
        return 2;
    }
    const quorate_cluster_operation_output last = run(operation);
    if (last.status == QUORATE_OK) printf("%s%s", last.text, last.problems);
    else (void)fprintf(stderr, "%s: %s\n", quorate_status_str(last.status), last.text);
    quorate_cluster_operation_free(operation);
    return last.status != QUORATE_OK;
}
