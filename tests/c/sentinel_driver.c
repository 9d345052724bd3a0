/* What a driver tells a sentinel and a replica about its process: clients, files, scripts and the disk. */
#include "check.h"

/* Runs a command of client 1, and collects the replies and the closed clients. Writes fail. */
static void run(quorate_sentinel *sentinel, const quorate_bytes *args, size_t count, char *text, size_t cap) {
    quorate_sentinel_output output;
    size_t len = 0;
    CHECK_STATUS(quorate_sentinel_command(sentinel, 1, args, count, 0), QUORATE_OK);
    while (quorate_sentinel_poll(sentinel, &output) == QUORATE_OK && len < cap) {
        if (output.kind == QUORATE_SENTINEL_OUTPUT_PERSIST) {
            CHECK_STATUS(quorate_sentinel_persist_failed(sentinel, output.as.persist.ticket), QUORATE_OK);
        } else if (output.kind == QUORATE_SENTINEL_OUTPUT_CLOSE_CLIENT) {
            len += (size_t)snprintf(text + len, cap - len, "closed %d ", (int)output.as.close_client);
        } else if (output.kind == QUORATE_SENTINEL_OUTPUT_REPLY) {
            const quorate_bytes wire = output.as.reply.wire;
            len += (size_t)snprintf(text + len, cap - len, "%.*s", (int)wire.len, (const char *)wire.data);
        }
    }
}

static void process(void) {
    const char *const lines[] = {"sentinel monitor m 10.0.0.1 6379 1", "sentinel deny-scripts-reconfig no"};
    const quorate_bytes kill[] = {bytes_of("CLIENT"), bytes_of("KILL"), bytes_of("10.0.0.9:7")};
    const quorate_bytes info[] = {bytes_of("INFO"), bytes_of("cpu")};
    const quorate_bytes set[] = {bytes_of("SENTINEL"), bytes_of("SET"), bytes_of("m"), bytes_of("notification-script"),
                                 bytes_of("/notify")};
    quorate_buffer *buffer = quorate_buffer_new();
    quorate_sentinel_config config;
    quorate_sentinel_output output;
    quorate_sentinel *sentinel = NULL;
    quorate_bytes paths;
    char text[200] = "";
    quorate_sentinel_config_init(&config, "0123456789012345678901234567890123456789", 1);
    CHECK_STATUS(quorate_sentinel_new(&config, lines, 2, 0, &sentinel, NULL, 0), QUORATE_OK);
    while (quorate_sentinel_poll(sentinel, &output) == QUORATE_OK) {
        if (output.kind == QUORATE_SENTINEL_OUTPUT_PERSIST) {
            quorate_sentinel_persisted(sentinel, output.as.persist.ticket);
        }
    }
    CHECK_STATUS(quorate_sentinel_accepted(sentinel, 2, "10.0.0.9:7", 0), QUORATE_OK);
    run(sentinel, kill, 3, text, sizeof text);
    CHECK_TEXT(text, "closed 2 +OK\r\n");
    CHECK_STATUS(quorate_sentinel_cpu_used(sentinel, 1500000, 2), QUORATE_OK);
    run(sentinel, info, 2, text, sizeof text);
    CHECK(strstr(text, "used_cpu_sys:0.000002\r\nused_cpu_user:1.500000") != NULL);
    CHECK_STATUS(quorate_sentinel_script_paths(set, 5, buffer), QUORATE_OK);
    CHECK_STATUS(quorate_buffer_bytes(buffer, &paths), QUORATE_OK);
    CHECK_STATUS(quorate_sentinel_script_missing(sentinel, (const char *)paths.data), QUORATE_OK);
    run(sentinel, set, 5, text, sizeof text);
    CHECK(strstr(text, "non existing") != NULL);
    run(sentinel, set, 5, text, sizeof text);
    CHECK(strstr(text, "Failed to save") != NULL);
    quorate_sentinel_free(sentinel);
    quorate_buffer_free(buffer);
}

static void files(void) {
    const char *const file[] = {"PORT 7", "SENTINEL myid 1", "aclfile users.acl"};
    const char *const persisted[] = {"sentinel myid 2"};
    quorate_buffer *buffer = quorate_buffer_new();
    quorate_bytes bytes;
    char error[200];
    CHECK_STATUS(quorate_sentinel_driver_directives(file, 3, buffer, error, sizeof error), QUORATE_ERR_INVALID_LINE);
    CHECK(strstr(error, "ACL file") != NULL);
    CHECK_STATUS(quorate_sentinel_driver_directives(file, 2, buffer, NULL, 0), QUORATE_OK);
    CHECK_STATUS(quorate_sentinel_rewrite_config(file, 2, persisted, 1, buffer), QUORATE_OK);
    CHECK_STATUS(quorate_buffer_bytes(buffer, &bytes), QUORATE_OK);
    CHECK_BYTES(bytes.data, bytes.len, "*2\r\n$4\r\nport\r\n$1\r\n7\r\nPORT 7\nsentinel myid 2\n");
    quorate_buffer_free(buffer);
}

static void stream_database(void) {
    quorate_replication_config config;
    quorate_replication_server *replica = NULL;
    quorate_replication_config_init(&config, 6380, 42);
    CHECK_STATUS(quorate_replication_server_new(&config, 0, &replica, NULL, 0), QUORATE_OK);
    quorate_replication_server_replicate_from(replica, "10.0.0.1", 6379, 0);
    CHECK_STATUS(quorate_replication_server_set_stream_database(replica, 5), QUORATE_OK);
    CHECK_INT(quorate_replication_server_stream_database(replica), 5);
    quorate_replication_server_free(replica);
}

int main(void) {
    process();
    files();
    stream_database();
    return check_report();
}
