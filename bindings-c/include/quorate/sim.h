/*
 * The deterministic simulator, which takes and returns text.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * See <quorate/common.h> for the rules that apply to all functions.
 *
 * The deterministic simulator, which takes and returns text.
 *     quorate_sim_world_new - Creates a world from the `len` bytes of `script`, with its machines just started.
 *     quorate_sim_world_branch - Returns an independent copy of the world at the current moment, without its future.
 *     quorate_sim_world_run - Runs the world's script to its end, and writes the result to `report` unless that is
 *         NULL.
 *     quorate_sim_world_run_line - Runs the next line of the world's script, and writes its number to `line` unless
 *         that is NULL.
 *     quorate_sim_world_report - Writes the result of the script's lines that have run so far to `report`.
 *     quorate_sim_world_step - Processes the next event or, after a seek backwards, replays the next action.
 *     quorate_sim_world_run_until - Runs until the time `at`, processing everything that is due by then.
 *     quorate_sim_world_run_for - Runs for `duration` microseconds.
 *     quorate_sim_world_until - Runs until `predicate` holds, for at most `within` microseconds, and writes whether
 *         it holds to `holds`.
 *     quorate_sim_world_act - Applies an action, such as "crash 3", at the current moment.
 *     quorate_sim_world_connect - Connects a guest (an external program) to a machine, and writes the connection's
 *         number to `link`.
 *     quorate_sim_world_write - Writes a guest's bytes to a connection.
 *     quorate_sim_world_disconnect - Closes a guest's connection.
 *     quorate_sim_world_serve_guests - Runs for `least` microseconds, and then for up to `most` more while guests are
 *         waiting.
 *     quorate_sim_world_poll_guests - Writes the next output for the guests to `output`.
 *     quorate_sim_world_findings - Returns what became of the guests' commands.
 *     quorate_sim_world_seek - Seeks backwards or forwards to the time `at`.
 *     quorate_sim_world_seek_event - Seeks backwards or forwards to the point at which `events` events have been
 *         processed, including the actions applied there.
 *     quorate_sim_world_moment - Writes the current moment to `moment`, for a later quorate_sim_world_seek_moment.
 *     quorate_sim_world_seek_moment - Seeks to a moment from quorate_sim_world_moment.
 *     quorate_sim_world_now - Returns the virtual time, in microseconds since the world began.
 *     quorate_sim_world_event_count - Returns the number of events processed.
 *     quorate_sim_world_state_hash - Returns a hash of the observable state.
 *     quorate_sim_world_ask - Answers a question as written in scenario scripts: `leader`, `commit 1`, `value 3 x`.
 *     quorate_sim_world_view - Sets `view` to a JSON object of the current state, for drawing.
 *     quorate_sim_world_events - Sets `events` to a JSON array of the events recorded so far, without the first
 *         `start` of them.
 *     quorate_sim_world_diagram - Sets `diagram` to a text space-time diagram of the events between the times `from`
 *         and `to`.
 *     quorate_sim_world_violations - Sets `violations` to a JSON array with the first violation of each invariant,
 *         including its witnesses.
 *     quorate_sim_world_history - Sets `history` to a JSON array of the clients' operations and their outcomes.
 *     quorate_sim_world_to_script - Sets `script` to a script that reproduces this run: the settings, and every
 *         action at its moment.
 *     quorate_sim_world_error - Writes the message of the last call that the world rejected to `buf`: at most `cap`
 *         bytes, NUL-terminated.
 *
 * Lifecycle functions of quorate_sim_world.
 *     quorate_sim_world_free - Frees `handle`, which invalidates every view that it returned.
 */

#ifndef QUORATE_SIM_H
#define QUORATE_SIM_H

#include "common.h"
/**
 * One microsecond, the unit of all times and durations in a world.
 */
#define QUORATE_SIM_MICROSECOND 1

/**
 * One millisecond, in microseconds.
 */
#define QUORATE_SIM_MILLISECOND 1000

/**
 * One second, in microseconds.
 */
#define QUORATE_SIM_SECOND 1000000

/**
 * The `kind` of a quorate_sim_guest_output that reports that the connection is established.
 */
#define QUORATE_SIM_CONNECTED 1

/**
 * The `kind` of a quorate_sim_guest_output that carries bytes which arrived on the connection.
 */
#define QUORATE_SIM_DATA 2

/**
 * The `kind` of a quorate_sim_guest_output that reports that the machine has closed or refused the connection.
 */
#define QUORATE_SIM_CLOSED 3

