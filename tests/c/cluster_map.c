/* Maps of a cluster, what is known of commands, and plans. The corpus has more cases (tests/corpus/routing); what only C has is here. */
#include "check.h"

static const quorate_cluster_address asked = {"10.0.0.9", 7000};

#define TWO                                                                                                            \
    "aa 10.0.0.1:7001@17001,a.ex myself,master - 0 0 7 connected 0-8191 [93->-bb] [9000-<-bb]\n"                        \
    "bb 10.0.0.2:7002@17002 master,fail - 0 0 2 disconnected 8192-16000\n"                                             \
    "a1 :7003@17003,,availability-zone=x slave aa 0 0 7 connected\n"

static quorate_cluster_map *map_of(const char *text) {
    quorate_cluster_map *map = NULL;
    char error[100] = "";
    CHECK_STATUS(quorate_cluster_map_from_nodes((const uint8_t *)text, strlen(text), asked, &map, error, sizeof error), QUORATE_OK);
    CHECK_TEXT(error, "");
    return map;
}

static void lookups(void) {
    quorate_cluster_map *map = map_of(TWO), *copy;
    const quorate_cluster_map_node *nodes, *node;
    const quorate_cluster_shard *shards, *shard;
    const quorate_cluster_open_slot *open;
    const quorate_cluster_range *ranges;
    quorate_cluster_coverage coverage;
    quorate_cluster_moved moved;
    size_t count;
    node = quorate_cluster_map_node_for_slot(map, 5);
    CHECK_TEXT(node->id, "aa");
    CHECK_TEXT(node->address.host, "10.0.0.1");
    CHECK_INT(node->address.port, 7001);
    CHECK_TEXT(node->hostname, "a.ex");
    CHECK_TEXT(node->ip, "10.0.0.1");
    CHECK(node->zone == NULL && node->myself && !node->unlinked);
    CHECK(node->config_epoch == 7 && node->bus_port == 17001 && node->tls_port == 0);
    CHECK(node->role == QUORATE_CLUSTER_PRIMARY && node->health == QUORATE_CLUSTER_ONLINE);
    CHECK(quorate_cluster_map_node_for_key(map, (const uint8_t *)"bar", 3) == node); /* 5061 */
    node = quorate_cluster_map_node_for_key(map, (const uint8_t *)"foo", 3);         /* 12182 */
    CHECK_TEXT(node->id, "bb");
    CHECK(node->health == QUORATE_CLUSTER_FAILED && node->unlinked);
    CHECK(quorate_cluster_map_node_for_slot(map, 16001) == NULL);
    CHECK(quorate_cluster_map_node_for_slot(map, 16384) == NULL);
    CHECK(quorate_cluster_map_node_for_slot(map, 65536 + 5) == NULL);

    CHECK_STATUS(quorate_cluster_map_nodes(map, &nodes, &count), QUORATE_OK);
    CHECK_INT(count, 3);
    CHECK_TEXT(nodes[2].zone, "x");
    CHECK_TEXT(nodes[2].address.host, "10.0.0.9"); /* who was asked is meant where no host is told */
    CHECK_STATUS(quorate_cluster_map_shards(map, &shards, &count), QUORATE_OK);
    CHECK_INT(count, 2);
    shard = quorate_cluster_map_shard_for_slot(map, 0);
    CHECK(shard == &shards[0] && shard->primary == &nodes[0]);
    CHECK(shard->replica_count == 1 && shard->replicas[0] == &nodes[2]);
    CHECK(quorate_cluster_map_table(map)[0] == 0 && quorate_cluster_map_table(map)[16383] == 65535);
    CHECK_STATUS(quorate_cluster_map_open_slots(map, &open, &count), QUORATE_OK);
    CHECK(count == 2 && open[0].slot == 93 && open[0].way == QUORATE_CLUSTER_MIGRATING);
    CHECK(open[1].slot == 9000 && open[1].way == QUORATE_CLUSTER_IMPORTING);
    CHECK_TEXT(open[1].peer, "bb");
    CHECK_STATUS(quorate_cluster_map_coverage(map, &coverage), QUORATE_OK);
    CHECK(coverage.assigned == 16001 && coverage.unserved == 16001 - 8192 && coverage.missing_count == 1);
    CHECK(coverage.missing[0].first == 16001 && coverage.missing[0].last == 16383 && coverage.missing[0].shard == NULL);

    /* A copy goes its own way. */
    copy = quorate_cluster_map_clone(map);
    CHECK_STATUS(quorate_cluster_map_apply_moved(copy, 5, asked, &moved), QUORATE_OK);
    CHECK(moved == QUORATE_CLUSTER_MOVED_NEW_NODE);
    CHECK_TEXT(quorate_cluster_map_node_for_slot(copy, 5)->address.host, "10.0.0.9");
    CHECK_STATUS(quorate_cluster_map_ranges(copy, &ranges, &count), QUORATE_OK);
    CHECK_INT(count, 4);
    CHECK_TEXT(quorate_cluster_map_node_for_slot(map, 5)->id, "aa");
    CHECK_STATUS(quorate_cluster_map_apply_moved(copy, 16384, asked, &moved), QUORATE_OK);
    CHECK(moved == QUORATE_CLUSTER_MOVED_IGNORED);
    quorate_cluster_map_free(copy);
    quorate_cluster_map_free(map);
}

