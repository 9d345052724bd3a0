/*
 * Simulated worlds: text in, text out.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * See <quorate/common.h> for the rules that apply to all functions.
 *
 * Simulated worlds: text in, text out.
 *     quorate_sim_world_new - Makes a world from the `len` bytes of a script, whose machines have just started;
 *         quorate_sim_world_run carries the script out.
 *     quorate_sim_world_branch - Another world that is the same up to here and knows of no future.
 *     quorate_sim_world_run - Carries out the script to its end.
 *     quorate_sim_world_run_line - Carries out the next line of the script.
 *     quorate_sim_world_report - How the script went, as far as it was carried out.
 *     quorate_sim_world_step - Lets the next thing happen: an event, or an action that was done at this point before.
 *     quorate_sim_world_run_until - Goes on until the time `at`: everything that is due by then happens.
 *     quorate_sim_world_run_for - Goes on for so many microseconds.
 *     quorate_sim_world_until - Goes on until a predicate holds, such as "commit 1 == 3", for `within` microseconds
 *         at the most.
 *     quorate_sim_world_act - Does something to the world, now, such as "crash 3".
 *     quorate_sim_world_connect - Connects a program of yours to a machine, "1" or "10.0.0.1:6379", and says what the
 *         connection is called.
 *     quorate_sim_world_write - Writes to a connection: RESP, or HTTP to etcd.
 *     quorate_sim_world_disconnect - Closes a connection.
 *     quorate_sim_world_serve_guests - Lets `least` microseconds pass, and up to `most` more while guests wait for
 *         the world.
 *     quorate_sim_world_poll_guests - The next thing that has come to a guest, or QUORATE_NEED_MORE.
 *     quorate_sim_world_findings - The commands of guests that went wrong, as JSON: arrays of sentences named "lost",
 *         "repeated" and "redirected".
 *     quorate_sim_world_seek - Goes to a time, back or on: everything that was due by then has happened, and every
 *         action until then was done.
 *     quorate_sim_world_seek_event - Goes to where so many events were processed, back or on, and every action until
 *         then was done.
 *     quorate_sim_world_moment - This moment.
 *     quorate_sim_world_seek_moment - Goes to a moment that was, as quorate_sim_world_moment named it.
 *     quorate_sim_world_now - The time, in microseconds since the world began.
 *     quorate_sim_world_event_count - How many events were processed.
 *     quorate_sim_world_state_hash - A hash of the state: time, machines, disks, messages in flight, clients.
 *     quorate_sim_world_ask - Answers what scripts ask, such as "leader" or "commit 1".
 *     quorate_sim_world_view - All that a drawing of this moment needs, as a JSON object: the machines with their
 *         logs and timers, the messages in flight, the links that are cut, the clients, what does not hold.
 *     quorate_sim_world_events - What happened, from the event record `start` on, counted from 0, as a JSON array.
 *     quorate_sim_world_diagram - What happened between two times, as a space-time diagram in text: time runs down,
 *         each machine is a lane, an arrow is a message that arrives.
 *     quorate_sim_world_violations - The invariants that do not hold, with their witnesses, as a JSON array.
 *     quorate_sim_world_history - What clients asked and were answered, as a JSON array.
 *     quorate_sim_world_to_script - A script that makes the same run: the settings, and every action at its moment.
 *     quorate_sim_world_error - Writes why the latest call was refused: at most `cap` bytes, ended by NUL.
 *
 * Lifecycle functions of quorate_sim_world.
 *     quorate_sim_world_free - Frees `handle`, which invalidates every view that it returned.
 */

#ifndef QUORATE_SIM_H
#define QUORATE_SIM_H

#include "common.h"
/**
 * A microsecond: times of a world are whole numbers of it.
 */
#define QUORATE_SIM_MICROSECOND 1

/**
 * A millisecond.
 */
#define QUORATE_SIM_MILLISECOND 1000

/**
 * A second.
 */
#define QUORATE_SIM_SECOND 1000000

/**
 * The connection stands.
 */
#define QUORATE_SIM_CONNECTED 1

/**
 * Bytes came over it.
 */
#define QUORATE_SIM_DATA 2

/**
 * The machine has closed or refused it.
 */
#define QUORATE_SIM_CLOSED 3

/**
 * A seeded world of many machines: their disks, a network, clients and a virtual clock. Nothing in it is left to chance but what
 * its seed decides: the same script gives the same run, in every language.
 *
 *     static const char script[] = "raft\nnodes 3\nseed 7\n";
 *     quorate_sim_world *world;
 *     const char *leader;
 *     bool holds;
 *     quorate_sim_world_new((const uint8_t *)script, sizeof script - 1, &world, NULL, 0);    // 1. make it
 *     quorate_sim_world_until(world, "leader != none", QUORATE_SIM_SECOND, &holds);           // 2. let time pass
 *     quorate_sim_world_act(world, "partition 1 | 2 3");                                      // 3. do things to it
 *     quorate_sim_world_ask(world, "leader", &leader);                                        // 4. and ask
 *     quorate_sim_world_seek(world, 0);                                                       // or go back
 *     quorate_sim_world_free(world);
 *
 * Scripts, actions, questions and predicates are text, as docs/scripts.md has them. Texts that a world hands out are
 * ended by NUL, and valid until the same function is called again on that world, or until it is freed.
 */
