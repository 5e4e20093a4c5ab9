// delay-relay MICROSECONDS LISTEN_PORT:TARGET_PORT...
// Relays TCP connections on loopback, and delays the data in each direction. It needs neither root nor netem, which not
// every kernel has. Writes block, so a recipient that stops reading stalls all connections.
#include "wire.h"
#include <poll.h>

enum { SOCKETS_MAX = 16384, READ_BYTES = 1 << 16 };

struct chunk {
    struct chunk *next;
    long due_micros;
    int source;
    size_t length; // 0 marks the end of the source's data
    char bytes[];
};

static struct {
    int target_port; // 0 unless this socket listens
    int peer;
    bool ended;
} sockets[SOCKETS_MAX];

static struct chunk *oldest, *newest; // All chunks have the same delay, so one queue orders them.
static int events;

static struct sockaddr_in loopback(int port) {
    return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons((uint16_t)port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

static void track(int socket, int target_port, int peer) {
    if (socket < 0 || socket >= SOCKETS_MAX) fail("too many connections");
    sockets[socket].target_port = target_port;
    sockets[socket].peer = peer;
    sockets[socket].ended = false;
    setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    epoll_ctl(events, EPOLL_CTL_ADD, socket, &(struct epoll_event){EPOLLIN, {.fd = socket}});
}

static void listen_on(const char *ports) {
    int port, target_port;
    if (sscanf(ports, "%d:%d", &port, &target_port) != 2) fail("expected LISTEN_PORT:TARGET_PORT");
    struct sockaddr_in address = loopback(port);
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, SOMAXCONN)) fail("cannot listen");
    track(listener, target_port, -1);
}

static void accept_on(int listener) {
    struct sockaddr_in address = loopback(sockets[listener].target_port);
    int client = accept(listener, NULL, NULL), server = socket(AF_INET, SOCK_STREAM, 0);
    if (connect(server, (struct sockaddr *)&address, sizeof address)) {
        close(client);
        close(server);
        return;
    }
    track(client, 0, server);
    track(server, 0, client);
}

static void receive(int source, long delay_micros) {
    char bytes[READ_BYTES];
    ssize_t count = read(source, bytes, sizeof bytes);
    size_t length = count > 0 ? (size_t)count : 0;
    if (length == 0) epoll_ctl(events, EPOLL_CTL_DEL, source, NULL);
    struct chunk *chunk = malloc(sizeof *chunk + length);
    if (!chunk) fail("out of memory");
    *chunk = (struct chunk){NULL, micros() + delay_micros, source, length};
    memcpy(chunk->bytes, bytes, length);
    if (oldest) newest->next = chunk;
    else oldest = chunk;
    newest = chunk;
}

static void deliver_oldest(void) {
    struct chunk *chunk = oldest;
    int peer = sockets[chunk->source].peer;
    if (chunk->length > 0) {
        send(peer, chunk->bytes, chunk->length, MSG_NOSIGNAL); // The next read detects a broken connection.
    } else if (sockets[peer].ended) {
        close(peer);
        close(chunk->source);
    } else {
        sockets[chunk->source].ended = true;
        shutdown(peer, SHUT_WR);
    }
    oldest = chunk->next;
    free(chunk);
}

// epoll_wait's own timeout has a resolution of only one millisecond.
static void await_data_or_due_chunk(void) {
    long wait_micros = oldest ? oldest->due_micros - micros() : 1000000;
    struct timespec timeout = {wait_micros / 1000000, wait_micros % 1000000 * 1000};
    if (wait_micros > 0) ppoll(&(struct pollfd){.fd = events, .events = POLLIN}, 1, &timeout, NULL);
}

int main(int count, char **arguments) {
    if (count < 3) fail("usage: delay-relay MICROSECONDS LISTEN_PORT:TARGET_PORT...");
    long delay_micros = atol(arguments[1]);
    events = epoll_create1(0);
    for (int i = 2; i < count; i++) listen_on(arguments[i]);
    for (;;) {
        await_data_or_due_chunk();
        struct epoll_event ready[EVENTS_MAX];
        for (int i = epoll_wait(events, ready, EVENTS_MAX, 0) - 1; i >= 0; i--) {
            int socket = ready[i].data.fd;
            if (sockets[socket].target_port) accept_on(socket);
            else receive(socket, delay_micros);
        }
        while (oldest && oldest->due_micros <= micros()) deliver_oldest();
    }
}
