/* The client of a cluster, and sharded subscriptions. What a router says to which call the corpus has (tests/corpus/routing); here is
 * what only C has: replies of a decoder, texts, copies and states. */
#include "check.h"

static const quorate_cluster_address seed = {"seed", 1}, a = {"a", 1}, b = {"b", 1};

#define TWO "aa a:1@2 master - 0 0 1 connected 0-8191\nbb b:1@2 master - 0 0 2 connected 8192-16383\n"

static quorate_cluster_map *map_of(const char *text) {
    quorate_cluster_map *map = NULL;
    CHECK_STATUS(quorate_cluster_map_from_nodes((const uint8_t *)text, strlen(text), seed, &map, NULL, 0), QUORATE_OK);
    return map;
}

static quorate_cluster_router *ready(uint32_t max_retries) {
    quorate_cluster_router_config config;
    quorate_cluster_router *router = NULL;
    quorate_cluster_router_output output;
    quorate_cluster_map *map = map_of(TWO);
    CHECK_STATUS(quorate_cluster_router_config_init(&config, &seed, 1), QUORATE_OK);
    config.max_retries = max_retries;
    CHECK_STATUS(quorate_cluster_router_new(&config, &router, NULL, 0), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_router_topology(router, map, 0), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_router_poll(router, &output), QUORATE_OK);
    CHECK(output.kind == QUORATE_CLUSTER_ROUTER_CHANGED && output.as.changed.count == 4 && output.as.changed.json[0] == '[');
    quorate_cluster_map_free(map);
    return router;
}

static uint64_t get_foo(quorate_cluster_router *router, uint64_t now) {
    quorate_bytes args[2];
    uint64_t request = 0;
    args[0] = bytes_of("GET"), args[1] = bytes_of("foo");
    CHECK_STATUS(quorate_cluster_router_submit(router, args, 2, now, &request), QUORATE_OK);
    return request;
}

/* A reply with all that RESP3 has goes in as a decoder's value and comes out the same. */
static void replies(void) {
    static const char wire[] = "|1\r\n+ttl\r\n:5\r\n%2\r\n+a\r\n*2\r\n,2.5\r\n#t\r\n+b\r\n~1\r\n(12345678901234567890\r\n";
    quorate_cluster_router *router = ready(16);
    quorate_resp_decoder *decoder = quorate_resp_decoder_new(NULL);
    quorate_cluster_router_output output;
    quorate_resp_value value;
    char before[200], after[200];
    uint64_t request = get_foo(router, 0);
    CHECK_STATUS(quorate_cluster_router_poll(router, &output), QUORATE_OK);
    CHECK(output.kind == QUORATE_CLUSTER_ROUTER_SEND && output.as.send.replies == 1 && !output.as.send.readonly);
    CHECK_TEXT(output.as.send.node.host, "b");
    CHECK_INT(quorate_cluster_router_pending(router), 1);
    CHECK_STATUS(feed_text(decoder, wire), QUORATE_OK);
    CHECK_STATUS(quorate_resp_decoder_poll(decoder, &value), QUORATE_OK);
    quorate_resp_value_text(decoder, &value, before, sizeof before);
    CHECK_STATUS(quorate_cluster_router_reply(router, output.as.send.id, decoder, &value, 1), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_router_reply(router, output.as.send.id, decoder, &value, 1), QUORATE_ERR_UNKNOWN_SEND);
    CHECK_STATUS(quorate_cluster_router_error_code(router), QUORATE_ERR_UNKNOWN_SEND);
    quorate_cluster_router_error(router, after, sizeof after);
    CHECK_TEXT(after, "send 2 is not in flight");
    quorate_resp_decoder_free(decoder);
    CHECK_STATUS(quorate_cluster_router_poll(router, &output), QUORATE_OK);
    CHECK(output.kind == QUORATE_CLUSTER_ROUTER_DONE && output.as.done.request == request);
    CHECK(output.as.done.status == QUORATE_OK && output.as.done.message == NULL);
    quorate_resp_value_text(output.as.done.reply.decoder, &output.as.done.reply.value, after, sizeof after);
    CHECK_TEXT(after, before);
    value = output.as.done.reply.value;
    CHECK_STATUS(quorate_cluster_router_poll(router, &output), QUORATE_NOTHING);
    CHECK_INT(quorate_cluster_router_pending(router), 0);
    quorate_cluster_router_free(router);
}

