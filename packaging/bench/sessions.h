// Requests for RaftKV sessions and etcd leases. Each client has its own connection and at most one request in flight.
#pragma once
#include "wire.h"

#include <stdarg.h>

enum { ANSWER_BYTES_MAX = 4096, FRAME_HEAD_BYTES = 9, GRPC_HEAD_BYTES = 5 };

struct caller {
    int socket;
    uint32_t next_stream;
    uint32_t renewal_stream; // an etcd client sends all renewals on one stream; 0 before the first renewal
    uint32_t awaited_stream; // 0 when no response is pending
    uint8_t in[ANSWER_BYTES_MAX];
    size_t in_length;
    char answer[ANSWER_BYTES_MAX]; // the last response: HTTP headers and body as a string, or a protobuf message
    size_t answer_length;
};

static inline struct caller *new_caller(int port) {
    struct caller *caller = calloc(1, sizeof *caller);
    caller->socket = connect_to(port);
    caller->next_stream = 1;
    struct timeval patience = {PATIENCE_MILLIS / 1000, 0};
    setsockopt(caller->socket, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    return caller;
}

// @param headers the header lines, each terminated by CRLF
__attribute__((format(printf, 3, 4))) static inline void send_http(struct caller *caller, const char *headers, const char *line, ...) {
    struct request request = {0};
    va_list arguments;
    va_start(arguments, line);
    request.length = (size_t)vsnprintf((char *)request.bytes, REQUEST_BYTES_MAX, line, arguments);
    va_end(arguments);
    add_text(&request, " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n");
    add_text(&request, headers);
    add_text(&request, "\r\n");
    send_whole(caller->socket, &request);
}

static inline void send_call(struct caller *caller, const char *path, const struct request *message, uint8_t flags) {
    struct request request = {0};
    caller->awaited_stream = caller->next_stream;
    caller->next_stream += 2;
    add_call(&request, caller->awaited_stream, path, message, flags);
    send_whole(caller->socket, &request);
}

static inline void add_number(struct request *message, int field, uint64_t number) {
    add(message, &(uint8_t){(uint8_t)(field << 3)}, 1);
    for (; number > 127; number >>= 7) add(message, &(uint8_t){(uint8_t)(number | 128)}, 1);
    add(message, &(uint8_t){(uint8_t)number}, 1);
}

static inline uint64_t read_number(const char **at) {
    uint64_t number = 0;
    for (int shift = 0;; shift += 7) {
        uint8_t byte = (uint8_t)*(*at)++;
        number |= (uint64_t)(byte & 127) << shift;
        if (byte < 128) return number;
    }
}

// @return the value of a numeric field in etcd's response, or 0 if the field is absent. For a bytes field, returns the length
// and points *bytes to the data.
static inline uint64_t answer_field(const struct caller *caller, uint64_t field, const char **bytes) {
    for (const char *at = caller->answer; at < caller->answer + caller->answer_length;) {
        uint64_t tag = read_number(&at), number = read_number(&at);
        if (bytes) *bytes = at;
        if (tag >> 3 == field) return number;
        if (tag & 7) at += number;
    }
    return 0;
}

static inline uint64_t number_after(const struct caller *caller, const char *text) {
    const char *found = strcasestr(caller->answer, text);
    if (!found) fail(caller->answer);
    return strtoull(found + strlen(text), NULL, 10);
}

static inline void keep_answer(struct caller *caller, const uint8_t *bytes, size_t length) {
    memcpy(caller->answer, bytes, length);
    caller->answer[length] = 0;
    caller->answer_length = length;
}

static inline void consume(struct caller *caller, size_t length) {
    memmove(caller->in, caller->in + length, caller->in_length -= length);
}

static inline bool take_http(struct caller *caller) {
    keep_answer(caller, caller->in, caller->in_length);
    const char *blank_line = strstr(caller->answer, "\r\n\r\n");
    if (!blank_line) return false;
    int status = atoi(caller->answer + strlen("HTTP/1.1 "));
    size_t length = (size_t)(blank_line + 4 - caller->answer) + (status == 204 ? 0 : number_after(caller, "Content-Length:"));
    if (caller->in_length < length) return false;
    if (status >= 300) fail(caller->answer);
    consume(caller, length);
    return true;
}

// The responses to these calls are small enough to fit in one frame.
static inline bool take_grpc(struct caller *caller) {
    bool answered = false;
    while (caller->in_length >= FRAME_HEAD_BYTES) {
        const uint8_t *frame = caller->in, *body = frame + FRAME_HEAD_BYTES;
        size_t length = (size_t)frame[0] << 16 | (size_t)frame[1] << 8 | frame[2];
        if (caller->in_length < FRAME_HEAD_BYTES + length) break;
        uint8_t type = frame[3], flags = frame[4];
        uint32_t stream;
        memcpy(&stream, frame + 5, sizeof stream);
        bool awaited = stream && ntohl(stream) == caller->awaited_stream;
        if ((type == FRAME_PING || type == FRAME_SETTINGS) && !(flags & FLAG_ACKNOWLEDGE)) {
            struct request reply = {0};
            add_frame(&reply, type, FLAG_ACKNOWLEDGE, 0, body, type == FRAME_PING ? length : 0);
            send_whole(caller->socket, &reply);
        } else if (awaited && type == FRAME_DATA && length >= GRPC_HEAD_BYTES) {
            keep_answer(caller, body + GRPC_HEAD_BYTES, length - GRPC_HEAD_BYTES);
            caller->awaited_stream = 0;
            answered = true;
        } else if (awaited && (type == FRAME_RESET || (type == FRAME_HEADERS && flags & FLAG_END_STREAM))) {
            fail("etcd rejected a call");
        }
        consume(caller, FRAME_HEAD_BYTES + length);
    }
    return answered;
}

// Reads from the socket once. Exits on an error response, so that failed requests are never counted.
// @return whether the response is complete
static inline bool receive_answer(struct caller *caller) {
    ssize_t count = read(caller->socket, caller->in + caller->in_length, ANSWER_BYTES_MAX - 1 - caller->in_length);
    if (count <= 0) fail("no response");
    caller->in_length += (size_t)count;
    return grpc ? take_grpc(caller) : take_http(caller);
}

static inline void await_answer(struct caller *caller) {
    while (!receive_answer(caller)) {}
}

static inline void send_opening(struct caller *caller, int ttl_seconds) {
    if (grpc) {
        struct request message = {0};
        add_number(&message, 1, (uint64_t)ttl_seconds);
        send_call(caller, "/etcdserverpb.Lease/LeaseGrant", &message, FLAG_END_STREAM);
    } else {
        send_http(caller, "", "POST /sessions?ttl=%ds", ttl_seconds);
    }
}

static inline uint64_t await_session(struct caller *caller) {
    await_answer(caller);
    return grpc ? answer_field(caller, 2, NULL) : number_after(caller, "\"session\":\"");
}

static inline void send_renewal(struct caller *caller, uint64_t session) {
    if (!grpc) {
        send_http(caller, "", "PUT /sessions?session=%lu", session);
        return;
    }
    struct request message = {0}, request = {0};
    add_number(&message, 1, session);
    if (caller->renewal_stream) {
        caller->awaited_stream = caller->renewal_stream;
        add_message(&request, caller->renewal_stream, &message, 0);
        send_whole(caller->socket, &request);
    } else {
        send_call(caller, "/etcdserverpb.Lease/LeaseKeepAlive", &message, 0);
        caller->renewal_stream = caller->awaited_stream;
    }
}

// etcd reports an expired lease with a normal response that has no TTL.
static inline void check_renewal(const struct caller *caller) {
    if (grpc && !answer_field(caller, 3, NULL)) fail("a lease has expired");
}
