// kvload is a load generator for etcd (gRPC) or an HTTP key-value store on loopback. Both targets use the
// same workload, event loop and statistics. The ../kv-load script builds and runs it; see ../README.md.
#define _GNU_SOURCE
#include <getopt.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "load.h"

enum phase { WARMING_UP, MEASURING };
enum { ERROR_TEXT_BYTES = 300, GRPC_CLIENTS_PER_CONNECTION = 16, RATE_MAX = 100000 };
enum { VALUE_BYTES_MAX = 100000, VALUE_BYTES_MAX_ELSEWHERE = 4000 }; // the lower limit applies to batches and gRPC
enum { BATCH_OVERHEAD_BYTES = 64 }; // an upper bound of the bytes that a batch needs for each key besides its value
static const uint64_t FILL_LIMIT_NANOS = 300ull * 1000 * 1000 * 1000;
static const char *const TARGETS[] = {"http", "etcd-grpc"};
static const char *const OPERATIONS[] = {"put", "get", "mixed", "batch", "fill", "batch-get"};

struct settings settings = {.target = TARGET_HTTP,
                            .operation = OPERATION_PUT,
                            .path_prefix = "/keys/",
                            .get_query = "",
                            .clients = 1,
                            .keys = 100000,
                            .value_bytes = 256,
                            .batch_keys = 10,
                            .batch_stride = 1,
                            .read_percent = 90,
                            .warmup_seconds = 2,
                            .seconds = 5};

static volatile sig_atomic_t told_to_end;
static enum phase phase;
static uint64_t phase_started_nanos;
static struct account account_before;
static char material[MATERIAL_BYTES];
static char first_error[ERROR_TEXT_BYTES];
static uint32_t fill_next;
static uint32_t fill_done;

uint64_t now_nanos(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (uint64_t)time.tv_sec * 1000000000ull + (uint64_t)time.tv_nsec;
}

uint64_t next_random(uint64_t *seed) {
    *seed ^= *seed << 13;
    *seed ^= *seed >> 7;
    *seed ^= *seed << 17;
    return *seed;
}

const char *value_material(uint64_t *seed) {
    return material + next_random(seed) % (uint64_t)(MATERIAL_BYTES - settings.value_bytes);
}

void key_text(uint32_t key, char *target) {
    target[0] = 'k';
    for (int i = KEY_BYTES - 1; i > 0; i--) {
        target[i] = (char)('0' + key % 10);
        key /= 10;
    }
}

void note_error(const char *text, size_t length) {
    if (first_error[0]) {
        return;
    }
    for (size_t i = 0; i < length && i < ERROR_TEXT_BYTES - 1; i++) {
        bool harmless = text[i] >= ' ' && text[i] != '"' && text[i] != '\\' && text[i] != 127;
        first_error[i] = harmless ? text[i] : ' ';
    }
}

static void schedule_next(struct client *client) { client->due_nanos += settings.pace_nanos * (uint64_t)settings.clients; }

void client_start(struct client *client) {
    if (client->waiting || client->connection->state != OPEN || client->connection->leaving) {
        return;
    }
    if (settings.pace_nanos) {
        // Drop the warmup's backlog, which would otherwise count as latency.
        while (client->due_nanos < phase_started_nanos) {
            schedule_next(client);
        }
        if (now_nanos() < client->due_nanos) {
            return;
        }
    }
    if (settings.operation == OPERATION_FILL) {
        if (!client->repeat && fill_next >= settings.keys) {
            return;
        }
        if (!client->repeat) {
            client->key = fill_next;
            fill_next += settings.batch_keys;
        }
        client->is_put = true;
    } else {
        bool reads = settings.operation == OPERATION_GET || settings.operation == OPERATION_BATCH_GET ||
                     (settings.operation == OPERATION_MIXED &&
                      next_random(&client->seed) % 100 < (uint64_t)settings.read_percent);
        client->is_put = !reads;
        client->key = (uint32_t)(next_random(&client->seed) % settings.keys);
    }
    client->repeat = false;
    client->waiting = true;
    client->started_nanos = now_nanos();
    if (settings.target == TARGET_ETCD_GRPC) {
        grpc_send(client);
    } else {
        http_send(client);
    }
}

bool sends_batches(void) {
    return settings.operation == OPERATION_BATCH || settings.operation == OPERATION_FILL || settings.operation == OPERATION_BATCH_GET;
}

void count_error(void) { statistics.errors += phase == MEASURING; }

void client_lost(struct client *client) {
    client->waiting = false;
    client->repeat = settings.operation == OPERATION_FILL;
    count_error();
}

