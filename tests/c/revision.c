/* A store of revisions, and the clients of etcd against it: five consumers of whom one consumes, transactions that collide, a watch that
 * misses nothing. The rules are tested in core/tests/revision_*.rs and by recordings; here it is that C says and hears the same. */
#include "check.h"

#define TEXT(text) (const uint8_t *)(text), strlen(text)

enum { CLIENTS = 8, SAID = 32 };

typedef struct {
    quorate_revision_store *store;
    quorate_revision_client *clients[CLIENTS];
    size_t count;
    uint64_t now;
    struct {
        quorate_revision_client_output_kind kind;
        int64_t token, revision;
        size_t client, events;
    } said[SAID];
    size_t said_count;
} etcd;

/* Does what one client wants; what it says is kept. */
static bool drive(etcd *e, size_t at) {
    quorate_revision_client *client = e->clients[at];
    quorate_revision_client_output output;
    uint16_t http = 0;
    const char *body = NULL;
    if (quorate_revision_client_poll(client, &output) != QUORATE_OK) {
        return false;
    }
    switch (output.kind) {
    case QUORATE_REVISION_CALL:
        CHECK_STATUS(quorate_revision_serve(e->store, output.path, TEXT(output.body), e->now, &http, &body), QUORATE_OK);
        /* A tracker that reconnects reads its keys as of its revision, which may be gone. */
        CHECK(http == 200 || (strcmp(output.path, "/v3/kv/range") == 0 && strstr(body, "has been compacted") != NULL));
        CHECK_STATUS(quorate_revision_client_answer(client, output.id, TEXT(body), e->now), QUORATE_OK);
        break;
    case QUORATE_REVISION_WATCH:
        CHECK(strcmp(output.path, "/v3/watch") == 0 && strcmp(output.message, "Grpc-Metadata-hasleader: true") == 0);
        CHECK_STATUS(quorate_revision_close_stream(e->store, at), QUORATE_OK);
        CHECK_STATUS(quorate_revision_serve_watch(e->store, at, TEXT(output.body)), QUORATE_OK);
        break;
    case QUORATE_REVISION_END_WATCH:
    case QUORATE_REVISION_REQUEST_PROGRESS: break;
    default:
        if (e->said_count < SAID) {
            e->said[e->said_count].kind = output.kind;
            e->said[e->said_count].token = output.token;
            e->said[e->said_count].revision = output.revision;
            e->said[e->said_count].events = output.event_count;
            e->said[e->said_count++].client = at;
        }
    }
    return true;
}

static bool tell(etcd *e) {
    quorate_revision_store_output output;
    if (quorate_revision_store_poll(e->store, &output) != QUORATE_OK) {
        return false;
    }
    if (output.kind == QUORATE_REVISION_LEASE_ENDED) {
        CHECK_STATUS(quorate_revision_lease_revoke(e->store, output.lease), QUORATE_OK);
    } else {
        CHECK_INT(output.kind, QUORATE_REVISION_NEWS);
        CHECK(output.stream < e->count);
        CHECK_STATUS(quorate_revision_client_watched(e->clients[output.stream], TEXT(output.json), e->now), QUORATE_OK);
    }
    return true;
}

/* Lets all do what they want until nothing happens. */
static void run(etcd *e) {
    bool busy = true;
    while (busy) {
        size_t at;
        busy = false;
        for (at = 0; at < e->count; at++) {
            while (drive(e, at)) {
                busy = true;
            }
        }
        while (tell(e)) {
            busy = true;
        }
    }
}

static void begin(etcd *e) {
    memset(e, 0, sizeof *e);
    CHECK_STATUS(quorate_revision_store_new(NULL, &e->store), QUORATE_OK);
    CHECK_STATUS(quorate_revision_set_primary(e->store, 1, 0, 0), QUORATE_OK);
}

static void end(etcd *e) {
    while (e->count > 0) {
        quorate_revision_client_free(e->clients[--e->count]);
    }
    quorate_revision_store_free(e->store);
}