/* Who gives up is told what was answered last. */
static void patience(void) {
    static const char down[] = "-CLUSTERDOWN The cluster is down\r\n";
    quorate_cluster_router *router = ready(2);
    quorate_cluster_router_output output;
    uint64_t now = 2000;
    int tries = 0;
    get_foo(router, now);
    for (;;) {
        CHECK_STATUS(quorate_cluster_router_poll(router, &output), QUORATE_OK);
        if (output.kind == QUORATE_CLUSTER_ROUTER_DONE) {
            break;
        }
        if (output.kind == QUORATE_CLUSTER_ROUTER_SEND) {
            tries++;
            CHECK_STATUS(quorate_cluster_router_reply_bytes(router, output.as.send.id, (const uint8_t *)down, sizeof down - 1, now),
                         QUORATE_OK);
            CHECK_STATUS(quorate_cluster_router_next_tick(router, &now), tries < 3 ? QUORATE_OK : QUORATE_NOTHING);
            CHECK_STATUS(quorate_cluster_router_tick(router, now), QUORATE_OK);
        }
    }
    CHECK_INT(tries, 3);
    CHECK_STATUS(output.as.done.status, QUORATE_ERR_TOO_MANY_RETRIES);
    CHECK_TEXT(output.as.done.message, "request failed after 3 attempts");
    CHECK(quorate_resp_is_error(&output.as.done.reply.value));
    CHECK_BYTES(output.as.done.reply.value.data, output.as.done.reply.value.len, "CLUSTERDOWN The cluster is down");
    quorate_cluster_router_free(router);
}

/* A copy, and one that comes back from its bytes, go on alike. */
static void states(void) {
    quorate_cluster_router *routers[3], *refused = NULL;
    quorate_buffer *buffer = quorate_buffer_new();
    quorate_cluster_map *map;
    quorate_bytes state;
    char error[100];
    int at;
    routers[0] = ready(16);
    get_foo(routers[0], 5);
    routers[1] = quorate_cluster_router_clone(routers[0]);
    CHECK_STATUS(quorate_cluster_router_state(routers[0], buffer), QUORATE_OK);
    CHECK_STATUS(quorate_buffer_bytes(buffer, &state), QUORATE_OK);
    CHECK(memcmp(state.data, "quorate-state 3 router ", sizeof "quorate-state 3 router " - 1) == 0);
    CHECK_STATUS(quorate_cluster_router_from_state(state.data, state.len, &routers[2], NULL, 0), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_router_from_state(state.data, state.len - 1, &refused, error, sizeof error), QUORATE_ERR_INVALID_STATE);
    CHECK_TEXT(error, "expected an undamaged state, found a checksum mismatch");
    CHECK(refused == NULL);
    for (at = 0; at < 3; at++) {
        quorate_cluster_router_output output;
        CHECK_STATUS(quorate_cluster_router_poll(routers[at], &output), QUORATE_OK);
        CHECK_STATUS(quorate_cluster_router_lost(routers[at], output.as.send.id, 1, 6), QUORATE_OK);
        CHECK(quorate_cluster_router_state_hash(routers[at]) == quorate_cluster_router_state_hash(routers[0]));
    }
    map = quorate_cluster_router_map(routers[2]);
    CHECK_TEXT(quorate_cluster_map_node_for_slot(map, 0)->id, "aa");
    quorate_cluster_map_free(map);
    for (at = 0; at < 3; at++) {
        quorate_cluster_router_free(routers[at]);
    }
    quorate_buffer_free(buffer);
}

static void refusals(void) {
    quorate_cluster_router_config config;
    quorate_cluster_router *router = NULL;
    quorate_bytes rename[3];
    char error[100];
    rename[0] = bytes_of("RENAME"), rename[1] = bytes_of("foo"), rename[2] = bytes_of("bar");
    quorate_cluster_router_config_init(&config, NULL, 0);
    CHECK_STATUS(quorate_cluster_router_new(&config, &router, error, sizeof error), QUORATE_ERR_NO_SEEDS);
    CHECK_TEXT(error, "no seed nodes are configured");
    config.seed_count = 1;
    CHECK_STATUS(quorate_cluster_router_new(&config, &router, NULL, 0), QUORATE_ERR_NULL);
    config.seeds = &seed;
    config.reads = 99;
    CHECK_STATUS(quorate_cluster_router_new(&config, &router, NULL, 0), QUORATE_ERR_INVALID_ARGUMENT);
    CHECK_STATUS(quorate_cluster_router_new(NULL, &router, NULL, 0), QUORATE_ERR_NULL);
    CHECK(router == NULL && quorate_cluster_router_clone(NULL) == NULL && quorate_cluster_router_map(NULL) == NULL);
    CHECK_STATUS(quorate_cluster_router_submit(NULL, rename, 3, 0, NULL), QUORATE_ERR_NULL);
    router = ready(16);
    CHECK_STATUS(quorate_cluster_router_error_code(router), QUORATE_OK);
    CHECK_INT(quorate_cluster_router_error(router, error, sizeof error), 0);
    CHECK_STATUS(quorate_cluster_router_submit(router, rename, 3, 0, NULL), QUORATE_ERR_CROSS_SLOT);
    CHECK_STATUS(quorate_cluster_router_submit_to_slot(router, rename, 3, 16384, 0, NULL), QUORATE_ERR_UNKNOWN_SLOT);
    CHECK_STATUS(quorate_cluster_router_topology(router, NULL, 0), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_cluster_router_poll(router, NULL), QUORATE_ERR_NULL);
    quorate_cluster_router_free(router);
}

