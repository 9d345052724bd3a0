/* Six nodes of a cluster in virtual time, made a cluster by commands: a failover, slots that move, a restart. What must come of it
 * are the server's rules (cluster.c of Redis 7.0); the core's tests have them one by one. */
#include "check.h"

#include <stdarg.h>

enum { NODES = 6, WIRES = 200, TIMEOUT = 1000, FIRST_PORT = 7000 };

static const char *const ids[NODES] = {
    "0000000000000000000000000000000000000000", "1111111111111111111111111111111111111111",
    "2222222222222222222222222222222222222222", "3333333333333333333333333333333333333333",
    "4444444444444444444444444444444444444444", "5555555555555555555555555555555555555555",
};

/* Both ends of a connection. */
typedef struct {
    int node[2];
    uint64_t link[2];
} wire;

typedef struct {
    quorate_cluster_node *nodes[NODES];
    bool up[NODES];
    int primary[NODES];      /* whom each was told to replicate; -1: nobody */
    char file[NODES][8192];  /* the disk */
    wire wires[WIRES];
    size_t wire_count;
    uint64_t now, silent_since;
    int elected;             /* how many elections were traced as won */
} network;

static quorate_cluster_node_config config_of(int at) {
    quorate_cluster_node_config config;
    CHECK_STATUS(quorate_cluster_node_config_init(&config, ids[at], (uint16_t)(FIRST_PORT + at), (uint64_t)at + 1), QUORATE_OK);
    config.announce_ip = "127.0.0.1";
    config.node_timeout = TIMEOUT;
    config.trace = 1;
    return config;
}

static void opened(network *net, int from, const quorate_cluster_node_connect *connect) {
    int to = connect->address.port - FIRST_PORT - 10000;
    wire *made = &net->wires[net->wire_count];
    if (to < 0 || to >= NODES || !net->up[to]) {
        CHECK_STATUS(quorate_cluster_node_disconnected(net->nodes[from], connect->link, net->now), QUORATE_OK);
        return;
    }
    CHECK(++net->wire_count < WIRES);
    made->node[0] = from, made->link[0] = connect->link, made->node[1] = to;
    CHECK_STATUS(quorate_cluster_node_accept(net->nodes[to], "127.0.0.1", "127.0.0.1", net->now, &made->link[1]), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_node_connected(net->nodes[from], connect->link, net->now), QUORATE_OK);
}

/* The wire of a link, and which of its ends that is. */
static wire *find(network *net, int node, uint64_t link, int *end) {
    size_t at;
    for (at = 0; at < net->wire_count; at++) {
        for (*end = 0; *end < 2; ++*end) {
            if (net->wires[at].node[*end] == node && net->wires[at].link[*end] == link) {
                return &net->wires[at];
            }
        }
    }
    return NULL;
}

static void closed(network *net, int node, uint64_t link) {
    int end;
    wire *gone = find(net, node, link, &end);
    if (gone != NULL) {
        wire copy = *gone;
        *gone = net->wires[--net->wire_count];
        if (net->up[copy.node[!end]]) {
            CHECK_STATUS(quorate_cluster_node_disconnected(net->nodes[copy.node[!end]], copy.link[!end], net->now), QUORATE_OK);
        }
    }
}

static void sent(network *net, int from, const quorate_cluster_node_send *send) {
    int end;
    wire *over = find(net, from, send->link, &end);
    if (over != NULL && net->up[over->node[!end]]) {
        quorate_cluster_node *to = net->nodes[over->node[!end]];
        /* In two pieces, as a socket may give it. */
        CHECK_STATUS(quorate_cluster_node_received(to, over->link[!end], send->wire.data, 100, net->now), QUORATE_OK);
        CHECK_STATUS(quorate_cluster_node_received(to, over->link[!end], send->wire.data + 100, send->wire.len - 100, net->now),
                     QUORATE_OK);
    }
}

