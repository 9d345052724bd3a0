/* quorate_cluster_router with sockets around it, and a real cluster of six redis-servers on loopback: requests go on while slots move, with
 * some of their keys on either side, while a primary is killed, and while another stands still. Nothing that was acknowledged is lost. */
#include "router_client.h"
#include "../../c/check.h"

#include <netinet/in.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>

enum { NODES = 6, KEYS = 9, MOVING = 3, PATIENCE_MS = 60000 };

/* What may be read of a key: what was acknowledged last, up to what was tried last. */
typedef struct {
    char name[16];
    uint32_t slot;
    unsigned acknowledged, tried;
} counter;

typedef struct {
    pid_t pids[NODES];
    char folder[32];
    char ids[NODES][41];
    quorate_cluster_address addresses[NODES];
    client admin; /* connections alone */
    client client;
    counter counters[KEYS];
    int victim; /* whose writes count only once a replica has them; -1: nobody's */
    unsigned writes, unknown;
} cluster;

/* Returns a socket that is bound to a loopback port, or -1. */
static int bound_socket(int type, int port) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons((uint16_t)port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int fd = socket(AF_INET, type, 0);
    if (bind(fd, (struct sockaddr *)&address, sizeof address) == 0) {
        return fd;
    }
    close(fd);
    return -1;
}

static bool is_free(int port) {
    int fd = bound_socket(SOCK_STREAM, port);
    return fd >= 0 && close(fd) == 0;
}

/* Returns a port that stays free, as does its cluster bus port. Both are below the range of outgoing connections, and a
 * UDP socket reserves the port against other test processes, as in `free_port` of the Python tests. */
static uint16_t free_port(void) {
    for (uint16_t port = 19400; port < 22700; port++) {
        int mark = bound_socket(SOCK_DGRAM, port);
        if (mark < 0) {
            continue;
        }
        if (is_free(port) && is_free(port + 10000)) {
            return port;
        }
        close(mark);
    }
    puts("no port is free");
    exit(1);
}

static pid_t start_server(const char *folder, uint16_t port) {
    char own[64], number[8];
    pid_t pid;
    snprintf(own, sizeof own, "%s/%u", folder, port);
    snprintf(number, sizeof number, "%u", port);
    CHECK_INT(mkdir(own, 0700), 0);
    pid = fork();
    if (pid == 0) {
        execlp("redis-server", "redis-server", "--port", number, "--bind", "127.0.0.1", "--dir", own, "--save", "", "--appendonly", "no",
               "--cluster-enabled", "yes", "--cluster-config-file", "nodes.conf", "--cluster-node-timeout", "1000",
               "--cluster-replica-validity-factor", "0", "--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "1",
               "--loglevel", "warning", (char *)NULL);
        _exit(1);
    }
    return pid;
}

/* Says a command to one node. The reply is valid until the next to that node. */
static quorate_resp_value tell(cluster *it, const quorate_cluster_address *node, const quorate_bytes *args, size_t count) {
    connection *link = connect_to(&it->admin, node, false);
    quorate_buffer *buffer = quorate_buffer_new();
    quorate_bytes wire;
    quorate_resp_value reply;
    memset(&reply, 0, sizeof reply);
    quorate_resp_encode_command(args, count, buffer);
    quorate_buffer_bytes(buffer, &wire);
    if (link != NULL && (!write_all(link, wire) || !receive(link, &reply))) {
        disconnect(&it->admin, link);
    }
    quorate_buffer_free(buffer);
    return reply;
}

static quorate_resp_value tell_words(cluster *it, const quorate_cluster_address *node, const char *first, const char *second) {
    quorate_bytes args[2] = {bytes_of(first), bytes_of(second)};
    return tell(it, node, args, 2);
}

/* What a node says in CLUSTER NODES; NULL if it says nothing. */
static quorate_cluster_map *view(cluster *it, int node) {
    quorate_cluster_map *map = NULL;
    quorate_resp_value reply = tell_words(it, &it->addresses[node], "CLUSTER", "NODES");
    quorate_cluster_map_from_nodes(reply.data, reply.len, it->addresses[node], &map, NULL, 0);
    return map;
}