/**
 * A simulated world: machines with their disks, a network, clients and a virtual clock. All randomness comes from its
 * seed, so the same script gives the same run in every language.
 *
 *     static const char script[] = "raft\nnodes 3\nseed 7\n";
 *     quorate_sim_world *world;
 *     const char *leader;
 *     bool holds;
 *     quorate_sim_world_new((const uint8_t *)script, sizeof script - 1, &world, NULL, 0);     // 1. create it
 *     quorate_sim_world_until(world, "leader != none", QUORATE_SIM_SECOND, &holds);           // 2. let time pass
 *     quorate_sim_world_act(world, "partition 1 | 2 3");                                      // 3. inject a fault
 *     quorate_sim_world_ask(world, "leader", &leader);                                        // 4. query it
 *     quorate_sim_world_seek(world, 0);                                                       // 5. rewind it
 *     quorate_sim_world_free(world);
 *
 * docs/reference/scripts.md describes the syntax of scripts, actions, questions and predicates. Times and
 * durations are in microseconds. A string that a function returns is NUL-terminated, and is valid until the same
 * function is called again on that world or the world is freed.
 */
typedef struct quorate_sim_world quorate_sim_world;

/**
 * The state hash of a world at a `hash` line of its script.
 */
typedef struct quorate_sim_hash {
    /**
     * The line number, starting at 1.
     */
    uint64_t line;
    /**
     * The actual state hash. Scripts write it as 16 hexadecimal digits.
     */
    uint64_t hash;
} quorate_sim_hash;

/**
 * The result of running a script.
 */
typedef struct quorate_sim_report {
    /**
     * The steps and expectations that failed, as a NUL-terminated JSON array of {"line":LINE,"text":TEXT}. Line 0
     * means a failure of the run as a whole.
     */
    const char *failures;
    /**
     * The number of elements in the JSON array `failures`.
     */
    size_t failure_count;
    /**
     * A sentence about a script of an earlier release: that its failures may come from a change of the simulator, or
     * that its end cannot be compared with the saved one. It is NUL-terminated, and empty if there is none.
     */
    const char *notice;
    /**
     * The number of expectations that were checked.
     */
    uint64_t expectations;
    /**
     * The line number and the actual state hash for each `hash` line.
     */
    const struct quorate_sim_hash *hashes;
    /**
     * The number of elements in `hashes`.
     */
    size_t hash_count;
    /**
     * The state hash at the end.
     */
    uint64_t hash;
    /**
     * The time at the end, in microseconds.
     */
    uint64_t at;
    /**
     * The number of events processed by the end.
     */
    uint64_t events;
    /**
     * Whether the script ran without failures.
     */
    bool ok;
} quorate_sim_report;

/**
 * An output for a guest (an external program that is connected to a world).
 */
typedef struct quorate_sim_guest_output {
    /**
     * The connection's number, from quorate_sim_world_connect.
     */
    uint64_t link;
    /**
     * For QUORATE_SIM_DATA, the bytes that arrived. They are valid until the next quorate_sim_world_poll_guests.
     */
    const uint8_t *data;
    /**
     * The number of bytes at `data`. It is 0 for other kinds.
     */
    size_t len;
    /**
     * The kind of output: QUORATE_SIM_CONNECTED, QUORATE_SIM_DATA or QUORATE_SIM_CLOSED.
     */
    uint32_t kind;
} quorate_sim_guest_output;

/**
 * A point in a run: a time, a number of events and a number of actions. Several moments may have the same time.
 */
typedef struct quorate_sim_moment {
    /**
     * The time, in microseconds since the world began.
     */
    uint64_t at;
    /**
     * The number of events processed.
     */
    uint64_t events;
    /**
     * The number of actions applied.
     */
    uint64_t actions;
} quorate_sim_moment;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- The deterministic simulator, which takes and returns text. ---- */

/**
 * Creates a world from the `len` bytes of `script`, with its machines just started. Call quorate_sim_world_run to
 * execute the script's steps. Free the world with quorate_sim_world_free.
 *
 * Returns QUORATE_ERR_INVALID_SCRIPT, QUORATE_ERR_INVALID_CONFIG, or QUORATE_ERR_BROKEN_RULES_ABSENT if the script
 * breaks a rule and this build cannot. Unless `error` is NULL, the reason and its line number are then written to its
 * `cap` bytes, NUL-terminated. Returns QUORATE_ERR_INVALID_ARGUMENT if the script is not UTF-8.
 */
