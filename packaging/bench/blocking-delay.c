// blocking-delay WRITER_PORT READER_PORT QUERIES WRITES key|prefix
// Sends QUERIES Consul blocking queries, each on its own connection, and then changes the key that they wait for. For each
// write, it prints the microseconds from sending the put to receiving the last response.
#include "wire.h"

#define PREFIX "/v1/kv/watched/"
#define KEY PREFIX "key"
#define INDEX_HEADER "X-Consul-Index:"
#define LENGTH_HEADER "Content-Length:"
// The server cannot signal that a query is waiting, so the client waits SETTLE_MICROS per query.
enum { SETTLE_MICROS = 400, RESPONSE_BYTES = 4096 };

// Reads one response and returns its index, or 0 if it has none.
static long receive(int socket) {
    char text[RESPONSE_BYTES];
    for (size_t length = 0;;) {
        ssize_t count = read(socket, text + length, sizeof text - 1 - length);
        if (count <= 0) fail("the server closed a connection");
        text[length += (size_t)count] = 0;
        char *head_end = strstr(text, "\r\n\r\n");
        if (!head_end) continue;
        char *body_length = strcasestr(text, LENGTH_HEADER);
        if (atoi(text + strlen("HTTP/1.1 ")) != 200 || !body_length) fail(text);
        if (head_end + 4 + atol(body_length + strlen(LENGTH_HEADER)) > text + length) continue;
        char *index = strcasestr(text, INDEX_HEADER);
        return index ? atol(index + strlen(INDEX_HEADER)) : 0;
    }
}

static void get(int socket, const char *target, long index) {
    struct request request;
    request.length = (size_t)sprintf((char *)request.bytes, "GET %sindex=%ld HTTP/1.1\r\nHost: localhost\r\n\r\n", target, index);
    send_whole(socket, &request);
}

static void put(int socket) {
    struct request request;
    request.length = (size_t)sprintf((char *)request.bytes,
                                     "PUT " KEY " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 20\r\n\r\n%020ld", micros());
    send_whole(socket, &request);
}

int main(int count, char **arguments) {
    if (count != 6) fail("usage: blocking-delay WRITER_PORT READER_PORT QUERIES WRITES key|prefix");
    const char *target = strcmp(arguments[5], "key") == 0 ? KEY "?" : PREFIX "?recurse&";
    int writer = connect_to(atoi(arguments[1]));
    int queries = atoi(arguments[3]);
    int *readers = calloc((size_t)queries, sizeof *readers);
    for (int i = 0; i < queries; i++) readers[i] = connect_to(atoi(arguments[2]));
    put(writer);
    receive(writer);
    for (int writes = atoi(arguments[4]); writes > 0; writes--) {
        get(writer, target, 0);
        long index = receive(writer);
        for (int i = 0; i < queries; i++) get(readers[i], target, index);
        usleep((useconds_t)queries * SETTLE_MICROS);
        long begun = micros();
        put(writer);
        for (int i = 0; i < queries; i++) {
            if (receive(readers[i]) <= index) fail("a query returned without the change");
        }
        printf("%ld\n", micros() - begun);
        receive(writer);
    }
    return 0;
}