static void a_store_remembers(void) {
    quorate_revision_config config;
    quorate_revision_store *store, *other;
    quorate_revision_key_value kv;
    const quorate_revision_key_value *kvs;
    quorate_revision_store_output output;
    quorate_buffer *state = quorate_buffer_new();
    int64_t number = 0;
    size_t count = 0;
    char reason[128];
    quorate_bytes view;

    CHECK_STATUS(quorate_revision_config_init(&config), QUORATE_OK);
    CHECK_INT(config.max_txn_ops, 128);
    config.cluster_id = UINT64_MAX;
    CHECK_STATUS(quorate_revision_store_new(&config, &store), QUORATE_OK);
    CHECK_STATUS(quorate_revision_put(store, TEXT("a"), TEXT("1"), 0, &number), QUORATE_OK);
    CHECK_INT(number, 2);
    CHECK_STATUS(quorate_revision_put(store, TEXT("a"), TEXT("2"), 0, NULL), QUORATE_OK);
    CHECK_STATUS(quorate_revision_put(store, TEXT("b"), TEXT("3"), 0, NULL), QUORATE_OK);
    CHECK_STATUS(quorate_revision_get(store, TEXT("a"), 2, &kv), QUORATE_OK);
    CHECK_BYTES(kv.value.data, kv.value.len, "1");
    CHECK_STATUS(quorate_revision_get(store, TEXT("c"), 0, &kv), QUORATE_NOTHING);
    CHECK_STATUS(quorate_revision_range(store, TEXT("a"), (const uint8_t *)"\0", 1, 0, 0, &kvs, &count), QUORATE_OK);
    CHECK_INT(count, 2);
    CHECK_INT(kvs[0].version, 2);
    CHECK_BYTES(kvs[1].key.data, kvs[1].key.len, "b");

    /* What is refused changes nothing, and says why. */
    CHECK_STATUS(quorate_revision_get(store, TEXT("a"), 9, &kv), QUORATE_ERR_FUTURE_REVISION);
    CHECK_STATUS(quorate_revision_store_error_code(store), QUORATE_ERR_FUTURE_REVISION);
    CHECK(quorate_revision_store_error(store, reason, sizeof reason) > 0);
    CHECK(strstr(reason, "future revision") != NULL);
    CHECK_STATUS(quorate_revision_put(store, NULL, 0, TEXT("1"), 0, NULL), QUORATE_ERR_EMPTY_KEY);
    CHECK_STATUS(quorate_revision_lease_revoke(store, 1), QUORATE_ERR_LEASE_NOT_FOUND);

    /* A watch begins in the past. */
    CHECK_STATUS(quorate_revision_serve_watch(store, 1, TEXT("{\"create_request\": {\"key\": \"YQ==\", \"start_revision\": 3}}")),
                 QUORATE_OK);
    CHECK_STATUS(quorate_revision_store_poll(store, &output), QUORATE_OK);
    CHECK(output.created && output.event_count == 0);
    CHECK_STATUS(quorate_revision_delete(store, TEXT("a"), NULL, 0, &number), QUORATE_OK);
    CHECK_INT(number, 1);
    count = 0;
    while (quorate_revision_store_poll(store, &output) == QUORATE_OK) {
        size_t at;
        for (at = 0; at < output.event_count; at++, count++) {
            CHECK(output.events[at].deleted == (count == 1));
            CHECK_INT(output.events[at].kv.mod_revision, count == 0 ? 3 : 5);
        }
    }
    CHECK_INT(count, 2);

    /* It is a value. */
    other = quorate_revision_store_clone(store);
    CHECK_INT(quorate_revision_store_state_hash(other), quorate_revision_store_state_hash(store));
    CHECK_STATUS(quorate_revision_compact(other, 5), QUORATE_OK);
    CHECK_STATUS(quorate_revision_get(other, TEXT("a"), 2, &kv), QUORATE_ERR_COMPACTED);
    CHECK(quorate_revision_store_state_hash(other) != quorate_revision_store_state_hash(store));
    quorate_revision_store_free(other);
    CHECK_STATUS(quorate_revision_store_state(store, state), QUORATE_OK);
    CHECK_STATUS(quorate_buffer_bytes(state, &view), QUORATE_OK);
    CHECK_STATUS(quorate_revision_store_from_state(view.data, view.len, &other, NULL, 0), QUORATE_OK);
    CHECK_INT(quorate_revision_store_state_hash(other), quorate_revision_store_state_hash(store));
    CHECK_STATUS(quorate_revision_store_from_state(TEXT("nothing"), &other, reason, sizeof reason), QUORATE_ERR_INVALID_STATE);
    CHECK_STATUS(quorate_revision_store_restore(store, TEXT("nothing")), QUORATE_ERR_INVALID_SNAPSHOT);
    quorate_revision_store_free(other);
    quorate_revision_store_free(store);
    quorate_buffer_free(state);
}

