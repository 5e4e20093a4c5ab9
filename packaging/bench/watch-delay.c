// watch-delay http|etcd-grpc WRITER_PORT WATCHER_PORT WATCHERS WRITES
// Opens that many watches of one key on loopback, each on a connection of its own. Then it puts the key again and again, each
// time 5 ms after the last watcher has got the value before, and prints for each put the microseconds from sending it to the
// last watcher. It finds a value by its text, which is the same in JSON and protobuf, and parses nothing else.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

#define KEY "watched"
enum { KEY_BYTES = sizeof KEY - 1, VALUE_BYTES = 16, REQUEST_BYTES_MAX = 512, READ_BYTES = 1 << 16, EVENTS_MAX = 1024 };
enum { PAUSE_MICROS = 5000, REPEAT_MILLIS = 1000, PATIENCE_MILLIS = 30000, OPENED_AT_ONCE = 200 };
enum { FRAME_DATA = 0, FRAME_HEADERS = 1, FRAME_SETTINGS = 4, FRAME_WINDOW_UPDATE = 8 };
enum { FLAG_END_STREAM = 1, FLAG_END_HEADERS = 4 };

struct watcher {
    int socket;
    int has; // the number of the last value that it has got
    char rest[VALUE_BYTES]; // the end of the last read, because a value may be cut there
};

struct request {
    uint8_t bytes[REQUEST_BYTES_MAX];
    size_t length;
};

static bool grpc;
static int events;
static int writer;

static void fail(const char *what) {
    fprintf(stderr, "watch-delay: %s\n", what);
    exit(1);
}

