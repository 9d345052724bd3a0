/* Writes and reads with examples/client/poll.c and its default options, in the loop of workload.py. The argument is the kind of servers. */
#define main example_main
#include "../../../examples/client/poll.c" /* NOLINT(bugprone-suspicious-include): the example's functions are static. */
#undef main

enum { WORK_MS = 30000, LIMIT_S = 90, PAUSE_MS = 80, SUCCESSES = 12, TEXT_SIZE = 1024 };

static quorate_bytes argument(const char *text) { return (quorate_bytes){(const uint8_t *)text, strlen(text)}; }

/* Returns whether a command's reply is this string. */
static bool replies(driver *it, const quorate_bytes *args, size_t count, const char *expected) {
    quorate_client_output output;
    if (quorate_client_submit(it->client, args, count, now_ms(), NULL) != QUORATE_OK) {
        return false;
    }
    next_news(it, &output);
    if (output.kind != QUORATE_CLIENT_DONE) {
        return false;
    }
    char quoted[TEXT_SIZE];
    size_t length = quorate_resp_value_text(output.as.done.reply.decoder, &output.as.done.reply.value, quoted, sizeof quoted);
    return length == strlen(expected) + 2 && strstr(quoted, expected) != NULL;
}

int main(int argc, char **argv) {
    static driver it;
    static const char *const keys[] = {"a", "b", "c"};
    char text[TEXT_SIZE];
    if (argc == 2 && strcmp(argv[1], "sentinel") == 0) {
        snprintf(text, sizeof text, "redis-sentinel://%s?master=%s", getenv("QUORATE_SENTINELS"), getenv("QUORATE_MASTER_NAME"));
    } else if (argc == 2 && strcmp(argv[1], "cluster") == 0) {
        snprintf(text, sizeof text, "redis-cluster://%s", getenv("QUORATE_ADDRESSES"));
    } else {
        snprintf(text, sizeof text, "%s", getenv("QUORATE_URL"));
    }
    if (quorate_client_new(text, &it.client, NULL, 0) != QUORATE_OK) {
        return 2;
    }
    alarm(LIMIT_S);
    uint64_t end = now_ms() + WORK_MS;
    for (int number = 0, successes = 0; successes < SUCCESSES; number++) {
        snprintf(text, sizeof text, "%d", number);
        quorate_bytes set[] = {argument("SET"), argument(keys[number % 3]), argument(text)};
        quorate_bytes get[] = {argument("GET"), set[1]};
        successes = replies(&it, set, 3, "OK") && replies(&it, get, 2, text) && now_ms() >= end ? successes + 1 : 0;
        poll(NULL, 0, PAUSE_MS);
    }
    return 0;
}