enum quorate_status quorate_sim_world_new(const uint8_t *script,
                                          size_t len,
                                          struct quorate_sim_world **world,
                                          char *error,
                                          size_t cap);

/**
 * Returns an independent copy of the world at the current moment, without its future. Free it with
 * quorate_sim_world_free.
 */
struct quorate_sim_world *quorate_sim_world_branch(const struct quorate_sim_world *world);

/**
 * Runs the world's script to its end, and writes the result to `report` unless that is NULL. A failed expectation
 * appears in the report, and is not an error of this call. The report's views are valid until the world's next run or
 * report.
 */
enum quorate_status quorate_sim_world_run(struct quorate_sim_world *world, struct quorate_sim_report *report);

/**
 * Runs the next line of the world's script, and writes its number to `line` unless that is NULL. A failure is added to
 * the report and does not stop the script. Returns QUORATE_NOTHING at the end of the script.
 */
enum quorate_status quorate_sim_world_run_line(struct quorate_sim_world *world,
                                               size_t *line);

/**
 * Writes the result of the script's lines that have run so far to `report`. Its views are valid until the world's next
 * run or report.
 */
enum quorate_status quorate_sim_world_report(struct quorate_sim_world *world,
                                             struct quorate_sim_report *report);

/**
 * Processes the next event or, after a seek backwards, replays the next action. Returns QUORATE_NOTHING if there is
 * none.
 */
enum quorate_status quorate_sim_world_step(struct quorate_sim_world *world);

/**
 * Runs until the time `at`, processing everything that is due by then.
 */
enum quorate_status quorate_sim_world_run_until(struct quorate_sim_world *world, uint64_t at);

/**
 * Runs for `duration` microseconds.
 */
enum quorate_status quorate_sim_world_run_for(struct quorate_sim_world *world, uint64_t duration);

/**
 * Runs until `predicate` holds, for at most `within` microseconds, and writes whether it holds to `holds`. The
 * predicate is written as in a script, such as "commit 1 == 3".
 *
 * Returns QUORATE_ERR_INVALID_QUESTION if the predicate cannot be parsed.
 */
enum quorate_status quorate_sim_world_until(struct quorate_sim_world *world,
                                            const char *predicate,
                                            uint64_t within,
                                            bool *holds);

/**
 * Applies an action, such as "crash 3", at the current moment. After a seek backwards, this discards the old future;
 * call quorate_sim_world_branch to try the action on a copy instead.
 *
 * Returns QUORATE_ERR_INVALID_SCRIPT if the action cannot be parsed, QUORATE_ERR_REFUSED if a machine rejects it, and
 * an error such as QUORATE_ERR_UNKNOWN_NODE if a machine, client or message is missing or in the wrong state.
 */
enum quorate_status quorate_sim_world_act(struct quorate_sim_world *world, const char *action);

/**
 * Connects a guest (an external program) to a machine, and writes the connection's number to `link`. `address` is the
 * machine's number or its simulated address, such as "1" or "10.0.0.1:6379".
 *
 * Returns QUORATE_ERR_UNKNOWN_NODE if there is no such machine, or QUORATE_ERR_INVALID_SCRIPT if the address is
 * invalid or this is a Raft world. `link` is then set to 0.
 */
enum quorate_status quorate_sim_world_connect(struct quorate_sim_world *world, const char *address, uint64_t *link);

/**
 * Writes a guest's bytes to a connection. They may be split at any point. Writes to a closed connection are ignored.
 * The world gets a stand-in for each password in them, so that its script has none. Servers and sentinels expect
 * RESP, and etcd members expect HTTP.
 *
 * Returns QUORATE_ERR_INVALID_SCRIPT if the connection was never opened.
 */
enum quorate_status quorate_sim_world_write(struct quorate_sim_world *world,
                                            uint64_t link,
                                            const uint8_t *data,
                                            size_t data_len);

/**
 * Closes a guest's connection. Returns QUORATE_ERR_INVALID_SCRIPT if it was never opened.
 */
enum quorate_status quorate_sim_world_disconnect(struct quorate_sim_world *world, uint64_t link);

/**
 * Runs for `least` microseconds, and then for up to `most` more while guests are waiting. Returns QUORATE_NEED_MORE if
 * they still are.
 *
 * A guest is waiting while it expects a reply that depends on no other guest, and for half a second after it was
 * refused.
 */
enum quorate_status quorate_sim_world_serve_guests(struct quorate_sim_world *world,
                                                   uint64_t least,
                                                   uint64_t most);

/**
 * Writes the next output for the guests to `output`. Returns QUORATE_NEED_MORE if there is none.
 */
