/* Namespaces, roles, caches, fences, ids and the gateway. */
#include "check.h"

#define B(text) (const uint8_t *)(text), strlen(text)
#define OK(call) CHECK_STATUS(call, QUORATE_OK)

static quorate_revision_store *store;
static const char *const put_a = "{\"key\":\"YQ==\"}";

/* Answers a client's requests. Gives what it said last. */
static quorate_revision_client_output run(quorate_revision_client *client) {
    quorate_revision_client_output output;
    const char *body;
    memset(&output, 0, sizeof output);
    while (quorate_revision_client_poll(client, &output) == QUORATE_OK) {
        if (output.kind != QUORATE_REVISION_CALL) continue;
        OK(quorate_revision_serve(store, output.path, B(output.body), 0, NULL, &body));
        OK(quorate_revision_client_answer(client, output.id, B(body), 0));
    }
    return output;
}

static void a_namespace_and_roles_stand_before_a_store(void) {
    quorate_buffer *buffer = quorate_buffer_new();
    quorate_revision_auth *auth;
    quorate_bytes sent;
    OK(quorate_revision_namespace_request(B("t/"), "/v3/kv/put", B(put_a), buffer));
    OK(quorate_buffer_bytes(buffer, &sent));
    OK(quorate_revision_auth_new(&auth));
    OK(quorate_revision_auth_add_user(auth, "ada"));
    CHECK_STATUS(quorate_revision_auth_grant_role(auth, "ada", "r"), QUORATE_ERR_ROLE_NOT_FOUND);
    OK(quorate_revision_auth_add_role(auth, "r"));
    OK(quorate_revision_auth_grant_role(auth, "ada", "r"));
    OK(quorate_revision_auth_grant_permission(auth, "r", QUORATE_REVISION_WRITE, B("t/"), B("t0")));
    OK(quorate_revision_auth_check(auth, "ada", "/v3/kv/put", sent.data, sent.len, store));
    CHECK_STATUS(quorate_revision_auth_check(auth, "ada", "/v3/kv/put", B(put_a), store), QUORATE_ERR_PERMISSION_DENIED);
    quorate_revision_auth_free(auth);
    quorate_buffer_free(buffer);
}

static void a_leader_resumes_and_others_read_what_it_says(void) {
    quorate_revision_client *client;
    const quorate_revision_key_value *kvs;
    const char *body;
    size_t count;
    int64_t token, fence = 0;
    OK(quorate_revision_serve(store, "/v3/lease/grant", B("{\"ID\":7,\"TTL\":9}"), 0, NULL, &body));
    OK(quorate_revision_election_new(B("e"), 7, &client));
    OK(quorate_revision_election_campaign(client, B("one")));
    token = run(client).token;
    quorate_revision_client_free(client);
    OK(quorate_revision_election_resume(B("e"), token, 7, &client));
    OK(quorate_revision_election_proclaim(client, B("two")));
    CHECK_INT(run(client).kind, QUORATE_REVISION_PROCLAIMED);
    quorate_revision_client_free(client);
    OK(quorate_revision_fence_admit(&fence, token));
    CHECK_STATUS(quorate_revision_fence_admit(&fence, token - 1), QUORATE_ERR_STALE_TOKEN);

    OK(quorate_revision_cache_new(B("e"), B("f"), 16, &client));
    OK(quorate_revision_cache_refresh(client));
    CHECK_INT(run(client).kind, QUORATE_REVISION_ANSWERED);
    OK(quorate_revision_cache_range(client, B("e"), B("f"), 0, 0, &kvs, &count));
    CHECK_BYTES(kvs[0].value.data, kvs[0].value.len, "two");
    quorate_revision_client_free(client);

    OK(quorate_revision_stm_new(QUORATE_REVISION_SERIALIZABLE, &client));
    CHECK_STATUS(quorate_revision_stm_read_range(client, B("e"), B("f"), &kvs, &count), QUORATE_NEED_MORE);
    run(client);
    OK(quorate_revision_stm_read_range(client, B("e"), B("f"), &kvs, &count));
    CHECK_BYTES(kvs[0].key.data, kvs[0].key.len, "e/7");
    quorate_revision_client_free(client);
}

static void a_worker_makes_the_ids_of_its_number(void) {
    const uint64_t at = UINT64_C(1800000000000);
    quorate_revision_client *worker;
    quorate_revision_snowflake *ids;
    uint64_t id, same, wait_ms;
    OK(quorate_revision_worker_new(B("w"), 10, NULL, &worker));
    CHECK_STATUS(quorate_revision_worker_next_id(worker, at, 0, &id, NULL), QUORATE_ERR_NO_NUMBER);
    OK(quorate_revision_worker_claim(worker, at, 0));
    CHECK_INT(run(worker).kind, QUORATE_REVISION_HELD);
    OK(quorate_revision_worker_next_id(worker, at, 0, &id, NULL));
    OK(quorate_revision_snowflake_new(NULL, 0, 0, &ids));
    OK(quorate_revision_snowflake_next_id(ids, at, &same, NULL));
    CHECK(id == same);
    CHECK_STATUS(quorate_revision_snowflake_next_id(ids, at - 2, &id, &wait_ms), QUORATE_ERR_ID_NOT_DUE);
    CHECK_INT(wait_ms, 2);
    quorate_revision_snowflake_free(ids);
    quorate_revision_client_free(worker);
}

static void a_proxy_asks_a_store(void) {
    quorate_revision_gateway *proxy, *member;
    quorate_revision_gateway_output up, down;
    uint32_t link;
    const char *members[] = {"http://localhost"};
    OK(quorate_revision_gateway_of_proxy_at("http://proxy", members, 1, 5000, 0, &proxy));
    OK(quorate_revision_gateway_of_store(store, "", &member));
    OK(quorate_revision_gateway_accept(proxy, &link));
    OK(quorate_revision_gateway_received(proxy, link, B("GET /version HTTP/1.1\r\n\r\n"), 0));
    OK(quorate_revision_gateway_poll(proxy, &up));
    OK(quorate_revision_gateway_connected(proxy, up.link));
    OK(quorate_revision_gateway_poll(proxy, &up));
    OK(quorate_revision_gateway_accept(member, &link));
    OK(quorate_revision_gateway_received(member, link, up.data.data, up.data.len, 0));
    OK(quorate_revision_gateway_poll(member, &down));
    OK(quorate_revision_gateway_received(proxy, up.link, down.data.data, down.data.len, 0));
    OK(quorate_revision_gateway_poll(proxy, &down));
    CHECK_BYTES(down.data.data, 15, "HTTP/1.1 200 OK");
    quorate_revision_gateway_free(proxy);
    quorate_revision_gateway_free(member);
}

int main(void) {
    quorate_revision_config config;
    OK(quorate_revision_config_init(&config));
    config.etcd_minor = 3;
    CHECK_STATUS(quorate_revision_store_new(&config, &store), QUORATE_ERR_INVALID_ARGUMENT);
    config.etcd_minor = 6;
    OK(quorate_revision_store_new(&config, &store));
    a_namespace_and_roles_stand_before_a_store();
    a_leader_resumes_and_others_read_what_it_says();
    a_worker_makes_the_ids_of_its_number();
    a_proxy_asks_a_store();
    quorate_revision_store_free(store);
    return check_report();
}
