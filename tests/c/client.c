/* The client of servers. What it does with real ones is in tests/live/stories; here is what each output holds, and what is refused. */
#include "check.h"

static uint64_t submit(quorate_client *client, const char *name, const char *key, quorate_status expected) {
    quorate_bytes args[2];
    uint64_t request = 0;
    args[0] = bytes_of(name), args[1] = bytes_of(key);
    CHECK_STATUS(quorate_client_submit(client, args, 2, 0, &request), expected);
    return request;
}

static quorate_client_output next(quorate_client *client, quorate_client_output_kind kind) {
    quorate_client_output output;
    memset(&output, 0, sizeof output);
    CHECK_STATUS(quorate_client_poll(client, &output), QUORATE_OK);
    CHECK_INT(output.kind, kind);
    return output;
}

static void receive(quorate_client *client, uint64_t link, const char *text) {
    CHECK_STATUS(quorate_client_received(client, link, (const uint8_t *)text, strlen(text), 1), QUORATE_OK);
}

/* Opens and greets the next connection. */
static uint64_t greet(quorate_client *client) {
    quorate_client_output output = next(client, QUORATE_CLIENT_CONNECT);
    uint64_t link = output.as.connect.link;
    CHECK_TEXT(output.as.connect.address.host, "db");
    CHECK(output.as.connect.address.port == 7 && !output.as.connect.tls);
    CHECK_STATUS(quorate_client_connected(client, link, 0), QUORATE_OK);
    output = next(client, QUORATE_CLIENT_SEND);
    CHECK(output.as.send.link == link && memcmp(output.as.send.wire.data, "*2\r\n$5\r\nHELLO", 13) == 0);
    receive(client, link, "%0\r\n+OK\r\n+OK\r\n");
    return link;
}

static quorate_client *made(const char *url) {
    quorate_client *client = NULL;
    CHECK_STATUS(quorate_client_new(url, &client, NULL, 0), QUORATE_OK);
    return client;
}

static void a_command(void) {
    quorate_client *client = made("redis://db:7");
    quorate_client_output output;
    char text[100];
    uint64_t request = submit(client, "GET", "k", QUORATE_OK), link = greet(client), at = 0;
    output = next(client, QUORATE_CLIENT_SEND);
    CHECK_BYTES(output.as.send.wire.data, output.as.send.wire.len, "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n");
    CHECK_INT(quorate_client_waiting(client), 20);
    CHECK_STATUS(quorate_client_poll(client, &output), QUORATE_NOTHING);
    CHECK_STATUS(quorate_client_next_tick(client, &at), QUORATE_OK);
    CHECK(at > 0);
    receive(client, link, "*2\r\n$1\r\na\r\n:5\r\n");
    output = next(client, QUORATE_CLIENT_DONE);
    CHECK_INT(output.as.done.request, request);
    quorate_resp_value_text(output.as.done.reply.decoder, &output.as.done.reply.value, text, sizeof text);
    CHECK_TEXT(text, "[\"a\", 5]");

    /* The connection is lost behind a write. */
    request = submit(client, "INCR", "k", QUORATE_OK);
    next(client, QUORATE_CLIENT_SEND);
    CHECK_STATUS(quorate_client_closed(client, link, 2), QUORATE_OK);
    output = next(client, QUORATE_CLIENT_FAILED);
    CHECK(output.as.failed.request == request && output.as.failed.may_be_done);
    CHECK_STATUS(output.as.failed.status, QUORATE_ERR_UNKNOWN_OUTCOME);
    CHECK(strstr(output.as.failed.message, "db:7") != NULL);
    CHECK_STATUS(quorate_client_next_tick(client, &at), QUORATE_NOTHING);
    quorate_client_free(client);
}

