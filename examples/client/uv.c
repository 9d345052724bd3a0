/* A client of Redis or Valkey with libuv, for programs that have a loop: `uv URL COMMAND [ARGUMENT...]` sends a command and prints its reply.
 *
 * What is done here are sockets, a timer, and looking up names. All else a quorate_client decides, over one server, sentinels and a cluster
 * alike. Link it with -luv. It refuses rediss:// and unix://. */

#include <quorate.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#define ATTEMPT_MS 500 /* How long an address may stay silent before the name's next one is tried. */

struct driver;

/* Whoever has a reply gets it here, or why there is none. What `output` has is valid until this returns. */
typedef void (*answered)(struct driver *it, const quorate_client_output *output);

typedef struct link {
    struct link *next;
    struct driver *driver;
    uint64_t number;
    char port[6];
    int keepalive_s;
    uv_getaddrinfo_t lookup;
    uv_connect_t connect;
    uv_tcp_t socket;
    struct addrinfo *addresses, *untried;
    uint64_t attempt_deadline; /* 0 unless it is connecting and has another address. */
    int error;                 /* Why the connection failed, or 0. */
    bool is_busy; /* A lookup or a change of socket is under way. Its callback closes a link that is gone. */
    bool is_gone; /* The client knows, or wanted it so. */
} link_t;

typedef struct driver {
    quorate_client *client;
    link_t *links;
    uv_timer_t timer;
    uv_check_t after_io;
    answered answered;
} driver;

typedef struct write {
    uv_write_t request;
    char bytes[];
} write_t;

static void go_on(driver *it);
static void connect_next(link_t *link);

static uint64_t now_ms(const driver *it) {
    return uv_now(it->timer.loop);
}

static void freed(uv_handle_t *socket) {
    link_t *link = socket->data;
    uv_freeaddrinfo(link->addresses);
    free(link);
}

/* A connection that failed or ended, or that the client wants closed. */
static void drop_link(link_t *link, bool is_news) {
    link_t **at = &link->driver->links;
    if (link->is_gone) {
        return;
    }
    link->is_gone = true;
    while (*at != link) {
        at = &(*at)->next;
    }
    *at = link->next;
    if (is_news) {
        const char *cause = link->error == 0 ? NULL : uv_strerror(link->error);
        quorate_client_closed_with_cause(link->driver->client, link->number, cause, now_ms(link->driver));
    }
    if (!link->is_busy) {
        uv_close((uv_handle_t *)&link->socket, freed);
    }
}

static void written(uv_write_t *request, int status) {
    link_t *link = request->handle->data;
    free(request);
    if (status < 0 && !link->is_gone) {
        link->error = status;
        /* The server may have replied before it closed. Reading gets those bytes, and then finds the end. */
        if (status != UV_EPIPE && status != UV_ECONNRESET) {
            drop_link(link, true);
            go_on(link->driver);
        }
    }
}

static void room(uv_handle_t *socket, size_t wanted, uv_buf_t *buffer) {
    static char piece[65536];
    (void)socket, (void)wanted;
    *buffer = uv_buf_init(piece, sizeof piece);
}

static void came(uv_stream_t *socket, ssize_t length, const uv_buf_t *buffer) {
    link_t *link = socket->data;
    driver *it = link->driver;
    if (length > 0) {
        quorate_client_received(it->client, link->number, (const uint8_t *)buffer->base, (size_t)length, now_ms(it));
    } else if (length < 0) {
        link->error = length == UV_EOF ? link->error : (int)length;
        drop_link(link, true);
    }
    go_on(it);
}

static void open_socket(link_t *link) {
    uv_tcp_init(link->driver->timer.loop, &link->socket);
    uv_tcp_nodelay(&link->socket, 1);
    link->socket.data = link;
}

static void reopen(uv_handle_t *socket) {
    link_t *link = socket->data;
    open_socket(link);
    connect_next(link);
    go_on(link->driver);
}

/* A socket that failed to connect cannot be used again, so the next address gets a new one. */
static void connect_failed(link_t *link) {
    link->attempt_deadline = 0;
    if (link->untried != NULL) {
        link->is_busy = true;
        uv_close((uv_handle_t *)&link->socket, reopen);
    } else {
        drop_link(link, true);
    }
}

