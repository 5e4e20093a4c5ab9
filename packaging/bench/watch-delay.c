// watch-delay http|etcd-grpc WRITER_PORT WATCHER_PORT WATCHERS WRITES
// Opens WATCHERS watches on one key over loopback, each on its own connection. Then writes the key repeatedly, each time 5 ms
// after all watchers have received the previous value. Prints the microseconds from sending each put until the last watcher
// receives it. Events are not parsed: the program searches for the value's text, which is the same in JSON and protobuf.
#include "wire.h"

#define KEY "watched"
enum { KEY_BYTES = sizeof KEY - 1, VALUE_BYTES = 16, READ_BYTES = 1 << 16 };
enum { PAUSE_MICROS = 5000, REPEAT_MILLIS = 1000, OPENED_AT_ONCE = 200 };

struct watcher {
    int socket;
    int has; // the number of the last value that this watcher received
    char rest[VALUE_BYTES]; // the end of the last read, because a value may span two reads
};

static int events;
static int writer;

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
    while (recv(writer, answers, sizeof answers, MSG_DONTWAIT) > 0) {} // discards responses, since the watch events confirm the put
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

// @return whether this read delivered the value
static bool receive(struct watcher *watcher, const char *value) {
    char bytes[VALUE_BYTES + READ_BYTES];
    memcpy(bytes, watcher->rest, VALUE_BYTES);
    ssize_t count = read(watcher->socket, bytes + VALUE_BYTES, READ_BYTES);
    if (count <= 0) fail("a watch was closed");
    memcpy(watcher->rest, bytes + count, VALUE_BYTES);
    return memmem(bytes, VALUE_BYTES + (size_t)count, value, VALUE_BYTES);
}

// @param repeats whether to resend the put until all watchers have the value, because a new watch may miss the first put
static long spread(int watchers, bool repeats) {
    static int number;
    char value[VALUE_BYTES + 1];
    snprintf(value, sizeof value, "value-%09u;", (unsigned)++number % 1000000000);
    long begun = micros();
    put(value);
    for (int lacking = watchers; lacking > 0;) {
        struct epoll_event ready[EVENTS_MAX];
        int count = epoll_wait(events, ready, EVENTS_MAX, repeats ? REPEAT_MILLIS / 10 : REPEAT_MILLIS);
        if (micros() - begun > PATIENCE_MILLIS * 1000L) fail("timed out waiting for a value to reach all watchers");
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
