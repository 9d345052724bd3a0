/* The worker for examples/client/uv.c. */
#define _GNU_SOURCE
#define main example_main
#include "../../../examples/client/uv.c" /* NOLINT(bugprone-suspicious-include): the example's functions are static. */
#undef main

#include "worker.h"

static uint64_t fresh_now_ms(void) {
    uv_update_time(uv_default_loop());
    return uv_now(uv_default_loop());
}

static void on_output(driver *it, const quorate_client_output *output) {
    handle_output(it->client, output, fresh_now_ms());
}

static void on_input(uv_poll_t *input, int status, int events) {
    driver *it = input->data;
    (void)status, (void)events;
    read_requests(it->client, fresh_now_ms);
    go_on(it);
}

int main(int argc, char **argv) {
    static driver it = {.answered = on_output};
    static uv_poll_t input;
    if (argc != 2 || quorate_client_new(argv[1], &it.client, NULL, 0) != QUORATE_OK) {
        return 2;
    }
    signal(SIGPIPE, SIG_IGN);
    catch_signal(SIGALRM);
    uv_timer_init(uv_default_loop(), &it.timer);
    uv_check_init(uv_default_loop(), &it.after_io);
    uv_poll_init(uv_default_loop(), &input, STDIN_FILENO);
    it.timer.data = it.after_io.data = input.data = &it;
    uv_poll_start(&input, UV_READABLE | UV_DISCONNECT, on_input);
    return uv_run(uv_default_loop(), UV_RUN_DEFAULT);
}