static bool work_node(network *net, int at) {
    quorate_cluster_node_output output;
    if (quorate_cluster_node_poll(net->nodes[at], &output) != QUORATE_OK) {
        return false;
    }
    switch (output.kind) {
    case QUORATE_CLUSTER_NODE_CONNECT: opened(net, at, &output.as.connect); break;
    case QUORATE_CLUSTER_NODE_CLOSE: closed(net, at, output.as.close); break;
    case QUORATE_CLUSTER_NODE_SEND: sent(net, at, &output.as.send); break;
    case QUORATE_CLUSTER_NODE_PERSIST:
        CHECK(strlen(output.as.persist.text) < sizeof net->file[at]);
        strcpy(net->file[at], output.as.persist.text);
        if (output.as.persist.fsync) {
            quorate_cluster_node_output none;
            char text[8]; /* the views stay as long as the write is not answered */
            CHECK_STATUS(quorate_cluster_node_poll(net->nodes[at], &none), QUORATE_NOTHING);
            memcpy(text, output.as.persist.text, sizeof text);
            CHECK_STATUS(quorate_cluster_node_persisted(net->nodes[at], output.as.persist.ticket), QUORATE_OK);
        }
        break;
    case QUORATE_CLUSTER_NODE_BECOME_REPLICA_OF:
        net->primary[at] = output.as.primary.address.port - FIRST_PORT;
        CHECK_TEXT(output.as.primary.id, ids[net->primary[at]]);
        break;
    case QUORATE_CLUSTER_NODE_BECOME_PRIMARY: net->primary[at] = -1; break;
    case QUORATE_CLUSTER_NODE_TRACE:
        CHECK(output.as.trace.json[0] == '{');
        net->elected += strcmp(output.as.trace.kind, "election_won") == 0;
        break;
    case QUORATE_CLUSTER_NODE_STATE_CHANGED:
    case QUORATE_CLUSTER_NODE_SLOTS_LOST: break;
    default: CHECK(!"no other output is expected"); break;
    }
    return true;
}

static void work(network *net) {
    bool more = true;
    int at;
    while (more) {
        for (more = false, at = 0; at < NODES; at++) {
            more |= net->up[at] && work_node(net, at);
        }
    }
}

static void run_for(network *net, uint64_t duration) {
    uint64_t end = net->now + duration;
    int at;
    for (; net->now < end; net->now += 100) {
        for (at = 0; at < NODES; at++) {
            if (net->up[at]) {
                int primary = net->primary[at];
                bool linked = primary >= 0 && net->up[primary];
                CHECK_STATUS(quorate_cluster_node_set_replication(net->nodes[at], 100, linked, linked ? net->now : net->silent_since, net->now),
                             QUORATE_OK);
                CHECK_STATUS(quorate_cluster_node_tick(net->nodes[at], net->now), QUORATE_OK);
                work(net);
            }
        }
    }
}

static quorate_cluster_status status_of(network *net, int at) {
    quorate_cluster_status status;
    memset(&status, 0, sizeof status);
    CHECK_STATUS(quorate_cluster_node_status(net->nodes[at], &status), QUORATE_OK);
    return status;
}

/* Whom a node takes for the owner of a slot. */
static int owner(network *net, int at, uint32_t slot) {
    quorate_cluster_map *map = quorate_cluster_node_map(net->nodes[at]);
    const quorate_cluster_map_node *node = quorate_cluster_map_node_for_slot(map, slot);
    int found = node == NULL ? -1 : node->address.port - FIRST_PORT;
    quorate_cluster_map_free(map);
    return found;
}

/* Gives a node a command, whose words are separated by spaces, and expects OK. */
static void command(network *net, int at, const char *format, ...) {
    char text[120], *word;
    quorate_bytes args[8];
    quorate_resp_reply answer;
    size_t count = 0;
    va_list values;
    va_start(values, format);
    vsnprintf(text, sizeof text, format, values);
    va_end(values);
    for (word = strtok(text, " "); word != NULL; word = strtok(NULL, " ")) {
        args[count++] = bytes_of(word);
    }
    CHECK_STATUS(quorate_cluster_node_command(net->nodes[at], args, count, net->now, &answer), QUORATE_OK);
    CHECK_BYTES(answer.value.data, answer.value.len, "OK");
    work(net);
}

static network *network_new(void) {
    network *net = (network *)calloc(1, sizeof *net);
    const char *const slots[3] = {"0 5460", "5461 10922", "10923 16383"};
    char error[200];
    int at;
    net->now = 1000000;
    for (at = 0; at < NODES; at++) {
        quorate_cluster_node_config config = config_of(at);
        CHECK_STATUS(quorate_cluster_node_new(&config, net->now, &net->nodes[at], error, sizeof error), QUORATE_OK);
        net->up[at] = true;
        net->primary[at] = -1;
    }
    for (at = 0; at < 3; at++) {
        command(net, at, "CLUSTER ADDSLOTSRANGE %s", slots[at]);
    }
    for (at = 0; at < NODES; at++) {
        command(net, at, "CLUSTER SET-CONFIG-EPOCH %d", at + 1);
    }
    for (at = 1; at < NODES; at++) {
        command(net, at, "CLUSTER MEET 127.0.0.1 %d", FIRST_PORT);
    }
    run_for(net, 3000);
    for (at = 3; at < NODES; at++) {
        command(net, at, "CLUSTER REPLICATE %s", ids[at - 3]);
    }
    run_for(net, 3000);
    return net;
}

