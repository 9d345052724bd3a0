/* Prints the messages and events that the C library gives a program with a password. */
#include <quorate.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static char text[300];
static char error[300];

static const char *secret(void) {
    const char *value = getenv("SECRET");
    if (value == NULL) abort();
    return value;
}

/* Returns the secret between two texts. */
static const char *around(const char *before, const char *after) {
    snprintf(text, sizeof text, "%s%s%s", before, secret(), after);
    return text;
}

static quorate_bytes bytes(const char *word) {
    quorate_bytes result = {(const uint8_t *)word, strlen(word)};
    return result;
}

static void refuse_url(const char *url) {
    quorate_client *client;
    if (quorate_client_new(url, &client, error, sizeof error) != QUORATE_OK) printf("client: %s\n", error);
}

static void refuse_endpoint(const char *url) {
    quorate_revision_cluster_config config;
    quorate_revision_cluster *cluster;
    quorate_revision_cluster_config_init(&config);
    config.endpoints = &url;
    config.endpoint_count = 1;
    config.password = secret();
    if (quorate_revision_cluster_new(&config, &cluster, error, sizeof error) != QUORATE_OK) printf("etcd: %s\n", error);
}

static void run_sentinel(const char *line) {
    const quorate_bytes set[] = {bytes("SENTINEL"), bytes("SET"), bytes("m"), bytes("auth-pass"), bytes(secret())};
    quorate_sentinel_master_config master;
    quorate_sentinel_config config;
    quorate_sentinel_output output;
    quorate_sentinel *sentinel;
    quorate_sentinel_master_config_init(&master, "m", "127.0.0.1", 1, 1);
    quorate_sentinel_config_init(&config, "0123456789012345678901234567890123456789", 1);
    config.masters = &master;
    config.master_count = 1;
    if (quorate_sentinel_new(&config, &line, 1, 0, &sentinel, error, sizeof error) != QUORATE_OK) {
        printf("sentinel: %s\n", error);
        return;
    }
    quorate_sentinel_command(sentinel, 1, set, sizeof set / sizeof *set, 0);
    while (quorate_sentinel_poll(sentinel, &output) == QUORATE_OK) {
        if (output.kind == QUORATE_SENTINEL_OUTPUT_EVENT) puts(output.as.event.message);
        if (output.kind == QUORATE_SENTINEL_OUTPUT_PERSIST) quorate_sentinel_persisted(sentinel, output.as.persist.ticket);
    }
    quorate_sentinel_free(sentinel);
}

int main(void) {
    refuse_url(around("redis://:", "@127.0.0.1:port"));
    refuse_url(around("redis://127.0.0.1?pasword=", ""));
    refuse_endpoint(around("http://root:", "@127.0.0.1"));
    refuse_endpoint("http://127.0.0.1");
    run_sentinel(around("requirepass \"", ""));
    run_sentinel(around("sentinel auth-pass other ", ""));
    run_sentinel(around("sentinel auth-pass m ", ""));
    return 0;
}