void client_finish(struct client *client, bool ok, bool found) {
    if (!ok) {
        client_lost(client);
        client->connection->leaving |= settings.port_count > 1;
    } else {
        client->waiting = false;
        fill_done += settings.batch_keys;
        if (phase == MEASURING && (!settings.pace_nanos || client->due_nanos >= phase_started_nanos)) {
            // Measuring from the schedule avoids coordinated omission: a stall also delays the requests behind it.
            statistics_add(settings.pace_nanos ? client->due_nanos : client->started_nanos, now_nanos());
            statistics.misses += !client->is_put && !found;
        }
        schedule_next(client);
    }
    client_start(client);
}

static void begin(enum phase next) {
    phase = next;
    phase_started_nanos = now_nanos();
    statistics_begin(phase_started_nanos);
    account_before = account_take();
}

static void end_early(int number) { told_to_end = number; }

bool load_is_over(void) {
    if (told_to_end) {
        return true;
    }
    uint64_t elapsed = now_nanos() - phase_started_nanos;
    if (settings.operation == OPERATION_FILL) {
        return fill_done >= settings.keys || elapsed > FILL_LIMIT_NANOS;
    }
    if (phase == WARMING_UP && elapsed >= (uint64_t)(settings.warmup_seconds * 1e9)) {
        begin(MEASURING);
        return false;
    }
    return phase == MEASURING && elapsed >= (uint64_t)(settings.seconds * 1e9);
}

static void report(void) {
    double seconds = (double)(now_nanos() - phase_started_nanos) / 1e9;
    statistics_end_gap(now_nanos());
    struct account after = account_take();
    double operations = (double)(statistics.operations ? statistics.operations : 1);
    double server = after.server_seconds - account_before.server_seconds;
    double own = after.own_seconds - account_before.own_seconds;
    double others = after.busy_seconds - account_before.busy_seconds - server - own;
    printf("{\"target\":\"%s\",\"operation\":\"%s\",\"clients\":%d,\"seconds\":%.2f,\"operations_per_second\":%.1f,"
           "\"p50_micros\":%.1f,\"p99_micros\":%.1f,\"longest_micros\":%.1f,\"longest_gap_micros\":%.1f,\"errors\":%lu,\"misses\":%lu,"
           "\"server_micros_per_operation\":%.1f,\"client_micros_per_operation\":%.1f,\"others_seconds\":%.2f,"
           "\"server_rss_mib\":%.0f,\"first_error\":\"%s\"",
           TARGETS[settings.target], OPERATIONS[settings.operation], settings.clients, seconds,
           (double)statistics.operations / seconds, statistics_quantile_micros(.5), statistics_quantile_micros(.99),
           (double)statistics.longest_nanos / 1e3, (double)statistics.longest_gap_nanos / 1e3, statistics.errors, statistics.misses, server * 1e6 / operations,
           own * 1e6 / operations, others, (double)after.server_rss_bytes / 1048576, first_error);
    if (settings.per_second) {
        printf(",\"per_second\":");
        statistics_print_seconds(now_nanos());
    }
    printf("}\n");
}

static void usage(void) {
    fprintf(stderr, "usage: kv-load --target http|etcd-grpc --port PORT --operation put|get|mixed|batch|batch-get|fill\n"
                    "  --clients N (1)  --seconds S (5)  --warmup S (2)  --keys N (100000)  --value BYTES (256)\n"
                    "  --read-percent N (90, for mixed)  --prefix PATH (/keys/)  --pid PID (server process to measure, repeatable)\n"
                    "  --get-query TEXT (appended to the path of each get, such as ?consistent)\n"
                    "  --ca FILE (use TLS and trust this CA)  --token-file FILE (send this token with each request)\n"
                    "  --per-second (also print per_second: the successful operations in each full second after the warmup)\n"
                    "  --rate N (send N requests a second in all, one connection per client; latency counts from the scheduled time)\n"
                    "With several --port options, clients are spread over the ports in groups of 16 (singly with --rate),\n"
                    "and switch ports after a failure.\n"
                    "SIGTERM stops the run early and prints the results.\n"
                    "batch puts --batch-keys N (10) keys in one atomic request, and batch-get reads as many random keys.\n"
                    "The keys that a batch puts are --batch-stride N (1) apart.\n"
                    "Each request counts as one operation. fill writes each key once, in batches.\n"
                    "Prints one line of JSON to stdout. Exits with status 1 if no operation succeeded.\n");
    exit(2);
}

static int index_of(const char *word, const char *const *words, int count) {
    for (int i = 0; i < count; i++) {
        if (!strcmp(word, words[i])) {
            return i;
        }
    }
    usage();
    return -1;
}

static void read_token(const char *path) {
    FILE *file = fopen(path, "r");
    bool read = file && fgets(settings.token, sizeof settings.token, file);
    size_t length = strcspn(settings.token, "\r\n");
    if (!read || length == 0 || length > TOKEN_BYTES_MAX) {
        fprintf(stderr, "kv-load: cannot read a token of at most %d characters from %s\n", TOKEN_BYTES_MAX, path);
        exit(2);
    }
    settings.token[length] = 0;
    fclose(file);
}