static long micros(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static void add(struct request *request, const void *bytes, size_t length) {
    memcpy(request->bytes + request->length, bytes, length);
    request->length += length;
}

static void add_text(struct request *request, const char *text) { add(request, text, strlen(text)); }

// With its length before it, as HPACK and protobuf have it below 127 bytes.
static void add_counted(struct request *request, uint8_t tag, const char *text) {
    add(request, (uint8_t[]){tag, (uint8_t)strlen(text)}, 2);
    add_text(request, text);
}

static void add_frame(struct request *request, uint8_t type, uint8_t flags, uint32_t stream, const void *body, size_t length) {
    uint32_t network_order = htonl(stream);
    add(request, (uint8_t[]){0, 0, (uint8_t)length, type, flags}, 5);
    add(request, &network_order, sizeof network_order);
    add(request, body, length);
}

static void add_call(struct request *request, uint32_t stream, const char *path, const struct request *message, uint8_t flags) {
    struct request head = {{0x83, 0x86}, 2}; // POST, http
    add_counted(&head, 0x04, path);
    add_counted(&head, 0x01, "localhost");
    add(&head, "\x0f", 1); // with the next byte: content-type
    add_counted(&head, 0x10, "application/grpc");
    add_frame(request, FRAME_HEADERS, FLAG_END_HEADERS, stream, head.bytes, head.length);
    struct request data = {{0, 0, 0, 0, (uint8_t)message->length}, 5};
    add(&data, message->bytes, message->length);
    add_frame(request, FRAME_DATA, flags, stream, data.bytes, data.length);
}

static void send_whole(int socket, const struct request *request) {
    if (send(socket, request->bytes, request->length, MSG_NOSIGNAL) != (ssize_t)request->length) fail("cannot send");
}

static int connect_to(int port) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons((uint16_t)port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    int made = socket(AF_INET, SOCK_STREAM, 0);
    if (made < 0 || connect(made, (struct sockaddr *)&address, sizeof address)) fail("cannot connect; see ulimit -n");
    setsockopt(made, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    if (grpc) { // with windows that never make the server wait
        struct request greeting = {0};
        add_text(&greeting, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        add_frame(&greeting, FRAME_SETTINGS, 0, 0, (uint8_t[]){0, 4, 0x10, 0, 0, 0}, 6);
        add_frame(&greeting, FRAME_WINDOW_UPDATE, 0, 0, (uint8_t[]){0x10, 0, 0, 0}, 4);
        send_whole(made, &greeting);
    }
    return made;
}

static void open_watch(struct watcher *watcher, int port) {
    struct request request = {0};
    if (grpc) {
        struct request create = {{0x0a, KEY_BYTES + 2}, 2};
        add_counted(&create, 0x0a, KEY);
        add_call(&request, 1, "/etcdserverpb.Watch/Watch", &create, 0);
    } else {
        add_text(&request, "GET /watch?key=" KEY " HTTP/1.1\r\nHost: localhost\r\n\r\n");
    }
    watcher->socket = connect_to(port);
    send_whole(watcher->socket, &request);
    epoll_ctl(events, EPOLL_CTL_ADD, watcher->socket, &(struct epoll_event){EPOLLIN, {.ptr = watcher}});
}

static void put(const char *value) {
    static uint32_t stream = 1;
    char answers[READ_BYTES];
    while (recv(writer, answers, sizeof answers, MSG_DONTWAIT) > 0) {} // that the watchers got it says enough
    struct request request = {0};
    if (grpc) {
        struct request message = {0};
        add_counted(&message, 0x0a, KEY);
        add_counted(&message, 0x12, value);
        add_call(&request, stream, "/etcdserverpb.KV/Put", &message, FLAG_END_STREAM);
        stream += 2;
    } else {
        add_text(&request, "PUT /keys/" KEY " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 16\r\n\r\n");
        add_text(&request, value);
    }
    send_whole(writer, &request);
}

// @return whether that value has come with this read
static bool receive(struct watcher *watcher, const char *value) {
    char bytes[VALUE_BYTES + READ_BYTES];
    memcpy(bytes, watcher->rest, VALUE_BYTES);
    ssize_t count = read(watcher->socket, bytes + VALUE_BYTES, READ_BYTES);
    if (count <= 0) fail("a watch has ended");
    memcpy(watcher->rest, bytes + count, VALUE_BYTES);
    return memmem(bytes, VALUE_BYTES + (size_t)count, value, VALUE_BYTES);
}

// @param repeats whether the put is sent again while somebody lacks it: a watch that is just beginning may miss it
static long spread(int watchers, bool repeats) {
    static int number;
    char value[VALUE_BYTES + 1];
    snprintf(value, sizeof value, "value-%09u;", (unsigned)++number % 1000000000);
    long begun = micros();
    put(value);
    for (int lacking = watchers; lacking > 0;) {
        struct epoll_event ready[EVENTS_MAX];
        int count = epoll_wait(events, ready, EVENTS_MAX, repeats ? REPEAT_MILLIS / 10 : REPEAT_MILLIS);
        if (micros() - begun > PATIENCE_MILLIS * 1000L) fail("a value has not reached all watchers");
        if (count == 0 && repeats) put(value);
        for (int i = 0; i < count; i++) {
            struct watcher *watcher = ready[i].data.ptr;
            if (receive(watcher, value) && watcher->has != number) {
                watcher->has = number;
                lacking--;
            }
        }
    }
    return micros() - begun;
}

int main(int count, char **arguments) {
    if (count != 6) fail("usage: watch-delay http|etcd-grpc WRITER_PORT WATCHER_PORT WATCHERS WRITES");
    grpc = strcmp(arguments[1], "etcd-grpc") == 0;
    int watchers = atoi(arguments[4]);
    struct watcher *all = calloc((size_t)watchers, sizeof *all);
    events = epoll_create1(0);
    writer = connect_to(atoi(arguments[2]));
    for (int opened = 1; opened <= watchers; opened++) {
        open_watch(&all[opened - 1], atoi(arguments[3]));
        if (opened % OPENED_AT_ONCE == 0 || opened == watchers) spread(opened, true);
    }
    for (int writes = atoi(arguments[5]); writes > 0; writes--) {
        usleep(PAUSE_MICROS);
        printf("%ld\n", spread(watchers, false));
    }
    return 0;
}