static void network_free(network *net) {
    int at;
    for (at = 0; at < NODES; at++) {
        quorate_cluster_node_free(net->nodes[at]);
    }
    free(net);
}

/* clusterManagerCommandCreate deals out thirds; clusterHandleSlaveFailover gives a failed master's slots to its replica. */
static void failover(network *net) {
    int at, heir = -1;
    for (at = 0; at < NODES; at++) {
        quorate_cluster_status status = status_of(net, at);
        CHECK(status.state == QUORATE_CLUSTER_OK && status.size == 3 && status.is_master == (at < 3));
        CHECK_TEXT(status.id, ids[at]);
        CHECK(owner(net, at, 0) == 0 && owner(net, at, 5460) == 0 && owner(net, at, 5461) == 1 && owner(net, at, 16383) == 2);
        if (net->primary[at] == 0) {
            CHECK_TEXT(status.master, ids[0]);
            heir = at;
        }
    }
    CHECK(heir > 2);
    net->up[0] = false;
    net->silent_since = net->now;
    run_for(net, 5000);
    CHECK_INT(net->elected, 1);
    for (at = 1; at < NODES; at++) {
        CHECK_INT(owner(net, at, 0), heir);
        CHECK(status_of(net, at).state == QUORATE_CLUSTER_OK);
    }
    CHECK(status_of(net, heir).is_master && net->primary[heir] == -1);
}

/* What a node's file says, it knows again; its old slots are its heir's, so that it follows it. */
static void restart(network *net) {
    quorate_cluster_node_config config = config_of(0);
    int heir = owner(net, 1, 0), end;
    size_t at = net->wire_count;
    while (at-- > 0) { /* its connections ended with it */
        for (end = 0; end < 2 && at < net->wire_count; end++) {
            if (net->wires[at].node[end] == 0) {
                closed(net, 0, net->wires[at].link[end]);
            }
        }
    }
    quorate_cluster_node_free(net->nodes[0]);
    CHECK_STATUS(quorate_cluster_node_restore(&config, "nonsense", net->now, &net->nodes[0], NULL, 0), QUORATE_ERR_INVALID_LINE);
    CHECK_STATUS(quorate_cluster_node_restore(&config, net->file[0], net->now, &net->nodes[0], NULL, 0), QUORATE_OK);
    CHECK_INT(owner(net, 0, 0), 0);
    net->up[0] = true;
    run_for(net, 5000);
    CHECK_INT(net->primary[0], heir);
    CHECK_INT(owner(net, 0, 0), heir);
}

/* Only the two nodes are told of a move, and the others learn of it over the bus. */
static void reshard(network *net) {
    int at;
    command(net, 2, "CLUSTER SETSLOT 5461 IMPORTING %s", ids[1]);
    command(net, 1, "CLUSTER SETSLOT 5461 MIGRATING %s", ids[2]);
    command(net, 2, "CLUSTER SETSLOT 5461 NODE %s", ids[2]);
    command(net, 1, "CLUSTER SETSLOT 5461 NODE %s", ids[2]);
    run_for(net, 1000);
    for (at = 0; at < NODES; at++) {
        CHECK(owner(net, at, 5461) == 2 && owner(net, at, 5462) == 1);
    }
}

static void states(network *net) {
    quorate_buffer *buffer = quorate_buffer_new();
    quorate_cluster_node *copy = quorate_cluster_node_clone(net->nodes[3]), *again = NULL;
    quorate_bytes state;
    uint64_t hash = quorate_cluster_node_state_hash(net->nodes[3]);
    CHECK_STATUS(quorate_cluster_node_state(net->nodes[3], buffer), QUORATE_OK);
    CHECK_STATUS(quorate_buffer_bytes(buffer, &state), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_node_from_state(state.data, state.len, &again, NULL, 0), QUORATE_OK);
    CHECK(hash != 0 && quorate_cluster_node_state_hash(copy) == hash && quorate_cluster_node_state_hash(again) == hash);
    CHECK_STATUS(quorate_cluster_node_tick(copy, net->now + 100), QUORATE_OK);
    CHECK(quorate_cluster_node_state_hash(copy) != hash && quorate_cluster_node_state_hash(net->nodes[3]) == hash);
    quorate_cluster_node_free(copy);
    quorate_cluster_node_free(again);
    quorate_buffer_free(buffer);
}

