/* What the two C workers share: requests, replies and interrupts. The interrupt is a signal, which makes system calls fail with EINTR.
 * See ../worker.py for the protocol. */
#include <errno.h>
#include <quorate.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

enum { LANES = 16, MAX_COMMANDS = 16, MAX_WORDS = 128, MAX_LINE = 1 << 18, MAX_REPLY = 1 << 18, KEY_EVENTS = 3, MAX_SUBSCRIPTIONS = 4 };

/* The alarm repeats at this interval. */
enum { ALARM_US = 250000 };

typedef struct operation {
    char line[MAX_LINE];
    const char *id, *kind;
    quorate_bytes words[MAX_WORDS];
    quorate_resp_command commands[MAX_COMMANDS];
    size_t count, answered;
    uint64_t first, pending; /* The numbers of its unanswered requests lie in `first` to `first + pending`, exclusive. */
    uint64_t session;
    char *replies[MAX_COMMANDS];
    bool has_alarm;
    sig_atomic_t alarms_before;
} operation;

typedef struct subscription {
    char name[64];
    unsigned interruptions;
} subscription;

static operation lanes[LANES];
/* Indexed by the `kind` of quorate_client_subscribe, or by KEY_EVENTS. */
static subscription subscriptions[MAX_SUBSCRIPTIONS];
static volatile sig_atomic_t alarms;

static void on_signal(int number) {
    alarms += number == SIGALRM;
}

/* Installs a handler without SA_RESTART. */
static void catch_signal(int number) {
    struct sigaction action = {0};
    action.sa_handler = on_signal;
    sigaction(number, &action, NULL);
}

static void set_alarm(long microseconds) {
    struct itimerval timer = {.it_interval = {0, ALARM_US}, .it_value = {microseconds / 1000000, microseconds % 1000000}};
    setitimer(ITIMER_REAL, &timer, NULL);
}

static void flush_events(FILE *events, char **text, const size_t *length) {
    fclose(events);
    for (size_t written = 0; written < *length;) {
        ssize_t count = write(STDOUT_FILENO, *text + written, *length - written);
        if (count < 0 && errno != EINTR) {
            exit(1);
        }
        written += count < 0 ? 0 : (size_t)count;
    }
    free(*text);
}

static void print_failure(FILE *events, quorate_status status, const char *message, bool may_be_done) {
    fprintf(events, "\"failure\":{\"code\":\"%s\",\"may_be_done\":%s,\"message\":\"", quorate_status_str(status), may_be_done ? "true" : "false");
    for (; *message != '\0'; message++) {
        fprintf(events, strchr("\"\\", *message) ? "\\%c" : "%c", *message);
    }
    fputs("\"}}\n", events);
}

/* Returns a reply as JSON, for `free`. The workload's replies are printable ASCII, for which quorate_resp_value_text writes JSON. */
static char *json_of(const quorate_resp_reply *reply) {
    char *text = malloc(MAX_REPLY);
    if (text == NULL) {
        abort();
    }
    if (reply->value.kind == QUORATE_RESP_SIMPLE_ERROR) {
        snprintf(text, MAX_REPLY, "{\"error\":\"%.*s\"}", (int)reply->value.len, (const char *)reply->value.data);
    } else {
        quorate_resp_value_text(reply->decoder, &reply->value, text, MAX_REPLY);
    }
    return text;
}

static bool is(const operation *it, const char *kind) {
    return strcmp(it->kind, kind) == 0;
}

static bool subscribes(const operation *it) {
    return is(it, "subscribe") || is(it, "visit");
}

static const char *word(const operation *it, size_t index) {
    return (const char *)it->words[index].data;
}

static uint8_t subscription_kind(const operation *it) {
    return strcmp(word(it, 0), "SUBSCRIBE") == 0 ? 0 : strcmp(word(it, 0), "PSUBSCRIBE") == 0 ? 1 : 2;
}