static void connected(uv_connect_t *request, int status) {
    link_t *link = request->handle->data;
    driver *it = link->driver;
    if (link->is_gone || status == UV_ECANCELED) {
        return;
    }
    link->attempt_deadline = 0;
    link->error = status != 0 ? status : uv_read_start((uv_stream_t *)&link->socket, room, came);
    if (link->error == 0) {
        uv_tcp_keepalive(&link->socket, link->keepalive_s > 0, (unsigned)link->keepalive_s);
        quorate_client_connected(it->client, link->number, now_ms(it));
    } else {
        connect_failed(link);
    }
    go_on(it);
}

static void connect_next(link_t *link) {
    const struct addrinfo *at = link->untried;
    link->untried = at == NULL ? NULL : at->ai_next;
    link->is_busy = false;
    if (link->is_gone) {
        uv_close((uv_handle_t *)&link->socket, freed);
    } else if (at == NULL || (link->error = uv_tcp_connect(&link->connect, &link->socket, at->ai_addr, connected)) != 0) {
        connect_failed(link);
    } else if (link->untried != NULL) {
        link->attempt_deadline = now_ms(link->driver) + ATTEMPT_MS;
        go_on(link->driver);
    }
}

static void looked_up(uv_getaddrinfo_t *request, int status, struct addrinfo *found) {
    link_t *link = request->data;
    link->addresses = link->untried = status == 0 ? found : NULL;
    link->error = status;
    connect_next(link);
    go_on(link->driver);
}

static void open_link(driver *it, const quorate_client_connect *wanted) {
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    if (wanted->tls) {
        fprintf(stderr, "this URL needs TLS, which uv.c does not have: see poll.c and tls.h\n");
        exit(2);
    }
    quorate_client_connect_options options;
    quorate_client_get_connect_options(it->client, &options);
    if (options.is_unix) {
        fprintf(stderr, "this URL needs Unix sockets, which uv.c does not have: see poll.c\n");
        exit(2);
    }
    link_t *link = calloc(1, sizeof *link);
    if (link == NULL) {
        quorate_client_closed_with_cause(it->client, wanted->link, "out of memory", now_ms(it));
        return;
    }
    link->number = wanted->link;
    link->keepalive_s = options.keepalive_s;
    link->driver = it;
    link->next = it->links;
    it->links = link;
    link->lookup.data = link;
    open_socket(link);
    snprintf(link->port, sizeof link->port, "%u", wanted->address.port);
    link->error = uv_getaddrinfo(it->timer.loop, &link->lookup, looked_up, wanted->address.host, link->port, &hints);
    link->is_busy = link->error == 0;
    if (!link->is_busy) {
        drop_link(link, true);
    }
}

static link_t *link_of(driver *it, uint64_t number) {
    link_t *link = it->links;
    while (link != NULL && link->number != number) {
        link = link->next;
    }
    return link;
}

static void write_to(link_t *link, const quorate_bytes *wire) {
    write_t *write = malloc(sizeof *write + wire->len);
    uv_buf_t buffer;
    if (write == NULL) {
        abort();
    }
    memcpy(write->bytes, wire->data, wire->len);
    buffer = uv_buf_init(write->bytes, (unsigned)wire->len);
    uv_write(&write->request, (uv_stream_t *)&link->socket, &buffer, 1, written);
}

static void ticked(uv_check_t *after_io) {
    driver *it = after_io->data;
    uv_check_stop(after_io);
    for (link_t *link = it->links; link != NULL; link = link->next) {
        if (link->attempt_deadline != 0 && link->attempt_deadline <= now_ms(it)) {
            connect_failed(link);
        }
    }
    quorate_client_tick(it->client, now_ms(it));
    go_on(it);
}

/* libuv runs timers before it reads. The tick waits until after that, or a reply that has arrived could be called late. */
static void wake(uv_timer_t *timer) {
    driver *it = timer->data;
    uv_check_start(&it->after_io, ticked);
}

