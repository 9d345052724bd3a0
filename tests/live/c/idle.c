/* The example drivers do not write to a connection that the server has closed while the program was busy. */
#define main example_main
#ifdef WITH_LIBUV
#include "../../../examples/client/uv.c" /* NOLINT(bugprone-suspicious-include): the example's functions are static. */
#else
#include "../../../examples/client/poll.c" /* NOLINT(bugprone-suspicious-include): the example's functions are static. */
#endif
#undef main
#include <assert.h>
#include <unistd.h>

static quorate_client_output last;

#ifdef WITH_LIBUV
static void keep(driver *it, const quorate_client_output *output) {
    last = *output;
    uv_stop(it->timer.loop);
}
#endif

/* Runs a command of words, which must get a reply. Returns that as a number. */
static long long call(driver *it, char *command) {
    quorate_bytes args[4];
    size_t count = 0;
    for (const char *word = strtok(command, " "); word != NULL; word = strtok(NULL, " ")) {
        args[count++] = (quorate_bytes){(const uint8_t *)word, strlen(word)};
    }
#ifdef WITH_LIBUV
    quorate_client_submit(it->client, args, count, now_ms(it), NULL);
    go_on(it);
    uv_run(it->timer.loop, UV_RUN_DEFAULT);
#else
    quorate_client_submit(it->client, args, count, now_ms(), NULL);
    next_news(it, &last);
#endif
    assert(last.kind == QUORATE_CLIENT_DONE);
    return last.as.done.reply.value.integer;
}

int main(int argc, char **argv) {
    static driver drivers[2];
    char kill[64];
    assert(argc > 1);
    for (size_t i = 0; i < 2; i++) {
        quorate_client_new(argv[1], &drivers[i].client, NULL, 0);
#ifdef WITH_LIBUV
        static uv_loop_t loops[2];
        uv_loop_init(&loops[i]);
        uv_timer_init(&loops[i], &drivers[i].timer);
        uv_check_init(&loops[i], &drivers[i].after_io);
        drivers[i].timer.data = drivers[i].after_io.data = &drivers[i];
        drivers[i].answered = keep;
#endif
    }
    snprintf(kill, sizeof kill, "CLIENT KILL ID %lld", call(&drivers[0], (char[]){"CLIENT ID"}));
    long long killed = call(&drivers[1], kill);
    sleep(2);
    return killed == 1 && call(&drivers[0], (char[]){"DEL idle"}) == 0 ? 0 : 1;
}