/* Releases what an operation holds, and begins its event. */
static void finish(FILE *events, quorate_client *client, operation *it, uint64_t now) {
    for (; it->pending > 0; it->pending--) {
        quorate_client_cancel(client, it->first + it->pending - 1, now);
    }
    if (is(it, "session")) {
        quorate_client_end_session(client, it->session, now);
    }
    if (is(it, "visit")) {
        quorate_client_unsubscribe(client, it->words[1], subscription_kind(it), now, NULL);
    }
    for (size_t i = 0; i < MAX_COMMANDS; i++) {
        free(it->replies[i]);
        it->replies[i] = NULL;
    }
    fprintf(events, "{\"id\":%s,%s", it->id, it->has_alarm && alarms != it->alarms_before ? "\"interrupt\":\"EINTR\"," : "");
}

/* Submits an operation, or the next command of a session. */
static void submit(FILE *events, quorate_client *client, operation *it, uint64_t now) {
    const quorate_resp_command *next = &it->commands[it->answered];
    quorate_status status = QUORATE_OK;
    it->pending = 1;
    if (is(it, "call")) {
        status = quorate_client_submit(client, next->args, next->count, now, &it->first);
    } else if (is(it, "pipeline")) {
        it->pending = it->count;
        status = quorate_client_submit_all(client, it->commands, it->count, now, &it->first);
    } else if (is(it, "transaction")) {
        status = quorate_client_submit_transaction(client, it->commands, it->count, now, &it->first);
    } else if (is(it, "session")) {
        status = quorate_client_submit_in(client, it->session, next->args, next->count, now, &it->first);
    } else if (subscribes(it)) {
        if (is(it, "subscribe")) {
            snprintf(subscriptions[*word(it, 1) == '_' ? KEY_EVENTS : subscription_kind(it)].name, sizeof subscriptions->name, "%s", word(it, 1));
        }
        status = quorate_client_subscribe(client, it->words[1], subscription_kind(it), now, &it->first);
    } else {
        it->pending = 0;
        status = is(it, "login") ? quorate_client_login(client, NULL, word(it, 0), now) : QUORATE_OK;
    }
    if (status != QUORATE_OK) {
        char message[512];
        quorate_client_error(client, message, sizeof message);
        it->pending = 0;
        finish(events, client, it, now);
        print_failure(events, status, message, false);
    } else if (it->pending == 0) {
        fprintf(events, "{\"id\":%s}\n", it->id);
    }
}

static void start(FILE *events, quorate_client *client, const char *line, uint64_t now) {
    const char *lane = strchr(line, ' ');
    operation *it = &lanes[lane == NULL ? 0 : strtoul(lane, NULL, 10) % LANES];
    *it = (operation){.count = 1, .alarms_before = alarms};
    snprintf(it->line, sizeof it->line, "%s", line);
    it->id = strtok(it->line, " ");
    strtok(NULL, " ");
    it->kind = strtok(NULL, " ");
    long interrupt_us = strtol(strtok(NULL, " "), NULL, 10);
    quorate_bytes *next = it->words;
    it->commands[0].args = next;
    for (const char *text; (text = strtok(NULL, " ")) != NULL;) {
        if (strcmp(text, ";") == 0) {
            it->commands[it->count++].args = next;
        } else {
            *next++ = (quorate_bytes){(const uint8_t *)text, strlen(text)};
            it->commands[it->count - 1].count++;
        }
    }
    if ((it->has_alarm = interrupt_us > 0)) {
        set_alarm(interrupt_us);
    }
    if (is(it, "session")) {
        quorate_client_session(client, &it->session);
    }
    submit(events, client, it, now);
}

static operation *operation_of(uint64_t request) {
    for (operation *it = lanes; it < lanes + LANES; it++) {
        if (request - it->first < it->pending) {
            return it;
        }
    }
    return NULL;
}