/* Connections are shared: what would change one is refused, what waits is marked, and who gave up is told which to close. */
static void shared(void) {
    quorate_cluster_router *router = ready(16);
    quorate_cluster_router_output output;
    quorate_bytes multi = bytes_of("MULTI"), blpop[3];
    uint64_t request = 0, sent;
    char error[200];
    blpop[0] = bytes_of("BLPOP"), blpop[1] = bytes_of("foo"), blpop[2] = bytes_of("0");
    CHECK_STATUS(quorate_cluster_router_submit(router, &multi, 1, 0, NULL), QUORATE_ERR_CHANGES_CONNECTION);
    quorate_cluster_router_error(router, error, sizeof error);
    CHECK_TEXT(error, "MULTI would change the state of a shared connection: submit the commands of a transaction together");
    CHECK_STATUS(quorate_cluster_router_submit(router, blpop, 3, 0, &request), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_router_poll(router, &output), QUORATE_OK);
    sent = output.as.send.id;
    CHECK(quorate_cluster_router_is_blocking(router, sent) && !quorate_cluster_router_is_blocking(router, 99));
    CHECK(!quorate_cluster_router_is_blocking(NULL, sent));
    CHECK_STATUS(quorate_cluster_router_cancel(router, request), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_router_cancel(router, request), QUORATE_ERR_UNKNOWN_REQUEST);
    CHECK_STATUS(quorate_cluster_router_poll(router, &output), QUORATE_OK);
    CHECK(output.kind == QUORATE_CLUSTER_ROUTER_CLOSE && output.as.send.id == sent);
    CHECK_STATUS(quorate_cluster_router_lost(router, sent, 1, 0), QUORATE_OK);

    request = get_foo(router, 0);
    CHECK_STATUS(quorate_cluster_router_poll(router, &output), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_router_reply_bytes(router, output.as.send.id, (const uint8_t *)"-MOVED 12182 b:1\r\n", 18, 0), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_router_poll(router, &output), QUORATE_OK);
    CHECK_INT(output.kind, QUORATE_CLUSTER_ROUTER_REFRESH);
    CHECK_STATUS(quorate_cluster_router_poll(router, &output), QUORATE_OK);
    CHECK_INT(output.kind, QUORATE_CLUSTER_ROUTER_RECONNECT);
    CHECK_TEXT(output.as.send.node.host, "b");
    CHECK_STATUS(quorate_cluster_router_deadline(router, request, 1), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_router_tick(router, 1), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_router_poll(router, &output), QUORATE_OK);
    CHECK(output.kind == QUORATE_CLUSTER_ROUTER_DONE && output.as.done.status == QUORATE_ERR_TIMED_OUT);

    CHECK_STATUS(quorate_cluster_router_set_answer_timeout(router, 100), QUORATE_OK);
    get_foo(router, 1);
    CHECK_STATUS(quorate_cluster_router_poll(router, &output), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_router_next_tick(router, &sent), QUORATE_OK);
    CHECK_INT(sent, 101);
    quorate_cluster_router_free(router);
}

static void push(quorate_cluster_subscriptions *all, quorate_cluster_address from, const char *wire) {
    quorate_resp_decoder *decoder = quorate_resp_decoder_new(NULL);
    quorate_resp_value value;
    CHECK_STATUS(feed_text(decoder, wire), QUORATE_OK);
    CHECK_STATUS(quorate_resp_decoder_poll(decoder, &value), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_subscriptions_push(all, from, decoder, &value), QUORATE_OK);
    quorate_resp_decoder_free(decoder);
}

