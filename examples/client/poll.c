/* A client of Redis or Valkey with poll(2): `poll URL COMMAND [ARGUMENT...]` sends a command and prints its reply.
 *
 *     $ poll redis://localhost SET greeting hello
 *     "OK"
 *     $ poll redis-cluster://10.0.0.1,10.0.0.2 MGET a b c
 *     ["1", "2", "3"]
 *
 * What is done here are sockets and a clock. All else a quorate_client decides, over one server, sentinels and a cluster alike. For rediss://,
 * put tls.h beside it and compile it with -DWITH_TLS -lssl -lcrypto. */

#define _POSIX_C_SOURCE 200809L
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <quorate.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>
#ifdef WITH_TLS
#include "tls.h"
#endif

#define LINKS 256  /* More connections than there are nodes in most clusters. */
#define TICK_MS 50 /* How exact the clock is while nothing comes. */

#define ATTEMPT_MS 500 /* How long an address may stay silent before the name's next one is tried. */

typedef struct link {
    uint64_t number;
    int socket;
    bool is_up;
    struct addrinfo *addresses, *untried;
    uint64_t attempt_deadline;
    int keepalive_s;
    const char *cause; /* Why the connection failed, or NULL. */
    struct ssl_st *tls;
    char *out; /* What is to be written. */
    size_t start, length, room;
} link_t;

typedef struct driver {
    quorate_client *client;
    link_t links[LINKS];
    nfds_t count;
    uint64_t overdue; /* The time of the tick that was due at the last poll, or 0. */
    time_t read_at;   /* The second in which the sockets were last read before a write. */
} driver;

static uint64_t now_ms(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (uint64_t)time.tv_sec * 1000 + (uint64_t)time.tv_nsec / 1000000;
}

/* Starts to connect to the next address, on a new socket. Returns false if none is left. */
static bool connect_next(link_t *link) {
    int on = 1;
    while (link->untried != NULL) {
        const struct addrinfo *at = link->untried;
        link->untried = at->ai_next;
        if (link->socket >= 0) {
            close(link->socket);
        }
        link->socket = socket(at->ai_family, at->ai_socktype, 0);
        if (link->socket >= 0) {
            fcntl(link->socket, F_SETFL, O_NONBLOCK);
            setsockopt(link->socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
            setsockopt(link->socket, SOL_SOCKET, SO_KEEPALIVE, &(int){link->keepalive_s > 0}, sizeof(int));
#ifdef TCP_KEEPIDLE
            setsockopt(link->socket, IPPROTO_TCP, TCP_KEEPIDLE, &link->keepalive_s, sizeof(int));
            setsockopt(link->socket, IPPROTO_TCP, TCP_KEEPINTVL, &(int){(link->keepalive_s + 2) / 3}, sizeof(int));
            setsockopt(link->socket, IPPROTO_TCP, TCP_KEEPCNT, &(int){3}, sizeof(int));
#endif
            setsockopt(link->socket, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_usec = TICK_MS * 1000}, sizeof(struct timeval));
            if (connect(link->socket, at->ai_addr, at->ai_addrlen) == 0 || errno == EINPROGRESS || errno == EINTR) {
                link->attempt_deadline = link->untried == NULL ? UINT64_MAX : now_ms() + ATTEMPT_MS;
                link->cause = NULL;
                return true;
            }
        }
        link->cause = strerror(errno);
    }
    return false;
}

static void drop_link(driver *it, link_t *link) {
#ifdef WITH_TLS
    SSL_free(link->tls);
#endif
    if (link->socket >= 0) {
        close(link->socket);
    }
    if (link->addresses != NULL) {
        freeaddrinfo(link->addresses);
    }
    free(link->out);
    *link = it->links[--it->count];
}

static void lose_link(driver *it, link_t *link) {
    quorate_client_closed_with_cause(it->client, link->number, link->cause, now_ms());
    drop_link(it, link);
}

