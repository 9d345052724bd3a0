/* Three ways to read replies, beside hiredis: the drop-in, replies that are kept, and views. Each reply is freed before the next. */
#define _POSIX_C_SOURCE 200809L
#include "measure.h"
#include "read.h"
#include <quorate/hiredis.h>

#define PAIRS 15
#define COUNT(array) (sizeof array / sizeof *array)

typedef void reading(const char *data, size_t len, size_t piece, int times);

static void read_with_drop_in(const char *data, size_t len, size_t piece, int times) {
    READ_REPLIES(data, len, piece, times);
}

static void visit(const quorate_resp_decoder *decoder, const quorate_resp_value *reply) {
    quorate_resp_cursor cursor;
    quorate_resp_value element;
    if (reply->elements > 0 && quorate_resp_children(decoder, reply, &cursor) == QUORATE_OK) {
        while (quorate_resp_next(decoder, &cursor, &element) == QUORATE_OK) {
        }
    }
}

static void keep(const quorate_resp_decoder *decoder, const quorate_resp_value *reply) {
    quorate_resp_reply kept;
    if (quorate_resp_reply_keep(decoder, reply, &kept) != QUORATE_OK) {
        abort();
    }
    visit(kept.decoder, &kept.value);
    quorate_resp_reply_free(&kept);
}

static void decode(const char *data, size_t len, size_t piece, int times, void (*use)(const quorate_resp_decoder *, const quorate_resp_value *)) {
    quorate_resp_decoder *decoder = quorate_resp_decoder_new(NULL);
    quorate_resp_value reply;
    for (int time = 0; time < times; time++) {
        for (size_t at = 0; at < len; at += piece) {
            quorate_resp_decoder_feed(decoder, (const uint8_t *)data + at, len - at < piece ? len - at : piece);
            while (quorate_resp_decoder_poll(decoder, &reply) == QUORATE_OK) {
                use(decoder, &reply);
            }
        }
    }
    quorate_resp_decoder_free(decoder);
}

static void read_views(const char *data, size_t len, size_t piece, int times) {
    decode(data, len, piece, times, visit);
}

static void read_kept(const char *data, size_t len, size_t piece, int times) {
    decode(data, len, piece, times, keep);
}

/* `head`, and then a string of `length` bytes `count` times over. */
static char *strings(const char *head, size_t length, int count, size_t *len) {
    char header[32];
    size_t start = strlen(head), size = (size_t)snprintf(header, sizeof header, "$%zu\r\n", length);
    char *data = malloc(start + (size + length + 2) * (size_t)count), *at = data + start;
    memcpy(data, head, start);
    for (int i = 0; i < count; i++) {
        memcpy(at, header, size);
        memset(at + size, 'x', length);
        memcpy(at + size + length, "\r\n", 2);
        at += size + length + 2;
    }
    *len = (size_t)(at - data);
    return data;
}

typedef struct workload {
    const char *name, *head;
    size_t length;
    int count, times;
} workload;

static void compare(const workload *work, const char *way, reading *ours, const char *pieces, size_t piece) {
    size_t len;
    char *data = strings(work->head, work->length, work->count, &len);
    double our[PAIRS], their[PAIRS], ratio[PAIRS], units = (double)work->count * work->times;
    for (int pair = -2; pair < PAIRS; pair++) {
        int place = pair < 0 ? 0 : pair;
        double start = cpu_ns();
        ours(data, len, piece, work->times);
        double middle = cpu_ns();
        read_with_hiredis(data, len, piece, work->times);
        our[place] = (middle - start) / units;
        their[place] = (cpu_ns() - middle) / units;
        ratio[place] = our[place] / their[place];
    }
    printf("{\"suite\":\"drop-ins\",\"workload\":\"%s %s %s\",\"language\":\"c\",\"peer\":\"hiredis\",\"ours_ns\":%.3f,\"peer_ns\":%.3f,\"ratio\":%.4f,\"unit\":\"string\"}\n",
           work->name, way, pieces, median(our, PAIRS), median(their, PAIRS), median(ratio, PAIRS));
    free(data);
}

int main(void) {
    static const workload all[] = {{"w2", "", 16, 10000, 5}, {"w3", "*100000\r\n", 32, 100000, 4}, {"w4", "", 65536, 200, 2}};
    static const struct {
        const char *name;
        size_t size;
    } pieces[] = {{"64 KiB", 65536}, {"16 KiB", 16384}, {"1460 B", 1460}};
    for (size_t i = 0; i < COUNT(all); i++) {
        for (size_t j = 0; j < COUNT(pieces); j++) {
            compare(&all[i], "drop-in", read_with_drop_in, pieces[j].name, pieces[j].size);
            compare(&all[i], "kept", read_kept, pieces[j].name, pieces[j].size);
            compare(&all[i], "views", read_views, pieces[j].name, pieces[j].size);
        }
    }
    return 0;
}