static void a_store_that_stands_alone_ends_its_leases(void) {
    quorate_revision_store *store;
    quorate_revision_store_output output;
    int64_t ttl = -1;

    CHECK_STATUS(quorate_revision_store_new(NULL, &store), QUORATE_OK);
    CHECK_STATUS(quorate_revision_lease_grant(store, 5, 7, 0, NULL), QUORATE_OK);
    CHECK_STATUS(quorate_revision_store_tick(store, 6000), QUORATE_OK);
    CHECK_STATUS(quorate_revision_lease_keep_alive(store, 7, 6000, &ttl), QUORATE_OK);
    CHECK_INT(ttl, 0);
    CHECK_STATUS(quorate_revision_store_poll(store, &output), QUORATE_OK);
    CHECK_INT(output.kind, QUORATE_REVISION_LEASE_ENDED);
    CHECK_INT(output.lease, 7);
    quorate_revision_store_free(store);

    /* Who says that there is a group leaves it to the primary. */
    CHECK_STATUS(quorate_revision_store_new(NULL, &store), QUORATE_OK);
    CHECK_STATUS(quorate_revision_set_term(store, 3), QUORATE_OK);
    CHECK_STATUS(quorate_revision_lease_grant(store, 5, 7, 0, NULL), QUORATE_OK);
    CHECK_STATUS(quorate_revision_store_tick(store, 60000), QUORATE_OK);
    CHECK_STATUS(quorate_revision_store_poll(store, &output), QUORATE_NOTHING);
    quorate_revision_store_free(store);
}

static void the_gateway_reads_both_names_of_a_field(void) {
    quorate_revision_store *store;
    uint16_t status = 0;
    const char *body = NULL;

    CHECK_STATUS(quorate_revision_store_new(NULL, &store), QUORATE_OK);
    CHECK_STATUS(quorate_revision_put(store, TEXT("a"), TEXT("1"), 0, NULL), QUORATE_OK);
    CHECK_STATUS(quorate_revision_put(store, TEXT("b"), TEXT("1"), 0, NULL), QUORATE_OK);
    CHECK_STATUS(quorate_revision_serve(store, "/v3/kv/deleterange", TEXT("{\"key\":\"YQ==\"}"), 0, NULL, NULL), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_revision_serve(store, "/v3/kv/deleterange", TEXT("{\"key\":\"YQ==\",\"rangeEnd\":\"Yw==\",\"prevKv\":null}"), 0,
                                        &status, &body),
                 QUORATE_OK);
    CHECK_INT(status, 200);
    CHECK(strcmp(body, "{\"header\":{\"revision\":\"4\"},\"deleted\":\"2\"}") == 0);
    quorate_revision_store_free(store);
}

