/* The checker of Raft traces. */
#include "check.h"

#define LEADER(node) "{\"raft\":\"state\",\"node\":" #node ",\"term\":2,\"role\":\"leader\"}\n"

/* Returns whether the buffer contains the text, and empties the buffer. */
static bool take_contains(quorate_buffer *buffer, const char *text) {
    char copy[4096];
    quorate_bytes view;
    CHECK_STATUS(quorate_buffer_bytes(buffer, &view), QUORATE_OK);
    CHECK(snprintf(copy, sizeof copy, "%.*s", (int)view.len, (const char *)view.data) > 0);
    CHECK_STATUS(quorate_buffer_clear(buffer), QUORATE_OK);
    return strstr(copy, text) != NULL;
}

int main(void) {
    quorate_buffer *text = quorate_buffer_new();
    quorate_buffer *json = quorate_buffer_new();
    quorate_trace_file files[2];
    bool ok = false;
    files[0].name = "a";
    files[0].content = bytes_of(LEADER(1));
    files[1].name = "b";
    files[1].content = bytes_of("other output\n" LEADER(2));

    CHECK_STATUS(quorate_trace_check(files, 1, &ok, NULL, NULL), QUORATE_OK);
    CHECK(ok);
    CHECK_STATUS(quorate_trace_check(files, 2, &ok, text, json), QUORATE_OK);
    CHECK(!ok);
    CHECK(take_contains(text, "Node 1 and node 2 both became leader in term 2."));
    CHECK(take_contains(json, "\"property\":\"election_safety\",\"term\":2}"));

    files[1].content = bytes_of("{\"raft\":\"commit\",\"node\":2,\"index\":2}\n{\"raft\":\"commit\",\"node\":2,\"index\":1}\n");
    CHECK_STATUS(quorate_trace_check(files, 2, &ok, text, json), QUORATE_OK);
    CHECK(ok);
    CHECK(take_contains(text, "Warning: Node 2 lowered its commitIndex."));
    CHECK(take_contains(json, "\"kind\":\"commit_went_back\""));

    files[1].content = bytes_of("\n{\"raft\":\"commit\",\"node\":1}\n");
    CHECK_STATUS(quorate_trace_check(files, 2, &ok, text, json), QUORATE_ERR_INVALID_TRACE);
    CHECK(!ok);
    CHECK(take_contains(text, "b:2: \"index\" must be"));
    CHECK_STATUS(quorate_trace_check(NULL, 0, &ok, NULL, NULL), QUORATE_ERR_EMPTY_TRACE);

    CHECK_STATUS(quorate_trace_check(NULL, 1, &ok, NULL, NULL), QUORATE_ERR_NULL);
    CHECK_STATUS(quorate_trace_check(files, 1, NULL, NULL, NULL), QUORATE_ERR_NULL);
    files[0].name = NULL;
    CHECK_STATUS(quorate_trace_check(files, 1, &ok, NULL, NULL), QUORATE_ERR_NULL);
    quorate_buffer_free(text);
    quorate_buffer_free(json);
    return check_report();
}
