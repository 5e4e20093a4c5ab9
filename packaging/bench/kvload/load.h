// Shared declarations for kvload: settings, clients and connections. The program is single-threaded.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

enum target { TARGET_HTTP, TARGET_ETCD_GRPC };
enum operation { OPERATION_PUT, OPERATION_GET, OPERATION_MIXED, OPERATION_BATCH, OPERATION_FILL, OPERATION_BATCH_GET };

enum { KEY_BYTES = 8, MATERIAL_BYTES = 1 << 18, READ_BYTES = 64 << 10 };
enum { PORTS_MAX = 9 };
enum { TOKEN_BYTES_MAX = 126 }; // the largest length that HPACK encodes in one byte

struct settings {
    enum target target;
    enum operation operation;
    char host[64]; // host:port for the Host header
    int ports[PORTS_MAX]; // all ports belong to the same cluster
    int port_count;
    const char *ca_file; // NULL without TLS
    char token[TOKEN_BYTES_MAX + 2]; // empty if no token is used
    const char *path_prefix;
    const char *get_query;
    int clients;
    int clients_per_connection;
    uint32_t keys;
    int value_bytes;
    uint32_t batch_keys;
    uint32_t batch_stride;
    int read_percent;
    double warmup_seconds;
    double seconds;
    bool per_second;
    uint64_t pace_nanos; // the interval between two requests of all clients together, or 0 without --rate
};
extern struct settings settings;

struct buffer {
    char *bytes;
    size_t length;
    size_t capacity;
    size_t sent; // used only by output buffers
};

struct connection;

// A client has at most one request in flight.
struct client {
    struct connection *connection;
    bool waiting;
    bool repeat; // the last request failed and must be retried, because a fill must write every key
    bool is_put;
    uint32_t key;
    uint32_t stream;
    uint32_t answer_bytes;
    uint64_t started_nanos;
    uint64_t due_nanos; // with --rate, the scheduled time of the first request that has not succeeded
    uint64_t seed;
};

enum connection_state { CLOSED, CONNECTING, SHAKING_HANDS, OPEN };

struct connection {
    enum connection_state state;
    int socket;
    int node; // index into settings.ports
    bool leaving; // draining: the connection sends no more requests and closes after the last response
    bool wants_write;
    uint64_t retry_nanos;
    struct buffer in;
    struct buffer out;
    struct client *clients;
    int client_count;
    struct grpc_state *grpc; // NULL unless the target is gRPC
    struct ssl_st *tls; // NULL without TLS
};

// connection.c
void connections_run(struct connection *connections, int count);
void connection_fail(struct connection *connection, const char *why);
void buffer_put(struct buffer *buffer, const void *bytes, size_t length);

// tls.c: errors are reported like those of send and recv, with EAGAIN if the call would block
void tls_prepare(void);
void tls_begin(struct connection *connection);
void tls_end(struct connection *connection);
bool tls_shake_hands(struct connection *connection);
ssize_t tls_send(struct connection *connection, const void *bytes, size_t length);
ssize_t tls_receive(struct connection *connection, void *bytes, size_t length);
bool tls_has_more(const struct connection *connection); // whether OpenSSL has buffered data that epoll cannot report

// batch.c: builds the body of an atomic request that puts consecutive keys, starting at the client's key, or gets random keys
size_t batch_body(struct client *client, char *target);

// http.c and grpc.c: *_send sends one request; *_receive handles all complete responses and returns false on a protocol error
void http_prepare(void);
void http_send(struct client *client);
bool http_receive(struct connection *connection);
void grpc_greet(struct connection *connection);
void grpc_send(struct client *client);
bool grpc_receive(struct connection *connection);

// load.c
uint64_t now_nanos(void);
uint64_t next_random(uint64_t *seed);
const char *value_material(uint64_t *seed); // value_bytes printable bytes
void key_text(uint32_t key, char *target);
void client_start(struct client *client);
void client_finish(struct client *client, bool ok, bool found);
void client_lost(struct client *client);
void count_error(void);
void note_error(const char *text, size_t length);
bool load_is_over(void);
bool sends_batches(void);

// statistics.c
enum { KIND_GET, KIND_PUT, KIND_COUNT };
struct statistics {
    uint64_t operations;
    uint64_t errors;
    uint64_t misses;
    uint64_t longest_nanos;
    uint64_t longest_gap_nanos; // the longest interval without a successful operation
};
extern struct statistics statistics;
void statistics_begin(uint64_t nanos);
void statistics_add(uint64_t started_nanos, uint64_t finished_nanos);
void statistics_end_gap(uint64_t nanos);
double statistics_quantile_micros(double quantile);
void statistics_print_seconds(uint64_t ended_nanos); // prints the successful operations per full second as a JSON array

// account.c: CPU time and memory use, as reported by the operating system
struct account {
    double server_seconds;
    double own_seconds;
    double busy_seconds; // the whole machine's CPU time
    uint64_t server_rss_bytes;
};
void account_add_process(int pid);
struct account account_take(void);