/* What changed: aa's replica took over, and slots of nobody's were given to bb. */
static void differences(void) {
    quorate_cluster_map *old = map_of("aa a:1@2 master - 0 0 1 connected 0-9\na1 a1:1@2 slave aa 0 0 1 connected\n"
                                      "bb b:1@2 master - 0 0 2 connected 10-16383\n");
    quorate_cluster_map *now = map_of("aa a:1@2 slave a1 0 0 3 connected\na1 a1:1@2 master - 0 0 3 connected 0-9\n"
                                      "bb b:1@2 master - 0 0 2 connected 10-16383\n");
    const quorate_cluster_map *maps[3];
    quorate_cluster_map *merged = NULL;
    quorate_buffer *buffer = quorate_buffer_new();
    quorate_bytes text;
    size_t disputed = 9, outdated = 9, chosen = 9;
    char error[100];
    CHECK_STATUS(quorate_cluster_map_diff(now, old, buffer), QUORATE_OK);
    CHECK_STATUS(quorate_buffer_bytes(buffer, &text), QUORATE_OK);
    CHECK_BYTES(text.data, text.len,
                "[{\"from\":\"aa\",\"kind\":\"slots\",\"slots\":{\"end\":9,\"start\":0},\"to\":\"a1\",\"why\":\"failover\"},"
                "{\"kind\":\"role\",\"node\":\"aa\",\"role\":\"replica\"},{\"kind\":\"role\",\"node\":\"a1\",\"role\":\"primary\"}]");

    /* Two old views do not outvote one of a later epoch. */
    maps[0] = old, maps[1] = old, maps[2] = now;
    CHECK_STATUS(quorate_cluster_map_merge(maps, 3, &merged, &disputed, &outdated), QUORATE_OK);
    CHECK_TEXT(quorate_cluster_map_node_for_slot(merged, 5)->id, "a1");
    CHECK(disputed == 0 && outdated == 10);
    CHECK_STATUS(quorate_cluster_map_plurality(maps, 3, 0, &chosen, NULL, 0), QUORATE_OK);
    CHECK_INT(chosen, 0); /* clients that count do take the old one */
    CHECK_STATUS(quorate_cluster_map_plurality(maps, 0, 0, &chosen, error, sizeof error), QUORATE_ERR_NO_VIEWS);
    CHECK_TEXT(error, "no views to choose from");
    quorate_buffer_free(buffer);
    quorate_cluster_map_free(merged);
    quorate_cluster_map_free(old);
    quorate_cluster_map_free(now);
}