static void of_five_consumers_one_consumes(void) {
    etcd e;
    size_t at;
    const char *guard;
    char request[256];
    uint16_t http;
    const char *body;
    quorate_revision_client_output output;
    begin(&e);
    e.count = 2;
    CHECK_STATUS(quorate_revision_session_new(10, 1, 1000, &e.clients[0]), QUORATE_OK);
    CHECK_STATUS(quorate_revision_session_start(e.clients[0], 0), QUORATE_OK);
    CHECK_STATUS(quorate_revision_session_new(10, 2, 1000, &e.clients[1]), QUORATE_OK);
    CHECK_STATUS(quorate_revision_session_start(e.clients[1], 0), QUORATE_OK);
    run(&e);
    CHECK_INT(e.said_count, 2);
    CHECK_INT(e.said[0].kind, QUORATE_REVISION_STARTED);
    CHECK_INT(quorate_revision_session_valid_until_ms(e.clients[0]), 9000);

    /* Three more rest on leases that last. */
    for (at = 3; at <= 5; at++) {
        CHECK_STATUS(quorate_revision_lease_grant(e.store, 3600, (int64_t)at, 0, NULL), QUORATE_OK);
    }
    for (at = 1; at <= 5; at++) {
        CHECK_STATUS(quorate_revision_mutex_new(TEXT("queue"), (int64_t)at, &e.clients[e.count]), QUORATE_OK);
        CHECK_STATUS(quorate_revision_mutex_lock(e.clients[e.count++]), QUORATE_OK);
    }
    e.said_count = 0;
    run(&e);
    CHECK_INT(e.said_count, 1);
    CHECK_INT(e.said[0].kind, QUORATE_REVISION_HELD);
    CHECK_INT(e.said[0].client, 2);
    CHECK_INT(e.said[0].token, 2);
    CHECK_STATUS(quorate_revision_client_guard(e.clients[2], &guard), QUORATE_OK);
    CHECK_TEXT(guard, "{\"key\":\"cXVldWUvMQ==\",\"target\":\"CREATE\",\"create_revision\":\"2\"}");

    /* The first says nothing any more: its lease ends, and the next has the lock. */
    e.said_count = 0;
    while (e.said_count == 0 && e.now < 20000) {
        e.now += 1000;
        CHECK_STATUS(quorate_revision_store_tick(e.store, e.now), QUORATE_OK);
        CHECK_STATUS(quorate_revision_client_tick(e.clients[1], e.now), QUORATE_OK);
        run(&e);
    }
    CHECK_INT(e.said[0].kind, QUORATE_REVISION_HELD);
    CHECK_INT(e.said[0].client, 3);
    CHECK_INT(e.said[0].token, 3);
    CHECK_STATUS(quorate_revision_client_tick(e.clients[0], e.now), QUORATE_OK);
    CHECK_STATUS(quorate_revision_client_poll(e.clients[0], &output), QUORATE_OK);
    CHECK_INT(output.kind, QUORATE_REVISION_UNSURE);
    CHECK_STATUS(quorate_revision_client_session_ended(e.clients[2]), QUORATE_OK);
    CHECK_STATUS(quorate_revision_client_poll(e.clients[2], &output), QUORATE_OK);
    CHECK_INT(output.kind, QUORATE_REVISION_FAILED);
    CHECK_STATUS(output.status, QUORATE_ERR_SESSION_EXPIRED);

    /* What it writes late is refused by its guard. */
    sprintf(request, "{\"compare\": [%s], \"success\": [{\"request_put\": {\"key\": \"dw==\"}}]}", guard);
    CHECK_STATUS(quorate_revision_serve(e.store, "/v3/kv/txn", TEXT(request), e.now, &http, &body), QUORATE_OK);
    CHECK_INT(http, 200);
    CHECK(strstr(body, "\"succeeded\":true") == NULL);
    end(&e);
}

static void a_lock_takes_a_session_along(void) {
    etcd e;
    size_t at;
    begin(&e);
    for (at = 0; at < 2; at++) {
        CHECK_STATUS(quorate_revision_session_new(10, 0, 1000, &e.clients[at]), QUORATE_OK);
        CHECK_STATUS(quorate_revision_mutex_of_session(e.clients[at], TEXT("queue")), QUORATE_OK);
        CHECK_STATUS(quorate_revision_client_set_patience(e.clients[at], 5000), QUORATE_OK);
        CHECK_STATUS(quorate_revision_mutex_lock(e.clients[at]), QUORATE_OK);
    }
    CHECK_STATUS(quorate_revision_election_of_session(e.clients[0], TEXT("queue")), QUORATE_ERR_NO_SESSION);
    CHECK_STATUS(quorate_revision_client_error_code(e.clients[0]), QUORATE_ERR_NO_SESSION);
    e.count = 2;
    run(&e);
    CHECK_INT(e.said_count, 1);
    CHECK_INT(e.said[0].kind, QUORATE_REVISION_HELD);
    CHECK_INT(quorate_revision_session_valid_until_ms(e.clients[0]), 9000);
    CHECK(!quorate_revision_client_needs_token(e.clients[0]));

    /* Given back, it is the other's at once. */
    CHECK_STATUS(quorate_revision_mutex_unlock(e.clients[0]), QUORATE_OK);
    run(&e);
    CHECK_INT(e.said_count, 3);
    CHECK_INT(e.said[1].kind, QUORATE_REVISION_RELEASED);
    CHECK_INT(e.said[2].kind, QUORATE_REVISION_HELD);
    end(&e);
}

