// Shared code for the benchmark clients: sends HTTP/1.1 and gRPC requests to a loopback port over blocking sockets.
#pragma once
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum { REQUEST_BYTES_MAX = 512, EVENTS_MAX = 1024, PATIENCE_MILLIS = 30000 };
enum { FRAME_DATA = 0, FRAME_HEADERS = 1, FRAME_RESET = 3, FRAME_SETTINGS = 4, FRAME_PING = 6, FRAME_WINDOW_UPDATE = 8 };
enum { FLAG_END_STREAM = 1, FLAG_ACKNOWLEDGE = 1, FLAG_END_HEADERS = 4 };

struct request {
    uint8_t bytes[REQUEST_BYTES_MAX];
    size_t length;
};

static bool grpc;

static inline void fail(const char *what) {
    fprintf(stderr, "%s: %s\n", program_invocation_short_name, what);
    exit(1);
}

static inline long micros(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static inline void add(struct request *request, const void *bytes, size_t length) {
    memcpy(request->bytes + request->length, bytes, length);
    request->length += length;
}

static inline void add_text(struct request *request, const char *text) { add(request, text, strlen(text)); }

// Appends a tag and a length-prefixed string. HPACK and protobuf encode lengths below 127 in the same way.
static inline void add_counted(struct request *request, uint8_t tag, const char *text) {
    add(request, (uint8_t[]){tag, (uint8_t)strlen(text)}, 2);
    add_text(request, text);
}

static inline void add_frame(struct request *request, uint8_t type, uint8_t flags, uint32_t stream, const void *body, size_t length) {
    uint32_t network_order = htonl(stream);
    add(request, (uint8_t[]){0, 0, (uint8_t)length, type, flags}, 5);
    add(request, &network_order, sizeof network_order);
    add(request, body, length);
}

static inline void add_message(struct request *request, uint32_t stream, const struct request *message, uint8_t flags) {
    struct request data = {{0, 0, 0, 0, (uint8_t)message->length}, 5};
    add(&data, message->bytes, message->length);
    add_frame(request, FRAME_DATA, flags, stream, data.bytes, data.length);
}

static inline void add_call(struct request *request, uint32_t stream, const char *path, const struct request *message, uint8_t flags) {
    struct request head = {{0x83, 0x86}, 2}; // POST, http
    add_counted(&head, 0x04, path);
    add_counted(&head, 0x01, "localhost");
    add(&head, "\x0f", 1); // this byte and the next encode content-type
    add_counted(&head, 0x10, "application/grpc");
    add_frame(request, FRAME_HEADERS, FLAG_END_HEADERS, stream, head.bytes, head.length);
    add_message(request, stream, message, flags);
}

static inline void send_whole(int socket, const struct request *request) {
    if (send(socket, request->bytes, request->length, MSG_NOSIGNAL) != (ssize_t)request->length) fail("cannot send");
}

static inline int connect_to(int port) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons((uint16_t)port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    int made = socket(AF_INET, SOCK_STREAM, 0);
    if (made < 0 || connect(made, (struct sockaddr *)&address, sizeof address)) fail("cannot connect; see ulimit -n");
    setsockopt(made, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    if (grpc) { // uses large flow-control windows, so that the server never blocks
        struct request greeting = {0};
        add_text(&greeting, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        add_frame(&greeting, FRAME_SETTINGS, 0, 0, (uint8_t[]){0, 4, 0x10, 0, 0, 0}, 6);
        add_frame(&greeting, FRAME_WINDOW_UPDATE, 0, 0, (uint8_t[]){0x10, 0, 0, 0}, 4);
        send_whole(made, &greeting);
    }
    return made;
}
