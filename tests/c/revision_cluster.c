/* The client of an etcd cluster, whose first member is dead and whose second is a store. */
#include "check.h"

#define B(text) (const uint8_t *)(text), strlen(text)
#define OK(call) CHECK_STATUS(call, QUORATE_OK)

static quorate_revision_store *store;

static quorate_revision_cluster *new_cluster(void) {
    static const char *const endpoints[] = {"dead", "alive"};
    quorate_revision_cluster_config config;
    quorate_revision_cluster *cluster = NULL;
    char error[80];
    OK(quorate_revision_cluster_config_init(&config));
    CHECK_STATUS(quorate_revision_cluster_new(&config, &cluster, error, sizeof error), QUORATE_ERR_INVALID_ARGUMENT);
    CHECK(strstr(error, "endpoint") != NULL);
    config.endpoints = endpoints;
    config.endpoint_count = 2;
    OK(quorate_revision_cluster_new(&config, &cluster, NULL, 0));
    return cluster;
}

/* Serves requests until there is another output, which it returns. The responses to `lost_path` never arrive. */
static quorate_revision_cluster_output serve(quorate_revision_cluster *cluster, const char *lost_path) {
    quorate_revision_cluster_output output;
    memset(&output, 0, sizeof output);
    while (quorate_revision_cluster_poll(cluster, &output) == QUORATE_OK && output.kind == QUORATE_REVISION_CLUSTER_SEND) {
        const char *body = NULL;
        CHECK(output.header_count == 2 && strcmp(output.headers[1], "Grpc-Metadata-hasleader: true") == 0);
        if (output.member == 0) {
            OK(quorate_revision_cluster_failed(cluster, output.id, QUORATE_REVISION_HTTP_NOT_SENT, "refused", 0));
        } else if (strcmp(output.path, lost_path) == 0) {
            OK(quorate_revision_cluster_failed(cluster, output.id, QUORATE_REVISION_HTTP_LOST, "reset", 0));
        } else {
            OK(quorate_revision_serve(store, output.path, output.body.data, output.body.len, 0, NULL, &body));
            OK(quorate_revision_cluster_received(cluster, output.id, 200, B(body), 0));
            OK(quorate_revision_cluster_ended(cluster, output.id, 200, 0));
        }
    }
    return output;
}

static void a_call_fails_over_and_a_lost_write_is_not_repeated(void) {
    quorate_revision_cluster *cluster = new_cluster();
    uint64_t id = 0;
    OK(quorate_revision_cluster_call(cluster, "/v3/kv/put", B("{\"key\":\"YQ==\"}"), 0, &id));
    quorate_revision_cluster_output done = serve(cluster, "");
    CHECK(done.kind == QUORATE_REVISION_CLUSTER_DONE && done.id == id && done.status == QUORATE_OK);
    CHECK_BYTES(done.body.data, done.body.len, "{\"header\":{\"revision\":\"2\"}}");
    OK(quorate_revision_cluster_call(cluster, "/v3/kv/put", B("{\"key\":\"YQ==\"}"), 0, NULL));
    done = serve(cluster, "/v3/kv/put");
    CHECK(done.status == QUORATE_ERR_UNKNOWN_OUTCOME && strstr(done.message, "alive: reset") != NULL);
    CHECK_STATUS(quorate_revision_cluster_next_tick(cluster, &id), QUORATE_NOTHING);
    CHECK_STATUS(quorate_revision_cluster_failed(cluster, 1, 9, "", 0), QUORATE_ERR_INVALID_ARGUMENT);
    quorate_revision_cluster_free(cluster);
}

static void a_leader_runs_on_it(void) {
    quorate_revision_cluster *cluster = new_cluster();
    quorate_revision_client *recipe = NULL;
    quorate_revision_client_output event;
    memset(&event, 0, sizeof event);
    uint64_t id = 0;
    OK(quorate_revision_session_new(10, 0, 1000, &recipe));
    OK(quorate_revision_election_of_session(recipe, B("votes")));
    OK(quorate_revision_election_campaign(recipe, B("one")));
    OK(quorate_revision_cluster_start(cluster, recipe, B("team/"), 0, &id));
    quorate_revision_client_free(recipe);
    CHECK(serve(cluster, "").kind == QUORATE_REVISION_CLUSTER_READY);
    OK(quorate_revision_cluster_next_event(cluster, id, 0, &event));
    CHECK(event.kind == QUORATE_REVISION_ELECTED);
    CHECK(quorate_revision_cluster_is_held(cluster, id, 8999) && !quorate_revision_cluster_is_held(cluster, id, 9000));

    OK(quorate_revision_cluster_recipe(cluster, id, &recipe));
    OK(quorate_revision_election_proclaim(recipe, B("two")));
    OK(quorate_revision_cluster_update(cluster, id, recipe, 0));
    CHECK_STATUS(quorate_revision_cluster_update(cluster, id, recipe, 0), QUORATE_ERR_INVALID_ARGUMENT);
    quorate_revision_client_free(recipe);
    CHECK(serve(cluster, "").kind == QUORATE_REVISION_CLUSTER_READY);
    OK(quorate_revision_cluster_next_event(cluster, id, 0, &event));
    CHECK(event.kind == QUORATE_REVISION_PROCLAIMED);

    OK(quorate_revision_cluster_close(cluster, 0));
    CHECK(serve(cluster, "").kind == QUORATE_REVISION_CLUSTER_READY);
    CHECK_STATUS(quorate_revision_cluster_next_event(cluster, id, 0, &event), QUORATE_ERR_CLOSED);
    CHECK(serve(cluster, "").kind == QUORATE_REVISION_CLUSTER_DONE);
    CHECK(serve(cluster, "").kind == QUORATE_REVISION_CLUSTER_CLOSED);
    quorate_revision_cluster_free(cluster);
}

static void a_proxy_sends_its_members_host(void) {
    static const char *const members[] = {"http://member:2379"};
    static const char start[] = "GET /version HTTP/1.1\r\nHost: member:2379\r\n";
    quorate_revision_gateway *proxy = NULL;
    quorate_revision_gateway_output output;
    memset(&output, 0, sizeof output);
    uint32_t link = 0;
    OK(quorate_revision_gateway_of_proxy_at("http://proxy", members, 1, 5000, 0, &proxy));
    OK(quorate_revision_gateway_accept(proxy, &link));
    OK(quorate_revision_gateway_received(proxy, link, B("GET /version HTTP/1.1\r\n\r\n"), 0));
    OK(quorate_revision_gateway_poll(proxy, &output));
    OK(quorate_revision_gateway_connected(proxy, output.link));
    OK(quorate_revision_gateway_poll(proxy, &output));
    CHECK_BYTES(output.data.data, sizeof start - 1, start);
    quorate_revision_gateway_free(proxy);
}

int main(void) {
    OK(quorate_revision_store_new(NULL, &store));
    a_call_fails_over_and_a_lost_write_is_not_repeated();
    a_leader_runs_on_it();
    a_proxy_sends_its_members_host();
    quorate_revision_store_free(store);
    return check_report();
}