static void what_comes_by_itself(void) {
    quorate_client *client = made("redis://db:7?cache_mb=1");
    quorate_client_output output;
    quorate_bytes monitor = bytes_of("MONITOR");
    uint64_t session = 0, link;
    CHECK_STATUS(quorate_client_subscribe(client, bytes_of("n*"), 1, 0, NULL), QUORATE_OK);
    link = greet(client);
    receive(client, link, "+OK\r\n");
    next(client, QUORATE_CLIENT_SEND);
    receive(client, link, ">3\r\n+psubscribe\r\n+n*\r\n:1\r\n>4\r\n+pmessage\r\n+n*\r\n+news\r\n+hi\r\n");
    next(client, QUORATE_CLIENT_DONE);
    output = next(client, QUORATE_CLIENT_MESSAGE);
    CHECK_BYTES(output.as.message.channel.data, output.as.message.channel.len, "news");
    CHECK_BYTES(output.as.message.pattern.data, output.as.message.pattern.len, "n*");
    CHECK_BYTES(output.as.message.payload.data, output.as.message.payload.len, "hi");
    receive(client, link, ">2\r\n+invalidate\r\n*1\r\n+k\r\n");
    CHECK_STATUS(quorate_client_poll(client, &output), QUORATE_NOTHING);

    submit(client, "GET", "k", QUORATE_OK);
    link = greet(client);
    receive(client, link, "+OK\r\n");
    next(client, QUORATE_CLIENT_SEND);
    receive(client, link, "+1\r\n>2\r\n+invalidate\r\n*1\r\n+k\r\n>2\r\n+invalidate\r\n_\r\n");
    next(client, QUORATE_CLIENT_DONE);
    output = next(client, QUORATE_CLIENT_INVALIDATED);
    CHECK_BYTES(output.as.invalidated.data, output.as.invalidated.len, "k");
    output = next(client, QUORATE_CLIENT_INVALIDATED);
    CHECK(output.as.invalidated.data == NULL);

    CHECK_STATUS(quorate_client_session(client, &session), QUORATE_OK);
    CHECK_STATUS(quorate_client_submit_in(client, session, &monitor, 1, 1, NULL), QUORATE_OK);
    link = greet(client);
    receive(client, link, "+OK\r\n");
    next(client, QUORATE_CLIENT_SEND);
    receive(client, link, "+OK\r\n+1.2 [0 a:1] \"GET\" \"k\"\r\n");
    next(client, QUORATE_CLIENT_DONE);
    output = next(client, QUORATE_CLIENT_MONITORED);
    CHECK_INT(output.as.monitored.session, session);
    CHECK_BYTES(output.as.monitored.line.data, output.as.monitored.line.len, "1.2 [0 a:1] \"GET\" \"k\"");
    CHECK_STATUS(quorate_client_closed(client, link, 2), QUORATE_OK);
    next(client, QUORATE_CLIENT_INVALIDATED);
    CHECK_INT(next(client, QUORATE_CLIENT_ENDED).as.ended, session);
    CHECK_STATUS(quorate_client_submit_in(client, session, &monitor, 1, 1, NULL), QUORATE_ERR_SESSION_LOST);
    CHECK_STATUS(quorate_client_end_session(client, session, 2), QUORATE_OK);
    CHECK_STATUS(quorate_client_end_session(client, session, 2), QUORATE_ERR_UNKNOWN_SESSION);
    quorate_client_free(client);
}

static void refused(void) {
    quorate_client *client = NULL;
    quorate_client_output output;
    char text[200];
    CHECK_STATUS(quorate_client_new("redis://db:65536", &client, text, sizeof text), QUORATE_ERR_INVALID_URL);
    CHECK_TEXT(text, "invalid port \"65536\"; expected 1 to 65535");
    CHECK_STATUS(quorate_client_new("redis://ada:secret", &client, text, sizeof text), QUORATE_ERR_INVALID_URL);
    CHECK(strstr(text, "port") != NULL && strstr(text, "secret") == NULL);
    CHECK_STATUS(quorate_client_new(NULL, &client, NULL, 0), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_client_new("redis://db", NULL, NULL, 0), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_client_poll(NULL, &output), QUORATE_ERR_NULL);
    client = made("redis://db:7");
    submit(client, "SELECT", "1", QUORATE_ERR_CHANGES_CONNECTION);
    CHECK_STATUS(quorate_client_error_code(client), QUORATE_ERR_CHANGES_CONNECTION);
    quorate_client_error(client, text, sizeof text);
    CHECK(strstr(text, "SELECT") != NULL);
    CHECK_STATUS(quorate_client_submit(client, NULL, 0, 0, NULL), QUORATE_ERR_INVALID_ARGUMENT);
    CHECK_STATUS(quorate_client_connected(client, 5, 0), QUORATE_ERR_UNKNOWN_LINK);
    CHECK_STATUS(quorate_client_cancel(client, 5, 0), QUORATE_ERR_UNKNOWN_REQUEST);
    CHECK_STATUS(quorate_client_login(client, NULL, NULL, 0), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_client_poll(client, &output), QUORATE_NOTHING);
    quorate_client_free(client);
    quorate_client_free(NULL);
}