enum quorate_status quorate_sim_world_poll_guests(struct quorate_sim_world *world,
                                                  struct quorate_sim_guest_output *output);

/**
 * Returns what became of the guests' commands.
 *
 * A lost write shows only after recovery, so this runs two copies of the world until they converge. In one, all
 * faults end now, and in the other after 30 seconds.
 *
 * `findings` is set to a JSON object with three arrays of sentences: "lost", "repeated" and "redirected".
 */
enum quorate_status quorate_sim_world_findings(struct quorate_sim_world *world, const char **findings);

/**
 * Seeks backwards or forwards to the time `at`. All events and actions up to that time are then in effect.
 *
 * It replays from a checkpoint. A world keeps one every 128 events, fewer in long runs, and takes no more beyond
 * about 8,000 writes or 180 cluster nodes, so seeking then takes longer.
 */
enum quorate_status quorate_sim_world_seek(struct quorate_sim_world *world, uint64_t at);

/**
 * Seeks backwards or forwards to the point at which `events` events have been processed, including the actions
 * applied there.
 */
enum quorate_status quorate_sim_world_seek_event(struct quorate_sim_world *world, uint64_t events);

/**
 * Writes the current moment to `moment`, for a later quorate_sim_world_seek_moment.
 */
enum quorate_status quorate_sim_world_moment(const struct quorate_sim_world *world,
                                             struct quorate_sim_moment *moment);

/**
 * Seeks to a moment from quorate_sim_world_moment.
 *
 * Returns QUORATE_ERR_NO_SUCH_MOMENT if it is from another branch and has more actions than were ever applied here.
 */
enum quorate_status quorate_sim_world_seek_moment(struct quorate_sim_world *world, struct quorate_sim_moment moment);

/**
 * Returns the virtual time, in microseconds since the world began.
 */
uint64_t quorate_sim_world_now(const struct quorate_sim_world *world);

/**
 * Returns the number of events processed.
 */
uint64_t quorate_sim_world_event_count(const struct quorate_sim_world *world);

/**
 * Returns a hash of the observable state. It is the same on every platform and in every language. It covers the
 * time, the machines, their disks, the messages in flight and the clients.
 */
uint64_t quorate_sim_world_state_hash(const struct quorate_sim_world *world);

/**
 * Answers a question as written in scenario scripts: `leader`, `commit 1`, `value 3 x`. `docs/reference/scripts.md`
 * lists all questions.
 *
 * Returns QUORATE_ERR_INVALID_QUESTION if the question is unknown or refers to something that does not exist.
 */
enum quorate_status quorate_sim_world_ask(struct quorate_sim_world *world, const char *question, const char **answer);

/**
 * Sets `view` to a JSON object of the current state, for drawing. It has the machines with their logs and timers, the
 * messages in flight, the cut links, the clients and the violated invariants.
 */
enum quorate_status quorate_sim_world_view(struct quorate_sim_world *world, const char **view);

/**
 * Sets `events` to a JSON array of the events recorded so far, without the first `start` of them.
 */
enum quorate_status quorate_sim_world_events(struct quorate_sim_world *world, size_t start, const char **events);

/**
 * Sets `diagram` to a text space-time diagram of the events between the times `from` and `to`. Time runs down, each
 * machine is a lane, and each arrow is a delivered message.
 */
enum quorate_status quorate_sim_world_diagram(struct quorate_sim_world *world,
                                              uint64_t from,
                                              uint64_t to,
                                              const char **diagram);

/**
 * Sets `violations` to a JSON array with the first violation of each invariant, including its witnesses.
 */
enum quorate_status quorate_sim_world_violations(struct quorate_sim_world *world, const char **violations);

/**
 * Sets `history` to a JSON array of the clients' operations and their outcomes.
 */
enum quorate_status quorate_sim_world_history(struct quorate_sim_world *world, const char **history);

/**
 * Sets `script` to a script that reproduces this run: the settings, and every action at its moment. A world that has
 * not advanced since it was created gives its original script.
 */
enum quorate_status quorate_sim_world_to_script(struct quorate_sim_world *world, const char **script);

/**
 * Writes the message of the last call that the world rejected to `buf`: at most `cap` bytes, NUL-terminated.
 *
 * Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
 * no error.
 */
size_t quorate_sim_world_error(const struct quorate_sim_world *world,
                               char *buf,
                               size_t cap);

/* ---- Lifecycle functions of quorate_sim_world. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_sim_world_free(struct quorate_sim_world *handle);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_SIM_H */