static void take(quorate_revision_client *stm) {
    quorate_bytes value;
    char left[16];
    if (quorate_revision_stm_read(stm, TEXT("stock"), &value) == QUORATE_OK) {
        /* A view does not end with NUL. */
        sprintf(left, "%.*s", (int)value.len, (const char *)value.data);
        sprintf(left, "%d", atoi(left) - 1);
        CHECK_STATUS(quorate_revision_stm_write(stm, TEXT("stock"), TEXT(left), 0), QUORATE_OK);
        CHECK_STATUS(quorate_revision_stm_commit(stm), QUORATE_OK);
    }
}

static void transactions_that_collide_are_run_again(void) {
    etcd e;
    size_t at, committed = 0, conflicts = 0, turns = 0;
    quorate_revision_key_value kv;
    begin(&e);
    CHECK_STATUS(quorate_revision_put(e.store, (const uint8_t *)"stock", 5, (const uint8_t *)"10", 2, 0, NULL), QUORATE_OK);
    e.count = 2;
    CHECK_STATUS(quorate_revision_stm_new(QUORATE_REVISION_SERIALIZABLE_SNAPSHOT, &e.clients[0]), QUORATE_OK);
    CHECK_STATUS(quorate_revision_stm_new(QUORATE_REVISION_REPEATABLE_READS, &e.clients[1]), QUORATE_OK);
    take(e.clients[0]);
    take(e.clients[1]);
    while (committed < 2 && turns++ < 100) {
        for (at = 0; at < 2; at++) {
            e.said_count = 0;
            drive(&e, at);
            if (e.said_count > 0) {
                committed += e.said[0].kind == QUORATE_REVISION_COMMITTED;
                conflicts += e.said[0].kind == QUORATE_REVISION_CONFLICT;
                if (e.said[0].kind != QUORATE_REVISION_COMMITTED) {
                    take(e.clients[at]);
                }
            }
        }
    }
    CHECK_INT(committed, 2);
    CHECK_INT(conflicts, 1);
    CHECK_STATUS(quorate_revision_get(e.store, TEXT("stock"), 0, &kv), QUORATE_OK);
    CHECK_BYTES(kv.value.data, kv.value.len, "8");
    end(&e);
}

static void a_watch_misses_nothing(void) {
    etcd e;
    uint64_t next = 0;
    begin(&e);
    CHECK_STATUS(quorate_revision_put(e.store, TEXT("k/1"), TEXT("a"), 0, NULL), QUORATE_OK);
    e.count = 1;
    CHECK_STATUS(quorate_revision_tracker_new(TEXT("k/"), TEXT("k0"), 0, 30000, &e.clients[0]), QUORATE_OK);
    CHECK_INT(quorate_revision_tracker_revision(e.clients[0]), -1);
    run(&e);
    CHECK_INT(e.said_count, 2);
    CHECK_INT(e.said[0].kind, QUORATE_REVISION_RELISTING);
    CHECK_INT(e.said[1].kind, QUORATE_REVISION_CHANGED);
    CHECK_INT(quorate_revision_tracker_revision(e.clients[0]), 2);

    /* The connection is lost, and what happened meanwhile is forgotten. */
    CHECK_STATUS(quorate_revision_close_stream(e.store, 0), QUORATE_OK);
    CHECK_STATUS(quorate_revision_client_watch_lost(e.clients[0], 0), QUORATE_OK);
    CHECK_STATUS(quorate_revision_delete(e.store, TEXT("k/1"), NULL, 0, NULL), QUORATE_OK);
    CHECK_STATUS(quorate_revision_put(e.store, TEXT("k/2"), TEXT("b"), 0, NULL), QUORATE_OK);
    CHECK_STATUS(quorate_revision_compact(e.store, 4), QUORATE_OK);
    CHECK_STATUS(quorate_revision_client_next_tick(e.clients[0], &next), QUORATE_OK);
    CHECK_STATUS(quorate_revision_client_tick(e.clients[0], next), QUORATE_OK);
    e.said_count = 0;
    run(&e);
    CHECK_INT(e.said_count, 2);
    CHECK_INT(e.said[1].events, 2);
    CHECK_INT(e.said[1].revision, 4);
    end(&e);
}