/* COMMAND GETKEYSANDFLAGS SET k v GET of a Redis 7.0: RW, access, update. */
static void commands(void) {
    quorate_bytes set[4], ping = bytes_of("ping"), object[3];
    quorate_cluster_key key;
    quorate_cluster_command info;
    size_t count = 9;
    set[0] = bytes_of("SET"), set[1] = bytes_of("k"), set[2] = bytes_of("v"), set[3] = bytes_of("GET");
    object[0] = bytes_of("object"), object[1] = bytes_of("Encoding"), object[2] = bytes_of("k");
    CHECK_STATUS(quorate_cluster_keys_of(set, 4, &key, 1, &count), QUORATE_OK);
    CHECK(count == 1 && key.index == 1);
    CHECK_INT(key.access, QUORATE_CLUSTER_KEY_READ_WRITE | QUORATE_CLUSTER_KEY_ACCESS | QUORATE_CLUSTER_KEY_UPDATE);
    CHECK_STATUS(quorate_cluster_keys_of(set, 4, NULL, 0, &count), QUORATE_ERR_BUFFER_TOO_SMALL);
    CHECK_INT(count, 1);
    CHECK_STATUS(quorate_cluster_keys_of(set, 2, &key, 1, &count), QUORATE_ERR_WRONG_ARITY);
    CHECK_STATUS(quorate_cluster_command_info(set, 4, &info), QUORATE_OK);
    CHECK_BYTES(info.name.data, info.name.len, "set");
    CHECK(info.arity == -3 && !info.readonly);
    CHECK_STATUS(quorate_cluster_command_info(&ping, 1, &info), QUORATE_OK);
    CHECK(info.request_policy == QUORATE_CLUSTER_REQUEST_ALL_SHARDS);
    CHECK(info.response_policy == QUORATE_CLUSTER_RESPONSE_ALL_SUCCEEDED);
    CHECK_STATUS(quorate_cluster_command_info(object, 3, &info), QUORATE_OK);
    CHECK_BYTES(info.name.data, info.name.len, "object|encoding");
    CHECK(info.readonly);
    CHECK_STATUS(quorate_cluster_command_info(&set[1], 1, &info), QUORATE_ERR_UNKNOWN_COMMAND);
}