static link_t *link_of(driver *it, uint64_t number) {
    for (nfds_t i = 0; i < it->count; i++) {
        if (it->links[i].number == number) {
            return &it->links[i];
        }
    }
    return NULL;
}

static void write_later(link_t *link, const quorate_bytes *wire) {
    if (link->start > link->length) {
        memmove(link->out, link->out + link->start, link->length);
        link->start = 0;
    }
    if (link->start + link->length + wire->len > link->room) {
        link->room = 2 * (link->start + link->length + wire->len);
        link->out = realloc(link->out, link->room);
        if (link->out == NULL) {
            abort();
        }
    }
    memcpy(link->out + link->start + link->length, wire->data, wire->len);
    link->length += wire->len;
}

/* Writes or queues bytes, encrypted if need be, with whatever TLS has to say itself. */
static void say(link_t *link, const quorate_bytes *wire) {
    if (link->tls == NULL) {
        /* Only what the socket does not take at once is copied. After an error, the next write reports it. */
        ssize_t sent = link->is_up && link->length == 0 ? send(link->socket, wire->data, wire->len, MSG_NOSIGNAL | MSG_DONTWAIT) : 0;
        size_t done = sent > 0 ? (size_t)sent : 0;
        if (done < wire->len) {
            write_later(link, &(quorate_bytes){wire->data + done, wire->len - done});
        }
        return;
    }
#ifdef WITH_TLS
    uint8_t piece[16384];
    size_t length;
    if (wire != NULL && !SSL_write_ex(link->tls, wire->data, wire->len, &length)) {
        shutdown(link->socket, SHUT_RDWR);
    }
    while (BIO_read_ex(SSL_get_wbio(link->tls), piece, sizeof piece, &length)) {
        write_later(link, &(quorate_bytes){piece, length});
    }
#endif
}

static void open_unix_link(driver *it, uint64_t number, const char *path) {
    struct sockaddr_un name = {.sun_family = AF_UNIX};
    struct addrinfo only = {.ai_family = AF_UNIX, .ai_socktype = SOCK_STREAM, .ai_addr = (struct sockaddr *)&name, .ai_addrlen = sizeof name};
    link_t *link = &it->links[it->count++];
    *link = (link_t){.number = number, .socket = -1, .untried = &only, .cause = "the socket's path is too long"};
    bool fits = (size_t)snprintf(name.sun_path, sizeof name.sun_path, "%s", path) < sizeof name.sun_path;
    bool is_started = fits && connect_next(link);
    link->untried = NULL;
    if (!is_started) {
        lose_link(it, link);
    }
}

static void open_link(driver *it, const quorate_client_connect *wanted) {
#ifndef WITH_TLS
    if (wanted->tls) {
        fprintf(stderr, "this URL needs TLS: compile poll.c with -DWITH_TLS -lssl -lcrypto\n");
        exit(2);
    }
#endif
    quorate_client_connect_options options;
    quorate_client_get_connect_options(it->client, &options);
    if (options.is_unix && it->count < LINKS) {
        open_unix_link(it, wanted->link, wanted->address.host);
        return;
    }
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *found = NULL;
    char port[6];
    snprintf(port, sizeof port, "%u", wanted->address.port);
    /* Looking up a name blocks. Connecting does not. */
    int error = it->count == LINKS ? 0 : getaddrinfo(wanted->address.host, port, &hints, &found);
    if (found == NULL) {
        quorate_client_closed_with_cause(it->client, wanted->link, error ? gai_strerror(error) : "too many connections", now_ms());
        return;
    }
    link_t *link = &it->links[it->count++];
    *link = (link_t){.number = wanted->link, .socket = -1, .addresses = found, .untried = found, .keepalive_s = options.keepalive_s};
#ifdef WITH_TLS
    if (wanted->tls && (link->tls = tls_open(options.tls_name)) != NULL) {
        say(link, NULL);
    }
#endif
    if ((wanted->tls && link->tls == NULL) || !connect_next(link)) {
        lose_link(it, link);
    }
}