/* A server may have closed a connection while the loop was blocked. A write to it would have an unknown outcome. */
static void drop_closed_links(driver *it) {
    uint64_t polled_at = now_ms(it);
    uv_update_time(it->timer.loop);
    for (link_t *link = it->links, *next; link != NULL && now_ms(it) - polled_at > 100; link = next) {
        uv_os_fd_t socket;
        next = link->next;
        if (!link->is_busy && uv_is_active((uv_handle_t *)&link->socket) && uv_fileno((uv_handle_t *)&link->socket, &socket) == 0 &&
            recv(socket, &(char){0}, 1, MSG_PEEK) == 0) {
            drop_link(link, true);
        }
    }
}

/* Does what the client says. Call it after each input. */
static void go_on(driver *it) {
    quorate_client_output output;
    uint64_t next;
    link_t *link;
    drop_closed_links(it);
    while (it->client != NULL && quorate_client_poll(it->client, &output) == QUORATE_OK) {
        switch (output.kind) {
        case QUORATE_CLIENT_CONNECT:
            open_link(it, &output.as.connect);
            break;
        case QUORATE_CLIENT_SEND:
            if ((link = link_of(it, output.as.send.link)) != NULL) {
                write_to(link, &output.as.send.wire);
            }
            break;
        case QUORATE_CLIENT_CLOSE:
            if ((link = link_of(it, output.as.close)) != NULL) {
                drop_link(link, false);
            }
            break;
        default:
            it->answered(it, &output);
            break;
        }
    }
    if (it->client == NULL || quorate_client_next_tick(it->client, &next) != QUORATE_OK) {
        uv_timer_stop(&it->timer);
        return;
    }
    for (link = it->links; link != NULL; link = link->next) {
        next = link->attempt_deadline != 0 && link->attempt_deadline < next ? link->attempt_deadline : next;
    }
    /* It repeats so that the loop does not sleep between `wake` and `ticked`. */
    uv_timer_start(&it->timer, wake, next > now_ms(it) ? next - now_ms(it) : 0, 1);
}

static void driver_close(driver *it) {
    while (it->links != NULL) {
        drop_link(it->links, false);
    }
    uv_close((uv_handle_t *)&it->timer, NULL);
    uv_close((uv_handle_t *)&it->after_io, NULL);
    quorate_client_free(it->client);
    it->client = NULL;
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

static int failed = 1;

static void print(driver *it, const quorate_client_output *output) {
    if (output->kind == QUORATE_CLIENT_DONE) {
        failed = print_reply(&output->as.done.reply);
    } else {
        fprintf(stderr, "%s: %s\n", quorate_status_str(output->as.failed.status), output->as.failed.message);
    }
    driver_close(it);
}

int main(int argc, char **argv) {
    driver it = {.answered = print};
    char text[4096];
    if (argc < 3) {
        fprintf(stderr, "usage: uv URL COMMAND [ARGUMENT...]\n");
        return 2;
    }
    if (quorate_client_new(argv[1], &it.client, text, sizeof text) != QUORATE_OK) {
        fprintf(stderr, "%s\n", text);
        return 2;
    }
#ifdef SIGPIPE
    signal(SIGPIPE, SIG_IGN); /* libuv leaves it on, so a write to a reset connection would end the process. */
#endif
    uv_timer_init(uv_default_loop(), &it.timer);
    uv_check_init(uv_default_loop(), &it.after_io);
    it.timer.data = it.after_io.data = &it;
    size_t count = (size_t)argc - 2;
    quorate_bytes *args = calloc(count, sizeof *args);
    for (size_t i = 0; args != NULL && i < count; i++) {
        args[i] = (quorate_bytes){(const uint8_t *)argv[2 + i], strlen(argv[2 + i])};
    }
    if (quorate_client_submit(it.client, args, count, now_ms(&it), NULL) == QUORATE_OK) {
        go_on(&it);
    } else {
        quorate_client_error(it.client, text, sizeof text);
        fprintf(stderr, "%s\n", text);
        driver_close(&it);
    }
    free(args);
    uv_run(uv_default_loop(), UV_RUN_DEFAULT);
    uv_loop_close(uv_default_loop());
    return failed;
}