static void a_request_has_its_own_timeout(void) {
    quorate_client *client = made("redis://db:7?timeout_ms=500");
    quorate_client_stats stats;
    CHECK_STATUS(quorate_client_set_timeout(client, 100), QUORATE_OK);
    submit(client, "GET", "a", QUORATE_OK);
    CHECK_STATUS(quorate_client_set_timeout(client, -1), QUORATE_OK);
    submit(client, "GET", "b", QUORATE_OK);
    quorate_client_tick(client, 100);
    CHECK_STATUS(quorate_client_get_stats(client, &stats), QUORATE_OK);
    CHECK(stats.timeouts == 1);
    quorate_client_free(client);
}

static void events_and_statistics(void) {
    quorate_client *client = made("redis://db:7?timeout_ms=500");
    quorate_client_stats stats;
    const quorate_client_event *event;
    uint64_t link;
    CHECK_STATUS(quorate_client_set_event_level(client, 9), QUORATE_ERR_INVALID_ARGUMENT);
    CHECK_STATUS(quorate_client_set_event_level(client, QUORATE_CLIENT_LEVEL_WARNING), QUORATE_OK);
    submit(client, "INCR", "a", QUORATE_OK);
    link = greet(client);
    next(client, QUORATE_CLIENT_SEND);
    CHECK_STATUS(quorate_client_get_stats(client, &stats), QUORATE_OK);
    CHECK(stats.connections == 1 && stats.in_flight == 1);
    quorate_client_tick(client, 500);
    event = next(client, QUORATE_CLIENT_EVENT).as.event;
    CHECK(event->kind == QUORATE_CLIENT_EVENT_TIMEOUT && event->target == NULL && event->slot == -1);
    CHECK_TEXT(event->command, "INCR");
    CHECK(strstr(next(client, QUORATE_CLIENT_FAILED).as.failed.message, "db:7 last sent data 0.4 s ago") != NULL);
    quorate_client_closed_with_cause(client, link, "reset", 500);
    event = next(client, QUORATE_CLIENT_EVENT).as.event;
    CHECK(event->kind == QUORATE_CLIENT_EVENT_DISCONNECT && event->level == QUORATE_CLIENT_LEVEL_WARNING);
    CHECK_TEXT(event->message, "disconnected from db:7: reset");
    CHECK_STATUS(quorate_client_get_stats(client, &stats), QUORATE_OK);
    CHECK(stats.in_flight == 0 && stats.timeouts == 1 && stats.connection_failures == 1);
    quorate_client_free(client);
}

static void a_provider_and_connect_options(void) {
    quorate_client *client = NULL;
    quorate_client_connect_options options;
    quorate_client_output output;
    CHECK_STATUS(quorate_client_new_with_provider("redis://:p@db", &client, NULL, 0), QUORATE_ERR_INVALID_URL);
    CHECK_STATUS(quorate_client_new("redis://db?tls_name=n", &client, NULL, 0), QUORATE_ERR_INVALID_URL);
    CHECK_STATUS(quorate_client_new_with_provider("rediss://db?tls_name=n&keepalive_ms=1500", &client, NULL, 0), QUORATE_OK);
    for (int attempt = 0; attempt < 2; attempt++) {
        submit(client, "GET", "a", QUORATE_OK);
        output = next(client, QUORATE_CLIENT_CONNECT);
        CHECK_STATUS(quorate_client_get_connect_options(client, &options), QUORATE_OK);
        CHECK(!options.is_unix && !options.is_sentinel && options.keepalive_s == 2);
        CHECK_TEXT(options.tls_name, "n");
        CHECK_TEXT(output.as.connect.address.host, "db");
        quorate_client_connected(client, output.as.connect.link, 0);
        next(client, QUORATE_CLIENT_CREDENTIALS_NEEDED);
        if (attempt == 0) {
            CHECK_STATUS(quorate_client_credentials_failed(client, "sealed", 0), QUORATE_OK);
            next(client, QUORATE_CLIENT_CLOSE);
            CHECK(strstr(next(client, QUORATE_CLIENT_FAILED).as.failed.message, "sealed") != NULL);
        }
    }
    CHECK_STATUS(quorate_client_credentials_provided(client, "app", "token", 0, 0), QUORATE_OK);
    output = next(client, QUORATE_CLIENT_SEND);
    CHECK(memcmp(output.as.send.wire.data + 32, "$3\r\napp\r\n$5\r\ntoken", 18) == 0);
    quorate_client_free(client);
}

