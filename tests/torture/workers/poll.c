/* The worker for examples/client/poll.c. That waits only for its own sockets, so input interrupts it with SIGIO. The repeating alarm covers a
 * signal that comes just before the wait. */
#define _GNU_SOURCE
#define main example_main
#include "../../../examples/client/poll.c" /* NOLINT(bugprone-suspicious-include): the example's functions are static. */
#undef main

#include "worker.h"

int main(int argc, char **argv) {
    static driver it;
    quorate_client_output output;
    if (argc != 2 || quorate_client_new(argv[1], &it.client, NULL, 0) != QUORATE_OK) {
        return 2;
    }
    catch_signal(SIGIO);
    catch_signal(SIGALRM);
    set_alarm(ALARM_US);
    fcntl(STDIN_FILENO, F_SETOWN, getpid());
    fcntl(STDIN_FILENO, F_SETFL, O_NONBLOCK | O_ASYNC);
    for (;;) {
        while (quorate_client_poll(it.client, &output) == QUORATE_OK) {
            if (!carry_out(&it, &output)) {
                handle_output(it.client, &output, now_ms());
            }
        }
        if (poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, 0) > 0) {
            read_requests(it.client, now_ms);
        } else {
            wait_for_news(&it);
        }
    }
}