static void plans(void) {
    quorate_cluster_map *map = map_of("aa a:1@2 master - 0 0 1 connected 0-8191\nbb b:1@2 master - 0 0 2 connected 8192-16383\n");
    quorate_bytes args[4], replies[3];
    quorate_cluster_plan *plan = NULL;
    const quorate_cluster_part *parts;
    quorate_resp_reply reply;
    quorate_resp_cursor cursor;
    quorate_resp_value item;
    size_t count;
    char text[100];
    args[0] = bytes_of("MGET"), args[1] = bytes_of("foo"), args[2] = bytes_of("bar"), args[3] = bytes_of("{foo}2");
    CHECK_STATUS(quorate_cluster_plan_new(args, 4, map, NULL, &plan, NULL, 0), QUORATE_OK);
    quorate_cluster_map_free(map); /* a plan needs it no more */
    CHECK_STATUS(quorate_cluster_plan_parts(plan, &parts, &count), QUORATE_OK);
    CHECK_INT(count, 2);
    CHECK_TEXT(parts[0].node.host, "a");
    CHECK_BYTES(parts[0].wire.data, parts[0].wire.len, "*2\r\n$4\r\nMGET\r\n$3\r\nbar\r\n");
    CHECK_BYTES(parts[1].wire.data, parts[1].wire.len, "*3\r\n$4\r\nMGET\r\n$3\r\nfoo\r\n$6\r\n{foo}2\r\n");
    CHECK(parts[0].wire.data + parts[0].wire.len == parts[1].wire.data);
    CHECK(parts[1].key_count == 2 && parts[1].keys[0] == 0 && parts[1].keys[1] == 2);
    replies[0] = bytes_of("*1\r\n$3\r\nBAR\r\n"), replies[1] = bytes_of("*2\r\n$3\r\nFOO\r\n$-1\r\n");
    CHECK_STATUS(quorate_cluster_plan_merge(plan, replies, 2, &reply, text, sizeof text), QUORATE_OK);
    quorate_resp_value_text(reply.decoder, &reply.value, text, sizeof text);
    CHECK_TEXT(text, "[\"FOO\", \"BAR\", null]");
    CHECK_STATUS(quorate_resp_children(reply.decoder, &reply.value, &cursor), QUORATE_OK);
    CHECK_STATUS(quorate_resp_next(reply.decoder, &cursor, &item), QUORATE_OK);
    CHECK_BYTES(item.data, item.len, "FOO");
    replies[1].data = NULL; /* did not answer */
    CHECK_STATUS(quorate_cluster_plan_merge(plan, replies, 2, &reply, text, sizeof text), QUORATE_ERR_PARTS_FAILED);
    CHECK_TEXT(text, "1 of 2 parts failed");
    CHECK_STATUS(quorate_cluster_plan_merge(plan, replies, 1, &reply, NULL, 0), QUORATE_ERR_WRONG_REPLY_COUNT);
    replies[0] = bytes_of("*1\r\n$3\r\nBAR");
    CHECK_STATUS(quorate_cluster_plan_merge(plan, replies, 2, &reply, NULL, 0), QUORATE_ERR_INVALID_ARGUMENT);
    quorate_cluster_plan_free(plan);
}

static void reads(void) {
    quorate_cluster_map *map = map_of("aa a:1@2 master - 0 0 1 connected 0-16383\n"
                                      "a1 x:1@2,,availability-zone=x slave aa 0 0 1 connected\n"
                                      "a2 y:1@2,,availability-zone=y slave aa 0 0 1 connected\n");
    quorate_cluster_read_router *router = NULL;
    CHECK_STATUS(quorate_cluster_read_router_new(QUORATE_CLUSTER_READ_ZONE, "y", 1, &router), QUORATE_OK);
    CHECK_TEXT(quorate_cluster_read_router_choose(router, map, 5)->id, "a2");
    CHECK(quorate_cluster_read_router_choose(router, map, 16384) == NULL);
    quorate_cluster_read_router_free(router);
    CHECK_STATUS(quorate_cluster_read_router_new(QUORATE_CLUSTER_READ_LOWEST_LATENCY, NULL, 1, &router), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_read_router_measured(router, "aa", 500), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_read_router_measured(router, "a1", 300), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_read_router_measured(router, "a2", 900), QUORATE_OK);
    CHECK_TEXT(quorate_cluster_read_router_choose(router, map, 5)->id, "a1");
    quorate_cluster_read_router_free(router);
    CHECK_STATUS(quorate_cluster_read_router_new(QUORATE_CLUSTER_READ_ZONE, NULL, 1, &router), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_cluster_read_router_new(99, NULL, 1, &router), QUORATE_ERR_INVALID_ARGUMENT);
    quorate_cluster_map_free(map);
}