/* Reads once, and passes the bytes to the client. Returns their count, 0 if there are none yet, or -1 if the connection is over. */
static ssize_t receive(driver *it, link_t *link, int flags) {
    static uint8_t piece[65536];
    ssize_t count = recv(link->socket, piece, sizeof piece, flags);
    if (count < 0 && (errno == EAGAIN || errno == EINTR)) {
        return 0;
    }
    if (count <= 0) {
        link->cause = count < 0 ? strerror(errno) : link->cause;
        return -1;
    }
#ifdef WITH_TLS
    if (link->tls != NULL) {
        if (!tls_received(link->tls, it->client, link->number, piece, (int)count, now_ms())) {
            link->cause = tls_error(link->tls);
            return -1;
        }
        say(link, NULL);
        return count;
    }
#endif
    return quorate_client_received(it->client, link->number, piece, (size_t)count, now_ms()) == QUORATE_OK ? count : -1;
}

/* Writes what can be without waiting, and reads, which waits if it is to. Says whether the connection goes on. */
static bool move_bytes(driver *it, link_t *link, bool waits) {
    int error = 0;
    socklen_t size = sizeof error;
    if (!link->is_up) {
        getsockopt(link->socket, SOL_SOCKET, SO_ERROR, &error, &size);
        if (error != 0) {
            link->cause = strerror(error);
            return connect_next(link);
        }
        link->is_up = true;
        link->attempt_deadline = UINT64_MAX;
        fcntl(link->socket, F_SETFL, 0);
        return link->tls != NULL || quorate_client_connected(it->client, link->number, now_ms()) == QUORATE_OK;
    }
    while (link->length > 0) {
        ssize_t sent = send(link->socket, link->out + link->start, link->length, MSG_NOSIGNAL | MSG_DONTWAIT);
        if (sent < 0) {
            if (errno != EAGAIN && errno != EINTR) {
                link->cause = strerror(errno);
                /* The server may have replied before it closed. */
                while (receive(it, link, MSG_DONTWAIT) > 0) {
                }
                return false;
            }
            break;
        }
        link->length -= (size_t)sent;
        link->start += (size_t)sent;
    }
    return receive(it, link, waits ? 0 : MSG_DONTWAIT) >= 0;
}

/* Waits for sockets or the clock, and tells the client. */
static void wait_for_news(driver *it) {
    struct pollfd polled[LINKS];
    uint64_t next, now = now_ms();
    if (quorate_client_next_tick(it->client, &next) != QUORATE_OK) {
        next = UINT64_MAX;
    }
    for (nfds_t i = 0; i < it->count; i++) {
        next = it->links[i].attempt_deadline < next ? it->links[i].attempt_deadline : next;
    }
    int timeout = next <= now ? 0 : next - now > 60000 ? 60000 : (int)(next - now);
    /* With a single connection and nothing to write, there is nothing else to wait for than its replies. */
    if (it->count == 1 && it->links[0].is_up && it->links[0].length == 0 && timeout > TICK_MS) {
        if (!move_bytes(it, &it->links[0], true)) {
            lose_link(it, &it->links[0]);
        }
        return;
    }
    for (nfds_t i = 0; i < it->count; i++) {
        short writes = !it->links[i].is_up || it->links[i].length > 0 ? POLLOUT : 0;
        polled[i] = (struct pollfd){.fd = it->links[i].socket, .events = (short)(POLLIN | writes)};
    }
    int ready = poll(polled, it->count, timeout);
    if (ready < 0 && errno == EINTR) {
        return;
    }
    for (nfds_t i = it->count; i-- > 0;) {
        link_t *link = &it->links[i];
        if (polled[i].revents != 0 ? !move_bytes(it, link, false) : link->attempt_deadline <= now_ms() && !connect_next(link)) {
            lose_link(it, link);
        }
    }
    /* Replies that arrived while this program was busy are not late. So if bytes came, the tick waits a round, until the client has parsed them. */
    if (ready <= 0 || next == it->overdue) {
        quorate_client_tick(it->client, now_ms());
    }
    it->overdue = next <= now ? next : 0;
}