static void scripts_and_chosen_nodes(void) {
    quorate_client *client = made("redis://db:7");
    quorate_bytes args[3];
    uint64_t link;
    args[0] = bytes_of("EVAL"), args[1] = bytes_of("return 1"), args[2] = bytes_of("0");
    CHECK_STATUS(quorate_client_submit_script(client, args, 3, 0, NULL), QUORATE_OK);
    link = greet(client);
    CHECK(memcmp(next(client, QUORATE_CLIENT_SEND).as.send.wire.data, "*3\r\n$7\r\nEVALSHA", 15) == 0);
    receive(client, link, "-NOSCRIPT No matching script.\r\n");
    CHECK(memcmp(next(client, QUORATE_CLIENT_SEND).as.send.wire.data, "*3\r\n$4\r\nEVAL\r", 13) == 0);
    CHECK_STATUS(quorate_client_submit_nodes(client, "masters", 0, NULL), QUORATE_ERR_INVALID_ARGUMENT);
    CHECK_STATUS(quorate_client_submit_nodes(client, "all", 0, NULL), QUORATE_OK);
    CHECK(memcmp(next(client, QUORATE_CLIENT_SEND).as.send.wire.data, "*1\r\n$4\r\nROLE", 12) == 0);
    CHECK_STATUS(quorate_client_submit_to(client, "other", args, 3, 0, NULL), QUORATE_ERR_INVALID_ARGUMENT);
    CHECK_STATUS(quorate_client_submit_to(client, "other:8", args, 3, 0, NULL), QUORATE_OK);
    CHECK_TEXT(next(client, QUORATE_CLIENT_CONNECT).as.connect.address.host, "other");
    quorate_client_free(client);
}

static void large_values(void) {
    static uint8_t value[40000];
    quorate_client *client = made("redis://db:7");
    quorate_client_output output;
    quorate_client_partial_string string;
    quorate_bytes args[3] = {bytes_of("SET"), bytes_of("k"), {value, sizeof value}};
    uint64_t request = 0, answered = 0;
    CHECK_STATUS(quorate_client_submit_by_reference(client, args, 3, 0, &request), QUORATE_OK);
    uint64_t link = greet(client);
    output = next(client, QUORATE_CLIENT_SEND);
    CHECK_BYTES(output.as.send.wire.data, output.as.send.wire.len, "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$40000\r\n");
    /* A command that is partly written is completed. */
    CHECK_STATUS(quorate_client_cancel(client, request, 0), QUORATE_OK);
    output = next(client, QUORATE_CLIENT_SEND);
    CHECK(output.as.send.link == link && output.as.send.wire.data == value && output.as.send.wire.len == sizeof value);
    output = next(client, QUORATE_CLIENT_SEND);
    CHECK_BYTES(output.as.send.wire.data, output.as.send.wire.len, "\r\n");

    /* A read takes no references, so its argument is copied. */
    args[0] = bytes_of("HGET");
    CHECK_STATUS(quorate_client_submit_by_reference(client, args, 3, 0, &request), QUORATE_OK);
    CHECK_INT(next(client, QUORATE_CLIENT_SEND).as.send.wire.len, 31 + sizeof value);
    CHECK_STATUS(quorate_client_get_partial_string(client, link, &string), QUORATE_NOTHING);
    receive(client, link, "+OK\r\n$50000\r\nabc");
    CHECK_STATUS(quorate_client_poll(client, &output), QUORATE_NOTHING);
    CHECK_STATUS(quorate_client_get_partial_string(client, link, &string), QUORATE_OK);
    CHECK_INT(string.len, 50000);
    CHECK_BYTES(string.start.data, string.start.len, "abc");
    CHECK_STATUS(quorate_client_string_received(client, link, NULL, 1, &answered), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_client_string_received(client, link, (const uint8_t *)"xx", 1, &answered), QUORATE_NOTHING);
    CHECK_STATUS(quorate_client_string_received(client, link, (const uint8_t *)"\r\n", 1, &answered), QUORATE_OK);
    CHECK_INT(answered, request);
    CHECK_INT(quorate_client_waiting(client), 0);
    quorate_client_free(client);
}

int main(void) {
    large_values();
    events_and_statistics();
    a_request_has_its_own_timeout();
    a_provider_and_connect_options();
    scripts_and_chosen_nodes();
    a_command();
    what_comes_by_itself();
    refused();
    return check_report();
}