static void replied(FILE *events, quorate_client *client, operation *it, const quorate_client_done *done, uint64_t now) {
    char *text = subscribes(it) && done->reply.value.kind != QUORATE_RESP_SIMPLE_ERROR ? strdup("null") : json_of(&done->reply);
    it->answered++;
    if (is(it, "pipeline")) {
        it->replies[done->request - it->first] = text;
        if (it->answered == it->count) {
            fprintf(events, "{\"id\":%s,\"reply\":", it->id);
            for (size_t i = 0; i < it->count; i++) {
                fprintf(events, "%c%s", i == 0 ? '[' : ',', it->replies[i]);
                free(it->replies[i]);
            }
            fputs("]}\n", events);
            it->pending = 0;
        }
        return;
    }
    if (is(it, "session") && it->answered < it->count && done->reply.value.kind != QUORATE_RESP_SIMPLE_ERROR) {
        submit(events, client, it, now);
    } else {
        it->pending = 0;
        finish(events, client, it, now);
        fprintf(events, "\"reply\":%s}\n", text);
    }
    free(text);
}

static void interrupted(FILE *events, quorate_client *client) {
    for (size_t kind = 0; kind < MAX_SUBSCRIPTIONS; kind++) {
        subscription *it = &subscriptions[kind];
        quorate_bytes name = {(const uint8_t *)it->name, strlen(it->name)};
        quorate_status status = quorate_client_subscription_status(client, name, (uint8_t)(kind % KEY_EVENTS));
        it->interruptions++;
        if (status != QUORATE_OK) {
            char message[512];
            quorate_client_error(client, message, sizeof message);
            fprintf(events, "{\"subscription\":\"%s\",", it->name);
            print_failure(events, status, message, false);
        }
    }
}

/* Handles an output that is not about sockets. */
static void handle_output(quorate_client *client, const quorate_client_output *output, uint64_t now) {
    char *text;
    size_t length;
    FILE *events = open_memstream(&text, &length);
    operation *it;
    if (output->kind == QUORATE_CLIENT_DONE && (it = operation_of(output->as.done.request)) != NULL) {
        replied(events, client, it, &output->as.done, now);
    } else if (output->kind == QUORATE_CLIENT_FAILED && (it = operation_of(output->as.failed.request)) != NULL) {
        char message[512];
        snprintf(message, sizeof message, "%s", output->as.failed.message);
        finish(events, client, it, now);
        print_failure(events, output->as.failed.status, message, output->as.failed.may_be_done);
    } else if (output->kind == QUORATE_CLIENT_MESSAGE) {
        const quorate_client_message *message = &output->as.message;
        const subscription *to = &subscriptions[*message->channel.data == '_' ? KEY_EVENTS : message->is_sharded ? 2 : message->pattern.data != NULL];
        fprintf(events, "{\"subscription\":\"%s\",\"payload\":\"%.*s\",\"gaps\":%u}\n", to->name, (int)message->payload.len,
                (const char *)message->payload.data, to->interruptions);
    } else if (output->kind == QUORATE_CLIENT_INTERRUPTED) {
        interrupted(events, client);
    }
    flush_events(events, &text, &length);
}

/* Starts the operations that are waiting on standard input, which must not block. Exits at its end. */
static void read_requests(quorate_client *client, uint64_t (*clock)(void)) {
    static char input[LANES * MAX_LINE];
    static size_t used;
    ssize_t count = read(STDIN_FILENO, input + used, sizeof input - used);
    if (count == 0) {
        exit(0);
    }
    used += count < 0 ? 0 : (size_t)count;
    for (char *end; (end = memchr(input, '\n', used)) != NULL;) {
        char *text;
        size_t length;
        FILE *events = open_memstream(&text, &length);
        *end++ = '\0';
        start(events, client, input, clock());
        flush_events(events, &text, &length);
        used -= (size_t)(end - input);
        memmove(input, end, used);
    }
}