/* Waits until all nodes take the cluster to be well, and know each other. */
static void settle(cluster *it) {
    uint64_t end = now_ms() + PATIENCE_MS;
    size_t well = 0;
    while (well < NODES && now_ms() < end) {
        const struct timespec pause = {0, 25000000};
        int node;
        for (well = 0, node = 0; node < NODES; node++) {
            quorate_cluster_map *map = it->pids[node] > 0 ? view(it, node) : NULL;
            const quorate_cluster_map_node *nodes = NULL;
            quorate_cluster_coverage coverage = {0};
            size_t count = 0, online = 0, replicas = 0, at;
            bool ok = false;
            quorate_cluster_map_nodes(map, &nodes, &count);
            quorate_cluster_map_coverage(map, &coverage);
            for (at = 0; at < count; at++) {
                online += nodes[at].health == QUORATE_CLUSTER_ONLINE;
                replicas += nodes[at].role == QUORATE_CLUSTER_REPLICA;
            }
            quorate_cluster_map_free(map);
            if (map != NULL) {
                quorate_resp_value info = tell_words(it, &it->addresses[node], "CLUSTER", "INFO");
                ok = info.len > 16 && memcmp(info.data, "cluster_state:ok", 16) == 0;
            }
            ok = ok && replicas == NODES / 2;
            well += ok && online == NODES && coverage.assigned == QUORATE_CLUSTER_SLOTS && coverage.unserved == 0;
        }
        nanosleep(&pause, NULL);
    }
    CHECK(well == NODES);
}

static int owner(cluster *it, uint32_t slot) {
    quorate_cluster_map *map = quorate_cluster_router_map(it->client.router);
    const quorate_cluster_map_node *node = quorate_cluster_map_node_for_slot(map, slot);
    int at = NODES;
    while (node != NULL && --at >= 0 && it->addresses[at].port != node->address.port) {
    }
    quorate_cluster_map_free(map);
    return node == NULL ? -1 : at;
}

/* Whether a replica has what was written over the client's connection to a node. */
static bool replicated(cluster *it, int node) {
    connection *link = connect_to(&it->client, &it->addresses[node], false);
    quorate_resp_value reply;
    return link != NULL && ask(link, "*3\r\n$4\r\nWAIT\r\n$1\r\n1\r\n$3\r\n500\r\n", &reply) && reply.integer >= 1;
}

static void check_read(const counter *of, const quorate_resp_value *value) {
    unsigned seen = quorate_resp_is_null(value) ? 0 : (unsigned)strtoul((const char *)value->data, NULL, 10);
    CHECK(!quorate_resp_is_error(value));
    if (seen < of->acknowledged || seen > of->tried) {
        printf("%s: %u was read, %u acknowledged, %u tried\n", of->name, seen, of->acknowledged, of->tried);
        CHECK(!"nothing that was acknowledged is lost");
    }
}

static void write_and_read(cluster *it, counter *of) {
    char number[12];
    quorate_bytes set[3], get[2];
    quorate_resp_command commands[2];
    quorate_cluster_done done;
    uint64_t request = 0;
    snprintf(number, sizeof number, "%u", ++of->tried);
    set[0] = bytes_of("SET"), set[1] = get[1] = bytes_of(of->name), set[2] = bytes_of(number), get[0] = bytes_of("GET");
    if (of->tried % 4 == 0) {
        commands[0].args = set, commands[0].count = 3, commands[1].args = get, commands[1].count = 2;
        CHECK_STATUS(quorate_cluster_router_submit_transaction(it->client.router, commands, 2, now_ms(), &request), QUORATE_OK);
        done = finish(&it->client, request);
        CHECK(done.status != QUORATE_OK || done.reply.value.elements == 2);
    } else {
        done = call(&it->client, set, 3);
        CHECK(done.status != QUORATE_OK || !quorate_resp_is_error(&done.reply.value));
    }
    it->writes++;
    if (done.status != QUORATE_OK) {
        CHECK_STATUS(done.status, QUORATE_ERR_UNKNOWN_OUTCOME);
        it->unknown++;
    } else if (it->victim < 0 || owner(it, of->slot) != it->victim || replicated(it, it->victim)) {
        of->acknowledged = of->tried;
    }
    done = call(&it->client, get, 2);
    CHECK_STATUS(done.status, QUORATE_OK);
    check_read(of, &done.reply.value);
}

/* Each key is written and read, and then all are read in one command. */
static void traffic(cluster *it) {
    quorate_bytes mget[KEYS + 1];
    quorate_resp_cursor cursor;
    quorate_resp_value value;
    quorate_cluster_done done;
    int at;
    mget[0] = bytes_of("MGET");
    for (at = 0; at < KEYS; at++) {
        write_and_read(it, &it->counters[at]);
        mget[at + 1] = bytes_of(it->counters[at].name);
    }
    done = call(&it->client, mget, KEYS + 1);
    CHECK_STATUS(done.status, QUORATE_OK);
    CHECK_STATUS(quorate_resp_children(done.reply.decoder, &done.reply.value, &cursor), QUORATE_OK);
    for (at = 0; at < KEYS && quorate_resp_next(done.reply.decoder, &cursor, &value) == QUORATE_OK; at++) {
        check_read(&it->counters[at], &value);
    }
    CHECK_INT(at, KEYS);
}