static void misuse(void) {
    static const quorate_cluster_address nowhere = {NULL, 1}, garbled = {"\xff", 1};
    uint64_t zeros[4] = {0, 0, 0, 0};
    quorate_cluster_map *none = (quorate_cluster_map *)(void *)zeros, *map = quorate_cluster_map_new();
    const quorate_cluster_map *maps[1] = {NULL};
    const quorate_cluster_map_node *nodes;
    quorate_cluster_redirect redirect;
    quorate_cluster_coverage coverage;
    quorate_cluster_plan *plan = NULL;
    quorate_bytes ping = bytes_of("PING"), get[2];
    size_t count;
    char error[100], host[300];
    get[0] = bytes_of("GET"), get[1] = bytes_of("foo");
    CHECK(quorate_cluster_map_node_for_slot(NULL, 0) == NULL && quorate_cluster_map_node_for_slot(none, 0) == NULL);
    CHECK(quorate_cluster_map_node_for_key(map, NULL, 1) == NULL && quorate_cluster_map_table(none) == NULL);
    CHECK(quorate_cluster_map_clone(none) == NULL);
    CHECK_STATUS(quorate_cluster_map_nodes(none, &nodes, &count), QUORATE_ERR_CLOSED);
    CHECK_STATUS(quorate_cluster_map_nodes(map, NULL, &count), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_cluster_map_nodes(map, &nodes, NULL), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_cluster_map_nodes(map, &nodes, &count), QUORATE_OK);
    CHECK_INT(count, 0);
    CHECK_STATUS(quorate_cluster_map_coverage(map, NULL), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_cluster_map_coverage(map, &coverage), QUORATE_OK);
    CHECK(coverage.assigned == 0 && coverage.missing_count == 1);
    CHECK_STATUS(quorate_cluster_map_from_slots(ping.data, 4, asked, NULL, NULL, 0), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_cluster_map_from_slots((const uint8_t *)"*0\r\n", 4, nowhere, &map, NULL, 0), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_cluster_map_from_slots((const uint8_t *)"*0\r\n", 4, garbled, &map, NULL, 0), QUORATE_ERR_INVALID_ARGUMENT);
    CHECK_STATUS(quorate_cluster_map_from_slots((const uint8_t *)"*1\r\n:5\r\n", 8, asked, &map, error, sizeof error),
                 QUORATE_ERR_UNEXPECTED_ANSWER);
    CHECK(strncmp(error, "reply[0]: expected an array", 27) == 0);
    CHECK_STATUS(quorate_cluster_map_apply_moved(map, 1, nowhere, NULL), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_cluster_map_merge(maps, 1, &map, NULL, NULL), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_cluster_plan_new(&ping, 1, map, NULL, &plan, error, sizeof error), QUORATE_ERR_NO_NODES);
    CHECK_TEXT(error, "no node is known");
    CHECK_STATUS(quorate_cluster_plan_new(get, 2, map, NULL, &plan, NULL, 0), QUORATE_ERR_SLOT_UNSERVED);
    CHECK_STATUS(quorate_cluster_plan_new(&ping, 1, NULL, NULL, &plan, NULL, 0), QUORATE_ERR_NULL);
    CHECK(plan == NULL);

    CHECK_STATUS(quorate_cluster_redirect_parse((const uint8_t *)"MOVED 1 :5", 10, "a.ex", &redirect), QUORATE_OK);
    CHECK_TEXT(redirect.host, "a.ex");
    CHECK_STATUS(quorate_cluster_redirect_parse((const uint8_t *)"MOVED 1 :5", 10, NULL, NULL), QUORATE_ERR_NULL);
    memset(host, 'a', sizeof host);
    memcpy(host, "MOVED 1 ", 8);
    memcpy(host + 8 + 255, ":5", 2); /* a name of 255 bytes fits, one of 256 does not */
    CHECK_STATUS(quorate_cluster_redirect_parse((const uint8_t *)host, 8 + 257, NULL, &redirect), QUORATE_OK);
    CHECK_INT(strlen(redirect.host), 255);
    memcpy(host + 8 + 255, "a:5", 3);
    CHECK_STATUS(quorate_cluster_redirect_parse((const uint8_t *)host, 8 + 258, NULL, &redirect), QUORATE_NOTHING);
    quorate_cluster_map_free(map);
    quorate_cluster_map_free(NULL);
    quorate_cluster_map_free(none);
}