/* Does what an output asks for. Says whether that was all: otherwise it is news for whoever uses the client. */
static bool carry_out(driver *it, const quorate_client_output *output) {
    link_t *link;
    switch (output->kind) {
    case QUORATE_CLIENT_CONNECT:
        open_link(it, &output->as.connect);
        return true;
    case QUORATE_CLIENT_SEND:
        if ((link = link_of(it, output->as.send.link)) != NULL) {
            say(link, &output->as.send.wire);
        }
        return true;
    case QUORATE_CLIENT_CLOSE:
        if ((link = link_of(it, output->as.close)) != NULL) {
            drop_link(it, link);
        }
        return true;
    default:
        return false;
    }
}

/* Does what the client says until there is news, which is valid until the client is used again. */
static void next_news(driver *it, quorate_client_output *output) {
    /* A server may have closed a connection while this program was busy. A write to it would have an unknown outcome. */
    if (time(NULL) != it->read_at) {
        it->read_at = time(NULL);
        for (nfds_t i = it->count; i-- > 0;) {
            if (it->links[i].is_up && receive(it, &it->links[i], MSG_DONTWAIT) < 0) {
                lose_link(it, &it->links[i]);
            }
        }
    }
    for (;;) {
        if (quorate_client_poll(it->client, output) != QUORATE_OK) {
            wait_for_news(it);
        } else if (!carry_out(it, output)) {
            return;
        }
    }
}

/* Prints a whole reply, or an error reply to stderr. Returns the exit status. */
static int print_reply(const quorate_resp_reply *reply) {
    bool is_error = reply->value.kind == QUORATE_RESP_SIMPLE_ERROR || reply->value.kind == QUORATE_RESP_BULK_ERROR;
    size_t size = quorate_resp_value_text(reply->decoder, &reply->value, NULL, 0) + 1;
    char *text = malloc(size);
    if (text == NULL) {
        abort();
    }
    quorate_resp_value_text(reply->decoder, &reply->value, text, size);
    fprintf(is_error ? stderr : stdout, "%s\n", text);
    free(text);
    return is_error;
}

int main(int argc, char **argv) {
    driver it = {0};
    quorate_client_output output;
    char text[4096];
    int failed = 1;
    if (argc < 3) {
        fprintf(stderr, "usage: poll URL COMMAND [ARGUMENT...]\n");
        return 2;
    }
    if (quorate_client_new(argv[1], &it.client, text, sizeof text) != QUORATE_OK) {
        fprintf(stderr, "%s\n", text);
        return 2;
    }
    size_t count = (size_t)argc - 2;
    quorate_bytes *args = calloc(count, sizeof *args);
    for (size_t i = 0; args != NULL && i < count; i++) {
        args[i] = (quorate_bytes){(const uint8_t *)argv[2 + i], strlen(argv[2 + i])};
    }
    if (quorate_client_submit(it.client, args, count, now_ms(), NULL) != QUORATE_OK) {
        quorate_client_error(it.client, text, sizeof text);
        fprintf(stderr, "%s\n", text);
    } else {
        next_news(&it, &output);
        if (output.kind == QUORATE_CLIENT_DONE) {
            failed = print_reply(&output.as.done.reply);
        } else {
            fprintf(stderr, "%s: %s\n", quorate_status_str(output.as.failed.status), output.as.failed.message);
        }
    }
    free(args);
    while (it.count > 0) {
        drop_link(&it, &it.links[0]);
    }
    quorate_client_free(it.client);
    return failed;
}