static void misuse(void) {
    quorate_cluster_node_config config = config_of(0);
    quorate_cluster_node *node = NULL;
    quorate_buffer *buffer = quorate_buffer_new();
    uint64_t link = 0;
    char error[200];
    config.id = "ABC";
    CHECK_STATUS(quorate_cluster_node_new(&config, 1, &node, error, sizeof error), QUORATE_ERR_INVALID_CONFIG);
    CHECK_TEXT(error, "invalid setting: id must be 40 digits or lowercase letters");
    config = config_of(0);
    config.profile = 2;
    CHECK_STATUS(quorate_cluster_node_new(&config, 1, &node, NULL, 0), QUORATE_ERR_INVALID_ARGUMENT);
    config.profile = QUORATE_CLUSTER_VALKEY;
    CHECK_STATUS(quorate_cluster_node_new(&config, 1, &node, NULL, 0), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_node_received(node, 9, NULL, 0, 1), QUORATE_ERR_UNKNOWN_LINK);
    quorate_cluster_node_error(node, error, sizeof error);
    CHECK_TEXT(error, "link 9 is not open");
    CHECK_STATUS(quorate_cluster_node_accept(node, "127.0.0.1", "127.0.0.1", 1, NULL), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_cluster_node_accept(node, "127.0.0.1", "127.0.0.1", 1, &link), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_node_received(node, link, (const uint8_t *)"GET / HTTP", 10, 1), QUORATE_ERR_BAD_SIGNATURE);
    CHECK_STATUS(quorate_cluster_node_error_code(node), QUORATE_ERR_BAD_SIGNATURE);
    CHECK_STATUS(quorate_cluster_node_persisted(node, 77), QUORATE_ERR_UNKNOWN_TICKET);
    CHECK_STATUS(quorate_cluster_decode_message((const uint8_t *)"GET / HTTP", 10, buffer, error, sizeof error),
                 QUORATE_ERR_BAD_SIGNATURE);
    CHECK(quorate_cluster_node_map(NULL) == NULL && quorate_cluster_node_clone(NULL) == NULL);
    quorate_buffer_free(buffer);
    quorate_cluster_node_free(node);
}

/* A message as who watches a cluster reads it. */
static void messages(network *net) {
    quorate_buffer *buffer = quorate_buffer_new();
    quorate_cluster_node_output output;
    quorate_bytes text;
    bool seen = false;
    CHECK_STATUS(quorate_cluster_node_publish(net->nodes[1], bytes_of("news"), bytes_of("hi"), 0, net->now), QUORATE_OK);
    while (quorate_cluster_node_poll(net->nodes[1], &output) == QUORATE_OK) {
        if (output.kind == QUORATE_CLUSTER_NODE_SEND && !seen) {
            seen = true;
            CHECK_STATUS(quorate_cluster_decode_message(output.as.send.wire.data, output.as.send.wire.len, buffer, NULL, 0), QUORATE_OK);
        }
    }
    CHECK_STATUS(quorate_buffer_bytes(buffer, &text), QUORATE_OK);
    CHECK(seen && text.len > 60 && memcmp(text.data, "{\"body\":{\"publish\":{\"channel\":[110,101,119,115],\"message\":[104,105]}}", 69) == 0);
    quorate_buffer_free(buffer);
}

static void human_name(void) {
    quorate_cluster_node_config config = config_of(0);
    quorate_cluster_node *node = NULL;
    quorate_cluster_node_output output;
    bool stored = false;
    CHECK_STATUS(quorate_cluster_node_new(&config, 1, &node, NULL, 0), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_node_set_human_name(node, "a b", 1), QUORATE_ERR_INVALID_CONFIG);
    CHECK_STATUS(quorate_cluster_node_set_human_name(node, "cache-0", 1), QUORATE_OK);
    while (quorate_cluster_node_poll(node, &output) == QUORATE_OK) {
        if (output.kind == QUORATE_CLUSTER_NODE_PERSIST) {
            stored = strstr(output.as.persist.text, "nodename=cache-0") != NULL;
        }
    }
    CHECK(stored);
    quorate_cluster_node_free(node);
}

int main(void) {
    human_name();
    network *net = network_new();
    failover(net);
    restart(net);
    reshard(net);
    states(net);
    messages(net);
    misuse();
    network_free(net);
    return check_report();
}
