/* The states of tests/core/saved, which all four languages open and save again. The argument is that folder. */
#include "check.h"

static const char *folder;
static uint8_t sample[1 << 16];

/* Reads a state into `sample` and returns its length. */
static size_t read_sample(const char *name) {
    char path[4096];
    size_t len;
    FILE *file;
    CHECK(snprintf(path, sizeof path, "%s/%s.state", folder, name) < (int)sizeof path);
    file = fopen(path, "rb");
    CHECK(file != NULL);
    if (file == NULL) return 1;
    len = fread(sample, 1, sizeof sample, file);
    CHECK(len > 0 && len < sizeof sample);
    CHECK(fclose(file) == 0);
    return len;
}

/* The hash in a first line depends on the release that wrote it. Raft's states have no such line. */
static void check_equals_sample(const quorate_buffer *buffer, size_t len) {
    quorate_bytes saved;
    CHECK_STATUS(quorate_buffer_bytes(buffer, &saved), QUORATE_OK);
    size_t start = memcmp(sample, "quorate", 7) == 0 ? strcspn((const char *)sample, "\n") : 0;
    CHECK(saved.len == len && memcmp(saved.data + start, sample + start, len - start) == 0);
}

#define ROUND_TRIP(TYPE, KIND)                                                                                         \
    do {                                                                                                               \
        size_t len = read_sample("checksummed/" KIND);                                                                 \
        quorate_buffer *buffer = quorate_buffer_new();                                                                 \
        struct TYPE *machine = NULL;                                                                                   \
        CHECK_STATUS(TYPE##_from_state(sample, len, &machine, NULL, 0), QUORATE_OK);                                   \
        CHECK_STATUS(TYPE##_state(machine, buffer), QUORATE_OK);                                                       \
        check_equals_sample(buffer, len);                                                                              \
        TYPE##_free(machine);                                                                                          \
        quorate_buffer_free(buffer);                                                                                   \
        sample[len - 1] ^= 1;                                                                                          \
        CHECK_STATUS(TYPE##_from_state(sample, len, &machine, NULL, 0), QUORATE_ERR_INVALID_STATE);                    \
    } while (0)

static void states_are_saved_as_they_were_read(void) {
    ROUND_TRIP(quorate_revision_auth, "auth");
    ROUND_TRIP(quorate_revision_client, "client");
    ROUND_TRIP(quorate_sentinel_discovery, "discovery");
    ROUND_TRIP(quorate_replication_ledger, "ledger");
    ROUND_TRIP(quorate_cluster_node, "node");
    ROUND_TRIP(quorate_raft_node, "raft_node");
    ROUND_TRIP(quorate_raft_ready_node, "raft_ready_node");
    ROUND_TRIP(quorate_cluster_router, "router");
    ROUND_TRIP(quorate_sentinel, "sentinel");
    ROUND_TRIP(quorate_replication_server, "server");
    ROUND_TRIP(quorate_cluster_subscriptions, "shard_subscriptions");
    ROUND_TRIP(quorate_revision_store, "store");
}

/* `received` is how many bytes of the sentinel's answers the state already holds. */
static void a_restored_discovery_reads_its_open_link(const char *name, size_t received) {
    quorate_bytes answers = bytes_of("*2\r\n$8\r\n10.0.0.1\r\n$4\r\n6379\r\n*0\r\n");
    size_t len = read_sample(name);
    quorate_sentinel_discovery *discovery = NULL;
    quorate_sentinel_discovery_output output;
    int connects = 0;
    CHECK_STATUS(quorate_sentinel_discovery_from_state(sample, len, &discovery, NULL, 0), QUORATE_OK);
    CHECK_STATUS(quorate_sentinel_discovery_received(discovery, 1, answers.data + received, answers.len - received, 1),
                 QUORATE_OK);
    while (quorate_sentinel_discovery_poll(discovery, &output) == QUORATE_OK) {
        if (output.kind != QUORATE_SENTINEL_DISCOVERY_CONNECT) continue;
        CHECK_TEXT(output.as.connect.address.host, "10.0.0.1");
        connects++;
    }
    CHECK_INT(connects, 1);
    quorate_sentinel_discovery_free(discovery);
}

static quorate_sentinel *restored_sentinel(void) {
    size_t len = read_sample("checksummed/sentinel");
    quorate_sentinel *sentinel = NULL;
    CHECK_STATUS(quorate_sentinel_from_state(sample, len, &sentinel, NULL, 0), QUORATE_OK);
    return sentinel;
}

static void a_restored_sentinel_continues_a_reply(void) {
    quorate_sentinel *sentinel = restored_sentinel();
    quorate_bytes rest = bytes_of("K\r\n");
    CHECK_STATUS(quorate_sentinel_received(sentinel, 1, rest.data, rest.len, 100), QUORATE_OK);
    CHECK_STATUS(quorate_sentinel_received(sentinel, 99, rest.data, rest.len, 100), QUORATE_ERR_UNKNOWN_LINK);
    CHECK_STATUS(quorate_sentinel_received(sentinel, 1, NULL, 1, 100), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_sentinel_received(sentinel, 1, rest.data, rest.len, 100), QUORATE_ERR_UNKNOWN_TYPE);
    quorate_sentinel_free(sentinel);
}

static void replies_are_in_the_protocol_of_their_time(void) {
    quorate_sentinel *sentinel = restored_sentinel();
    quorate_bytes unsubscribe = bytes_of("UNSUBSCRIBE");
    quorate_bytes hello[2];
    quorate_sentinel_output output;
    hello[0] = bytes_of("HELLO");
    hello[1] = bytes_of("3");
    CHECK_STATUS(quorate_sentinel_command(sentinel, 1, &unsubscribe, 1, 100), QUORATE_OK);
    CHECK_STATUS(quorate_sentinel_command(sentinel, 1, hello, 2, 100), QUORATE_OK);
    CHECK_STATUS(quorate_sentinel_command(sentinel, 1, &unsubscribe, 1, 100), QUORATE_OK);
    CHECK_STATUS(quorate_sentinel_poll(sentinel, &output), QUORATE_OK);
    CHECK_BYTES(output.as.reply.wire.data, output.as.reply.wire.len, "*3\r\n$11\r\nunsubscribe\r\n$-1\r\n:0\r\n");
    CHECK_STATUS(quorate_sentinel_poll(sentinel, &output), QUORATE_OK);
    CHECK_STATUS(quorate_sentinel_poll(sentinel, &output), QUORATE_OK);
    CHECK_BYTES(output.as.reply.wire.data, output.as.reply.wire.len, ">3\r\n$11\r\nunsubscribe\r\n_\r\n:0\r\n");
    quorate_sentinel_free(sentinel);
}

int main(int argc, char **argv) {
    if (argc != 2) return 2;
    folder = argv[1];
    states_are_saved_as_they_were_read();
    a_restored_discovery_reads_its_open_link("checksummed/discovery", 12);
    a_restored_discovery_reads_its_open_link("3/discovery-from-rust", 0);
    a_restored_discovery_reads_its_open_link("3/discovery-from-c", 0);
    a_restored_discovery_reads_its_open_link("3/discovery-unicode-16", 0);
    a_restored_sentinel_continues_a_reply();
    replies_are_in_the_protocol_of_their_time();
    return check_report();
}