/* Moves a few keys of a slot, and says whether there were any. */
static bool migrate_some(cluster *it, uint32_t moving, const quorate_cluster_address *from, const quorate_cluster_address *to) {
    char slot[8], port[8];
    quorate_bytes args[12] = {bytes_of("CLUSTER"), bytes_of("GETKEYSINSLOT"), {NULL, 0}, bytes_of("5")};
    quorate_resp_value keys, key;
    quorate_resp_cursor cursor;
    size_t count = 7;
    snprintf(slot, sizeof slot, "%u", moving);
    snprintf(port, sizeof port, "%u", to->port);
    args[2] = bytes_of(slot);
    keys = tell(it, from, args, 4);
    if (keys.elements == 0) {
        return false;
    }
    const quorate_resp_decoder *decoder = connect_to(&it->admin, from, false)->decoder;
    args[0] = bytes_of("MIGRATE"), args[1] = bytes_of(to->host), args[2] = bytes_of(port), args[3] = bytes_of("");
    args[4] = bytes_of("0"), args[5] = bytes_of("5000"), args[6] = bytes_of("KEYS");
    quorate_resp_children(decoder, &keys, &cursor);
    while (quorate_resp_next(decoder, &cursor, &key) == QUORATE_OK) {
        args[count].data = key.data;
        args[count++].len = key.len;
    }
    key = tell(it, from, args, count);
    CHECK_BYTES(key.data, key.len, "OK");
    return true;
}

/* Tells a node the state of a slot. The client then goes on. */
static void set_slot(cluster *it, int node, uint32_t slot, const char *state, int peer) {
    char number[8];
    snprintf(number, sizeof number, "%u", slot);
    quorate_bytes args[5] = {bytes_of("CLUSTER"), bytes_of("SETSLOT"), bytes_of(number), bytes_of(state), bytes_of(it->ids[peer])};
    quorate_resp_value reply = tell(it, &it->addresses[node], args, 5);
    CHECK_BYTES(reply.data, reply.len, "OK");
    traffic(it);
}

/* The new owner is told first, so that the client is not sent in a circle. */
static void move_slot(cluster *it, uint32_t slot, int from, int to) {
    set_slot(it, to, slot, "IMPORTING", from);
    set_slot(it, from, slot, "MIGRATING", to);
    while (migrate_some(it, slot, &it->addresses[from], &it->addresses[to])) {
        traffic(it);
    }
    set_slot(it, to, slot, "NODE", to);
    set_slot(it, from, slot, "NODE", to);
    set_slot(it, owner(it, 10924), slot, "NODE", to);
}

/* Returns false if a server does not start. Its log is in the output. */
static bool start(cluster *it) {
    char create[256] = "redis-cli --cluster create";
    int node;
    strcpy(it->folder, "/tmp/quorate-live-c-XXXXXX");
    CHECK(mkdtemp(it->folder) != NULL);
    for (node = 0; node < NODES; node++) {
        it->addresses[node].host = "127.0.0.1";
        it->addresses[node].port = free_port();
        it->pids[node] = start_server(it->folder, it->addresses[node].port);
    }
    for (node = 0; node < NODES; node++) {
        uint64_t end = now_ms() + PATIENCE_MS;
        quorate_resp_value id;
        while ((id = tell_words(it, &it->addresses[node], "CLUSTER", "MYID")).len != 40 && now_ms() < end) {
            const struct timespec pause = {0, 25000000};
            nanosleep(&pause, NULL);
        }
        CHECK_INT(id.len, 40);
        if (id.len != 40) {
            return false;
        }
        memcpy(it->ids[node], id.data, id.len);
        snprintf(create + strlen(create), sizeof create - strlen(create), " 127.0.0.1:%u", it->addresses[node].port);
    }
    CHECK_INT(system(strcat(create, " --cluster-replicas 1 --cluster-yes >/dev/null")), 0);
    settle(it);
    return true;
}

static void stop(cluster *it) {
    char command[64];
    int node;
    client_close(&it->client);
    client_close(&it->admin);
    for (node = 0; node < NODES; node++) {
        if (it->pids[node] > 0) {
            kill(it->pids[node], SIGKILL);
            waitpid(it->pids[node], NULL, 0);
        }
    }
    snprintf(command, sizeof command, "rm -r %s", it->folder);
    CHECK_INT(system(command), 0);
}