static void add_port(int port) {
    if (port <= 0 || settings.port_count == PORTS_MAX) {
        usage();
    }
    settings.ports[settings.port_count++] = port;
}

static void set_rate(int rate) {
    if (rate < 1 || rate > RATE_MAX) {
        usage();
    }
    settings.pace_nanos = 1000000000ull / (uint64_t)rate;
}

static int group_size(void) { return settings.pace_nanos ? 1 : GRPC_CLIENTS_PER_CONNECTION; }

static void parse(int count, char **arguments) {
    static const struct option OPTIONS[] = {
        {"target", 1, 0, 't'},  {"port", 1, 0, 'p'},   {"operation", 1, 0, 'o'}, {"clients", 1, 0, 'c'},
        {"seconds", 1, 0, 's'}, {"warmup", 1, 0, 'w'}, {"keys", 1, 0, 'k'},      {"value", 1, 0, 'v'},
        {"prefix", 1, 0, 'x'},  {"pid", 1, 0, 'i'},    {"read-percent", 1, 0, 'r'}, {"get-query", 1, 0, 'q'},
        {"ca", 1, 0, 'a'},      {"token-file", 1, 0, 'f'}, {"per-second", 0, 0, 'e'}, {"rate", 1, 0, 'n'},
        {"batch-keys", 1, 0, 'b'}, {"batch-stride", 1, 0, 'S'}, {0}};
    for (int option; (option = getopt_long(count, arguments, "", OPTIONS, NULL)) != -1;) {
        switch (option) {
            case 't': settings.target = (enum target)index_of(optarg, TARGETS, 2); break;
            case 'p': add_port(atoi(optarg)); break;
            case 'o': settings.operation = (enum operation)index_of(optarg, OPERATIONS, 6); break;
            case 'c': settings.clients = atoi(optarg); break;
            case 's': settings.seconds = atof(optarg); break;
            case 'w': settings.warmup_seconds = atof(optarg); break;
            case 'k': settings.keys = (uint32_t)atoi(optarg); break;
            case 'S': settings.batch_stride = (uint32_t)atoi(optarg); break;
            case 'b': settings.batch_keys = (uint32_t)atoi(optarg); break;
            case 'v': settings.value_bytes = atoi(optarg); break;
            case 'x': settings.path_prefix = optarg; break;
            case 'q': settings.get_query = optarg; break;
            case 'i': account_add_process(atoi(optarg)); break;
            case 'r': settings.read_percent = atoi(optarg); break;
            case 'a': settings.ca_file = optarg; break;
            case 'f': read_token(optarg); break;
            case 'e': settings.per_second = true; break;
            case 'n': set_rate(atoi(optarg)); break;
            default: usage();
        }
    }
    bool alone = settings.target == TARGET_HTTP && !sends_batches();
    bool sane = settings.port_count > 0 && settings.clients > 0 && settings.keys > 0 && settings.keys <= 10000000 &&
                settings.value_bytes > 0 && settings.value_bytes <= (alone ? VALUE_BYTES_MAX : VALUE_BYTES_MAX_ELSEWHERE);
    uint64_t body_bytes = (uint64_t)settings.batch_keys * (uint64_t)(settings.value_bytes + BATCH_OVERHEAD_BYTES);
    if (!sane || settings.batch_keys == 0 || (sends_batches() && body_bytes > MATERIAL_BYTES)) {
        usage();
    }
    snprintf(settings.host, sizeof settings.host, "127.0.0.1:%d", settings.ports[0]);
    settings.clients_per_connection = settings.target == TARGET_ETCD_GRPC ? group_size() : 1;
}

int main(int count, char **arguments) {
    parse(count, arguments);
    signal(SIGTERM, end_early);
    uint64_t seed = 88172645463325252ull;
    for (int i = 0; i < MATERIAL_BYTES; i++) {
        material[i] = (char)('a' + next_random(&seed) % 26);
    }
    http_prepare();
    if (settings.ca_file) {
        tls_prepare();
    }

    int per_connection = settings.clients_per_connection;
    int connection_count = (settings.clients + per_connection - 1) / per_connection;
    struct connection *connections = calloc((size_t)connection_count, sizeof *connections);
    struct client *clients = calloc((size_t)settings.clients, sizeof *clients);
    for (int i = 0; i < settings.clients; i++) {
        struct connection *connection = &connections[i / per_connection];
        connection->socket = -1;
        connection->node = i / group_size() % settings.port_count; // the same distribution for every target
        connection->clients = connection->client_count++ ? connection->clients : &clients[i];
        clients[i].connection = connection;
        clients[i].seed = 0x9E3779B97F4A7C15ull * (uint64_t)(i + 1) ^ now_nanos();
    }
    begin(settings.operation == OPERATION_FILL ? MEASURING : WARMING_UP);
    connections_run(connections, connection_count);
    report();
    return statistics.operations ? 0 : 1;
}