typedef struct quorate_sim_world quorate_sim_world;

/**
 * The hash of a world's state at one line of its script.
 */
typedef struct quorate_sim_hash {
    /**
     * The line, from 1 on.
     */
    uint64_t line;
    /**
     * The hash that was found. Scripts write it as 16 hexadecimal digits.
     */
    uint64_t hash;
} quorate_sim_hash;

/**
 * How a script went, as far as it was carried out.
 */
typedef struct quorate_sim_report {
    /**
     * What was not as expected, as a JSON array of {"line":LINE,"text":TEXT}; line 0 is about the whole. Ended by NUL.
     */
    const char *failures;
    /**
     * How many that are.
     */
    size_t failure_count;
    /**
     * How many expectations were looked at.
     */
    uint64_t expectations;
    /**
     * The hashes that the script asks for, in its order.
     */
    const struct quorate_sim_hash *hashes;
    /**
     * How many hashes.
     */
    size_t hash_count;
    /**
     * The hash of the state at the end.
     */
    uint64_t hash;
    /**
     * When that is, in microseconds.
     */
    uint64_t at;
    /**
     * After how many events.
     */
    uint64_t events;
    /**
     * Whether all was as expected.
     */
    bool ok;
} quorate_sim_report;

/**
 * What comes to a guest.
 */
typedef struct quorate_sim_guest_output {
    /**
     * The connection.
     */
    uint64_t link;
    /**
     * The bytes, valid until the next quorate_sim_world_poll_guests.
     */
    const uint8_t *data;
    /**
     * How many.
     */
    size_t len;
    /**
     * QUORATE_SIM_CONNECTED, QUORATE_SIM_DATA or QUORATE_SIM_CLOSED.
     */
    uint32_t kind;
} quorate_sim_guest_output;

/**
 * A moment of a world. Several may share a time.
 */
typedef struct quorate_sim_moment {
    /**
     * When, in microseconds.
     */
    uint64_t at;
    /**
     * How many events had been processed.
     */
    uint64_t events;
    /**
     * How many actions had been done.
     */
    uint64_t actions;
} quorate_sim_moment;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Simulated worlds: text in, text out. ---- */

/**
 * Makes a world from the `len` bytes of a script, whose machines have just started; quorate_sim_world_run carries the script out.
 * Free it with quorate_sim_world_free.
 *
 * QUORATE_ERR_INVALID_SCRIPT, QUORATE_ERR_INVALID_CONFIG or QUORATE_ERR_BROKEN_RULES_ABSENT, for a script about rules that this
 * build keeps; the reason, with the line, is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL.
 * QUORATE_ERR_INVALID_ARGUMENT if the bytes are not UTF-8.
 */
enum quorate_status quorate_sim_world_new(const uint8_t *script,
                                          size_t len,
                                          struct quorate_sim_world **world,
                                          char *error,
                                          size_t cap);

/**
 * Another world that is the same up to here and knows of no future. Free it with quorate_sim_world_free. NULL on misuse.
 */
struct quorate_sim_world *quorate_sim_world_branch(const struct quorate_sim_world *world);

/**
 * Carries out the script to its end. `report`, unless it is NULL, becomes how it went; its views are valid until the next run or
 * report of the world. What is not as expected is no error of this call.
 */
enum quorate_status quorate_sim_world_run(struct quorate_sim_world *world,
                                          struct quorate_sim_report *report);

/**
 * Carries out the next line of the script. `line`, unless it is NULL, becomes its number. QUORATE_NOTHING at the end. What is not as expected
 * stands in the report, and the script goes on.
 */
enum quorate_status quorate_sim_world_run_line(struct quorate_sim_world *world,
                                               size_t *line);

/**
 * How the script went, as far as it was carried out. Views as of quorate_sim_world_run.
 */
enum quorate_status quorate_sim_world_report(struct quorate_sim_world *world, struct quorate_sim_report *report);

/**
 * Lets the next thing happen: an event, or an action that was done at this point before. QUORATE_NOTHING if there is none.
 */
enum quorate_status quorate_sim_world_step(struct quorate_sim_world *world);

/**
 * Goes on until the time `at`: everything that is due by then happens.
 */
enum quorate_status quorate_sim_world_run_until(struct quorate_sim_world *world, uint64_t at);

/**
 * Goes on for so many microseconds.
 */
enum quorate_status quorate_sim_world_run_for(struct quorate_sim_world *world, uint64_t duration);

/**
 * Goes on until a predicate holds, such as "commit 1 == 3", for `within` microseconds at the most. `holds` becomes whether it
 * does. QUORATE_ERR_INVALID_SCRIPT or QUORATE_ERR_INVALID_QUESTION for one that cannot be read.
 */