/* Replaces the client with one that knows one node, and asks for the map at most once in `refresh_every_ms`. */
static void connect_client(cluster *it, uint64_t refresh_every_ms) {
    quorate_cluster_router_config config;
    client_close(&it->client);
    memset(&it->client, 0, sizeof it->client);
    quorate_cluster_router_config_init(&config, &it->addresses[5], 1);
    /* A failover takes seconds on a busy machine; whoever waits for one has to have the patience. */
    config.max_retries = 120;
    config.refresh_every_ms = refresh_every_ms;
    CHECK_STATUS(quorate_cluster_router_new(&config, &it->client.router, NULL, 0), QUORATE_OK);
    CHECK_STATUS(quorate_cluster_router_set_answer_timeout(it->client.router, 2000), QUORATE_OK);
}

/* The keys lie in slots of all three primaries; of those that will move, there are many more. */
static void create_keys(cluster *it) {
    quorate_bytes set[3];
    int at, more;
    for (at = 0; at < KEYS; at++) {
        char tag[QUORATE_CLUSTER_TAG_SIZE];
        it->counters[at].slot = (uint32_t)(at % 3 * 5462 + at / 3);
        quorate_cluster_tag_for_slot(it->counters[at].slot, tag, sizeof tag);
        snprintf(it->counters[at].name, sizeof it->counters[at].name, "{%s}", tag);
        for (more = 0; more < 12; more++) {
            char name[24];
            snprintf(name, sizeof name, "{%s}%d", tag, more);
            set[0] = bytes_of("SET"), set[1] = bytes_of(name), set[2] = bytes_of("x");
            CHECK_STATUS(call(&it->client, set, 3).status, QUORATE_OK);
        }
    }
}

/* How often a node answered with an error (INFO errorstats). */
static unsigned answered(cluster *it, int node, const char *error) {
    char text[4096], name[40];
    const char *found;
    quorate_resp_value info = tell_words(it, &it->addresses[node], "INFO", "errorstats");
    snprintf(text, sizeof text, "%.*s", (int)info.len, (const char *)info.data);
    snprintf(name, sizeof name, "errorstat_%s:count=", error);
    found = strstr(text, name);
    return found == NULL ? 0 : (unsigned)strtoul(found + strlen(name), NULL, 10);
}

/* Slots go to another primary and back, step by step. */
static void reshard(cluster *it) {
    int from = owner(it, 0), to = owner(it, 5462), at;
    for (at = 0; at < 2 * MOVING; at++) {
        uint32_t slot = (uint32_t)(at % MOVING);
        int target = at < MOVING ? to : from;
        move_slot(it, slot, at < MOVING ? from : to, target);
        CHECK_INT(owner(it, slot), target);
    }
    CHECK_INT(it->unknown, 0);
    /* The client was sent elsewhere, for one command and for good. */
    CHECK(answered(it, from, "ASK") >= MOVING && answered(it, from, "MOVED") >= MOVING);
    printf("           %u ASK, %u MOVED of one node\n", answered(it, from, "ASK"), answered(it, from, "MOVED"));
}

/* A primary goes: by SIGKILL it is gone, by SIGSTOP it takes what is written to it and answers nothing. */
static void lose(cluster *it, uint32_t slot, int how) {
    uint64_t end = now_ms() + PATIENCE_MS;
    int round;
    it->victim = owner(it, slot);
    for (round = 0; round < 5; round++) {
        traffic(it);
    }
    kill(it->pids[it->victim], how);
    do {
        traffic(it);
    } while (owner(it, slot) == it->victim && now_ms() < end);
    CHECK(owner(it, slot) != it->victim);
    for (round = 0; round < 5; round++) {
        traffic(it);
    }
    if (how == SIGSTOP) {
        kill(it->pids[it->victim], SIGKILL);
    }
    waitpid(it->pids[it->victim], NULL, 0);
    it->pids[it->victim] = 0;
}

int main(void) {
    static cluster it;
    uint64_t begun = now_ms();
    it.victim = -1;
    signal(SIGPIPE, SIG_IGN);
    if (!start(&it)) {
        stop(&it);
        return check_report();
    }
    /* Without a second map, only MOVED can tell this client of a slot's new owner. */
    connect_client(&it, 3600000);
    create_keys(&it);
    printf("%6u ms: the cluster stands\n", (unsigned)(now_ms() - begun));
    reshard(&it);
    printf("%6u ms: %u writes while slots moved\n", (unsigned)(now_ms() - begun), it.writes);
    connect_client(&it, 200);
    traffic(&it);
    lose(&it, 5462, SIGKILL);
    printf("%6u ms: %u writes, of which %u have an outcome that nobody knows\n", (unsigned)(now_ms() - begun), it.writes, it.unknown);
    lose(&it, 10924, SIGSTOP);
    printf("%6u ms: %u writes, of which %u have an outcome that nobody knows\n", (unsigned)(now_ms() - begun), it.writes, it.unknown);
    /* One at a time is under way when a primary goes. */
    CHECK(it.unknown <= 2);
    stop(&it);
    return check_report();
}