/* What a node does with a command, in the server's words. */
static void decisions(void) {
    quorate_cluster_asked question;
    quorate_cluster_decision decision;
    char reply[60];
    memset(&question, 0, sizeof question);
    question.keys = 2;
    CHECK_STATUS(quorate_cluster_decide(5, &question, &decision, reply, sizeof reply), QUORATE_OK);
    CHECK(decision == QUORATE_CLUSTER_DECISION_SLOT_UNSERVED);
    CHECK_TEXT(reply, "CLUSTERDOWN Hash slot not served");
    question.owner = QUORATE_CLUSTER_OWNER_OTHER;
    question.owner_address = asked;
    CHECK_STATUS(quorate_cluster_decide(5, &question, &decision, reply, sizeof reply), QUORATE_OK);
    CHECK(decision == QUORATE_CLUSTER_DECISION_MOVED);
    CHECK_TEXT(reply, "MOVED 5 10.0.0.9:7000");
    question.importing = question.asking = true;
    question.missing_keys = 1; /* two keys that differ, and one of them is here */
    CHECK_STATUS(quorate_cluster_decide(5, &question, &decision, reply, sizeof reply), QUORATE_OK);
    CHECK(decision == QUORATE_CLUSTER_DECISION_TRY_AGAIN);
    question.distinct_keys = 1;
    CHECK_STATUS(quorate_cluster_decide(5, &question, &decision, NULL, 0), QUORATE_OK);
    CHECK(decision == QUORATE_CLUSTER_DECISION_SERVE);
    question.owner = QUORATE_CLUSTER_OWNER_ME;
    question.importing = question.asking = false;
    question.migrating_to = asked;
    question.missing_keys = 2;
    CHECK_STATUS(quorate_cluster_decide(5, &question, &decision, reply, sizeof reply), QUORATE_OK);
    CHECK(decision == QUORATE_CLUSTER_DECISION_ASK);
    CHECK_TEXT(reply, "ASK 5 10.0.0.9:7000");

    CHECK_STATUS(quorate_cluster_decide(16384, &question, &decision, NULL, 0), QUORATE_ERR_UNKNOWN_SLOT);
    CHECK_STATUS(quorate_cluster_decide(5, NULL, &decision, NULL, 0), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_cluster_decide(5, &question, NULL, NULL, 0), QUORATE_ERR_NULL);
    question.owner = 4;
    CHECK_STATUS(quorate_cluster_decide(5, &question, &decision, NULL, 0), QUORATE_ERR_INVALID_ARGUMENT);
    question.owner = QUORATE_CLUSTER_OWNER_OTHER;
    question.owner_address.host = NULL;
    CHECK_STATUS(quorate_cluster_decide(5, &question, &decision, NULL, 0), QUORATE_ERR_NULL);
}

static void only_a_goal_that_moves_keys_may_allow_their_risks(void) {
    quorate_cluster_address seed = {"a", 1};
    quorate_cluster_goal goal = {QUORATE_CLUSTER_GOAL_CHECK, NULL, NULL, NULL, NULL, 0};
    quorate_cluster_operation_config config;
    quorate_cluster_operation *operation = NULL;
    CHECK_STATUS(quorate_cluster_operation_config_init(&config, &seed, 1), QUORATE_OK);
    CHECK(!config.allow_large_keys && !config.allow_eviction);
    config.allow_large_keys = 1;
    CHECK_STATUS(quorate_cluster_operation_new(&config, &goal, 0, &operation, NULL, 0), QUORATE_ERR_INVALID_CONFIG);
    goal.kind = QUORATE_CLUSTER_GOAL_FIX;
    config.allow_eviction = 1;
    CHECK_STATUS(quorate_cluster_operation_new(&config, &goal, 0, &operation, NULL, 0), QUORATE_OK);
    quorate_cluster_operation_free(operation);
}

int main(void) {
    lookups();
    differences();
    commands();
    plans();
    reads();
    decisions();
    misuse();
    only_a_goal_that_moves_keys_may_allow_their_risks();
    return check_report();
}