static quorate_cluster_subscription_output next(quorate_cluster_subscriptions *all, quorate_cluster_subscription_kind kind) {
    quorate_cluster_subscription_output output;
    memset(&output, 0, sizeof output);
    CHECK_STATUS(quorate_cluster_subscriptions_poll(all, &output), QUORATE_OK);
    CHECK_INT(output.kind, kind);
    return output;
}

/* A channel whose slot goes to another node is followed there. Pushes are those of a Redis 7.0. */
static void subscriptions(void) {
    quorate_cluster_subscriptions *all = quorate_cluster_subscriptions_new();
    quorate_cluster_map *map = map_of(TWO);
    quorate_cluster_subscription_output output;
    quorate_bytes foo = bytes_of("foo");
    const quorate_bytes *standing;
    size_t count;
    CHECK_STATUS(quorate_cluster_subscriptions_topology(all, map), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_subscriptions_subscribe(all, &foo, 1), QUORATE_OK);
    output = next(all, QUORATE_CLUSTER_SUBSCRIPTION_SUBSCRIBE);
    CHECK_TEXT(output.node.host, "b");
    CHECK_BYTES(output.wire.data, output.wire.len, "*2\r\n$10\r\nSSUBSCRIBE\r\n$3\r\nfoo\r\n");
    push(all, b, ">3\r\n$10\r\nssubscribe\r\n$3\r\nfoo\r\n:1\r\n");
    next(all, QUORATE_CLUSTER_SUBSCRIPTION_RESUBSCRIBED);
    CHECK_STATUS(quorate_cluster_subscriptions_standing(all, &standing, &count), QUORATE_OK);
    CHECK_INT(count, 1);
    CHECK_BYTES(standing[0].data, standing[0].len, "foo");
    push(all, b, "*3\r\n$8\r\nsmessage\r\n$3\r\nfoo\r\n$2\r\nhi\r\n");
    output = next(all, QUORATE_CLUSTER_SUBSCRIPTION_MESSAGE);
    CHECK_BYTES(output.channels[0].data, output.channels[0].len, "foo");
    CHECK_BYTES(output.payload.data, output.payload.len, "hi");

    push(all, b, ">3\r\n$12\r\nsunsubscribe\r\n$3\r\nfoo\r\n:0\r\n"); /* unasked: the slot left */
    next(all, QUORATE_CLUSTER_SUBSCRIPTION_INTERRUPTED);
    next(all, QUORATE_CLUSTER_SUBSCRIPTION_REFRESH);
    CHECK_STATUS(quorate_cluster_map_apply_moved(map, 12182, a, NULL), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_subscriptions_topology(all, map), QUORATE_OK);
    CHECK_TEXT(next(all, QUORATE_CLUSTER_SUBSCRIPTION_SUBSCRIBE).node.host, "a");
    CHECK_STATUS(quorate_cluster_subscriptions_refused(all, a, &foo, 1), QUORATE_OK);
    next(all, QUORATE_CLUSTER_SUBSCRIPTION_REFRESH);
    CHECK_STATUS(quorate_cluster_subscriptions_lost(all, a), QUORATE_OK);
    next(all, QUORATE_CLUSTER_SUBSCRIPTION_REFRESH);
    CHECK_STATUS(quorate_cluster_subscriptions_topology(all, map), QUORATE_OK);
    next(all, QUORATE_CLUSTER_SUBSCRIPTION_SUBSCRIBE);
    push(all, a, ">3\r\n$10\r\nssubscribe\r\n$3\r\nfoo\r\n:1\r\n");
    next(all, QUORATE_CLUSTER_SUBSCRIPTION_RESUBSCRIBED);
    /* All that stand are ended, by what the handle itself gave. */
    CHECK_STATUS(quorate_cluster_subscriptions_standing(all, &standing, &count), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_subscriptions_unsubscribe(all, standing, count), QUORATE_OK);
    output = next(all, QUORATE_CLUSTER_SUBSCRIPTION_UNSUBSCRIBE);
    CHECK_BYTES(output.wire.data, output.wire.len, "*2\r\n$12\r\nSUNSUBSCRIBE\r\n$3\r\nfoo\r\n");
    CHECK_STATUS(quorate_cluster_subscriptions_poll(all, &output), QUORATE_NOTHING);
    quorate_cluster_map_free(map);
    quorate_cluster_subscriptions_free(all);
}

int main(void) {
    replies();
    patience();
    states();
    refusals();
    shared();
    subscriptions();
    return check_report();
}