static void misuse_is_a_status(void) {
    quorate_revision_client *mutex, *again;
    quorate_revision_client_output output;
    quorate_buffer *state = quorate_buffer_new();
    quorate_bytes view;
    char reason[64];
    CHECK_STATUS(quorate_revision_mutex_new(TEXT("l"), 0, &mutex), QUORATE_ERR_NO_LEASE);
    CHECK_STATUS(quorate_revision_election_new(TEXT("l"), 0, &mutex), QUORATE_ERR_NO_LEASE);
    CHECK_STATUS(quorate_revision_mutex_new(TEXT("l"), 1, &mutex), QUORATE_OK);
    CHECK_STATUS(quorate_revision_session_start(mutex, 0), QUORATE_ERR_WRONG_KIND);
    CHECK_STATUS(quorate_revision_stm_commit(mutex), QUORATE_ERR_WRONG_KIND);
    CHECK_STATUS(quorate_revision_mutex_lock(NULL), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_revision_stm_new(9, &again), QUORATE_ERR_INVALID_ARGUMENT);
    CHECK_STATUS(quorate_revision_mutex_lock(mutex), QUORATE_OK);
    CHECK_STATUS(quorate_revision_client_poll(mutex, &output), QUORATE_OK);
    CHECK_STATUS(quorate_revision_client_answer(mutex, output.id, TEXT("<html>"), 0), QUORATE_ERR_INVALID_MESSAGE);
    CHECK(quorate_revision_client_error(mutex, reason, sizeof reason) > 0);
    CHECK_STATUS(quorate_revision_client_error_code(mutex), QUORATE_ERR_INVALID_MESSAGE);
    CHECK_STATUS(quorate_revision_client_watched(mutex, TEXT("{}"), 0), QUORATE_ERR_INVALID_MESSAGE);
    CHECK_STATUS(quorate_revision_client_answer(mutex, 99, TEXT("<html>"), 0), QUORATE_OK);

    CHECK_STATUS(quorate_revision_client_state(mutex, state), QUORATE_OK);
    CHECK_STATUS(quorate_buffer_bytes(state, &view), QUORATE_OK);
    CHECK_STATUS(quorate_revision_client_from_state(view.data, view.len, &again, NULL, 0), QUORATE_OK);
    CHECK_INT(quorate_revision_client_state_hash(again), quorate_revision_client_state_hash(mutex));
    CHECK_STATUS(quorate_revision_client_answer(again, output.id, NULL, 0, 0), QUORATE_OK);
    CHECK(quorate_revision_client_state_hash(again) != quorate_revision_client_state_hash(mutex));
    quorate_revision_client_free(again);
    again = quorate_revision_client_clone(mutex);
    CHECK_INT(quorate_revision_client_state_hash(again), quorate_revision_client_state_hash(mutex));
    quorate_revision_client_free(again);
    quorate_revision_client_free(mutex);
    quorate_revision_client_free(NULL);
    quorate_buffer_free(state);
}

int main(void) {
    a_store_remembers();
    a_store_that_stands_alone_ends_its_leases();
    the_gateway_reads_both_names_of_a_field();
    of_five_consumers_one_consumes();
    a_lock_takes_a_session_along();
    transactions_that_collide_are_run_again();
    a_watch_misses_nothing();
    misuse_is_a_status();
    return check_report();
}