enum quorate_status quorate_sim_world_until(struct quorate_sim_world *world,
                                            const char *predicate,
                                            uint64_t within,
                                            bool *holds);

/**
 * Does something to the world, now, such as "crash 3". If it went back in time, the future that it came from is gone; a branch
 * keeps it.
 *
 * The status says what the action needs and does not find, such as QUORATE_ERR_UNKNOWN_NODE; QUORATE_ERR_REFUSED is what a
 * machine said of it.
 */
enum quorate_status quorate_sim_world_act(struct quorate_sim_world *world,
                                          const char *action);

/**
 * Connects a program of yours to a machine, "1" or "10.0.0.1:6379", and says what the connection is called.
 */
enum quorate_status quorate_sim_world_connect(struct quorate_sim_world *world, const char *address, uint64_t *link);

/**
 * Writes to a connection: RESP, or HTTP to etcd.
 */
enum quorate_status quorate_sim_world_write(struct quorate_sim_world *world,
                                            uint64_t link,
                                            const uint8_t *data,
                                            size_t data_len);

/**
 * Closes a connection.
 */
enum quorate_status quorate_sim_world_disconnect(struct quorate_sim_world *world, uint64_t link);

/**
 * Lets `least` microseconds pass, and up to `most` more while guests wait for the world. QUORATE_NEED_MORE if they still wait.
 */
enum quorate_status quorate_sim_world_serve_guests(struct quorate_sim_world *world,
                                                   uint64_t least,
                                                   uint64_t most);

/**
 * The next thing that has come to a guest, or QUORATE_NEED_MORE.
 */
enum quorate_status quorate_sim_world_poll_guests(struct quorate_sim_world *world,
                                                  struct quorate_sim_guest_output *output);

/**
 * The commands of guests that went wrong, as JSON: arrays of sentences named "lost", "repeated" and "redirected".
 */
enum quorate_status quorate_sim_world_findings(struct quorate_sim_world *world, const char **findings);

/**
 * Goes to a time, back or on: everything that was due by then has happened, and every action until then was done.
 */
enum quorate_status quorate_sim_world_seek(struct quorate_sim_world *world, uint64_t at);

/**
 * Goes to where so many events were processed, back or on, and every action until then was done.
 */
enum quorate_status quorate_sim_world_seek_event(struct quorate_sim_world *world, uint64_t events);

/**
 * This moment.
 */
enum quorate_status quorate_sim_world_moment(const struct quorate_sim_world *world,
                                             struct quorate_sim_moment *moment);

/**
 * Goes to a moment that was, as quorate_sim_world_moment named it. QUORATE_ERR_NO_SUCH_MOMENT for one of another branch, in
 * which more was done than was ever done here.
 */
enum quorate_status quorate_sim_world_seek_moment(struct quorate_sim_world *world,
                                                  struct quorate_sim_moment moment);

/**
 * The time, in microseconds since the world began. 0 on misuse.
 */
uint64_t quorate_sim_world_now(const struct quorate_sim_world *world);

/**
 * How many events were processed. 0 on misuse.
 */
uint64_t quorate_sim_world_event_count(const struct quorate_sim_world *world);

/**
 * A hash of the state: time, machines, disks, messages in flight, clients. The same in every language. 0 on misuse.
 */
uint64_t quorate_sim_world_state_hash(const struct quorate_sim_world *world);

/**
 * Answers what scripts ask, such as "leader" or "commit 1". QUORATE_ERR_INVALID_QUESTION for one that is not known, or is about
 * what is not there.
 */
enum quorate_status quorate_sim_world_ask(struct quorate_sim_world *world,
                                          const char *question,
                                          const char **answer);

/**
 * All that a drawing of this moment needs, as a JSON object: the machines with their logs and timers, the messages in flight,
 * the links that are cut, the clients, what does not hold.
 */
enum quorate_status quorate_sim_world_view(struct quorate_sim_world *world,
                                           const char **view);

/**
 * What happened, from the event record `start` on, counted from 0, as a JSON array.
 */
enum quorate_status quorate_sim_world_events(struct quorate_sim_world *world, size_t start, const char **events);

/**
 * What happened between two times, as a space-time diagram in text: time runs down, each machine is a lane, an arrow is a
 * message that arrives.
 */
enum quorate_status quorate_sim_world_diagram(struct quorate_sim_world *world,
                                              uint64_t from,
                                              uint64_t to,
                                              const char **diagram);

/**
 * The invariants that do not hold, with their witnesses, as a JSON array.
 */
enum quorate_status quorate_sim_world_violations(struct quorate_sim_world *world, const char **violations);

/**
 * What clients asked and were answered, as a JSON array.
 */
enum quorate_status quorate_sim_world_history(struct quorate_sim_world *world, const char **history);

/**
 * A script that makes the same run: the settings, and every action at its moment.
 */
enum quorate_status quorate_sim_world_to_script(struct quorate_sim_world *world, const char **script);

/**
 * Writes why the latest call was refused: at most `cap` bytes, ended by NUL. Returns the length of the whole text without the
 * NUL, as snprintf does. 0, and nothing written, when none was, or on misuse.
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
