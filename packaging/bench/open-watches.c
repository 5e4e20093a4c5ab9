// open-watches PORT WATCHERS OF_PREFIX PREFIX
// Opens WATCHERS watches on an agent, each on its own connection. OF_PREFIX of them watch PREFIX, and the others each watch an
// idle key. Prints "open" when all watches are established, and then reads their events. On SIGTERM, prints one line of JSON
// with the number of watches that the agent closed and the fewest deletes that any prefix watcher received.
#include "wire.h"

#include <signal.h>

#define DELETE "\"op\":\"delete\""
#define END "{\"end\":"
enum { REST_BYTES = sizeof DELETE - 2, READ_BYTES = 1 << 16, OPENED_AT_ONCE = 200, TICK_MILLIS = 100 };

struct watcher {
    int socket;
    bool open;
    long deletes;
    char rest[REST_BYTES]; // the end of the last read, because a search string may span two reads
};

static volatile sig_atomic_t stopped;
static int events;
static int open_count;
static int ended_count;

static void stop(int signal) { stopped = signal; }

static void receive(struct watcher *watcher) {
    char bytes[REST_BYTES + READ_BYTES];
    memcpy(bytes, watcher->rest, REST_BYTES);
    ssize_t count = read(watcher->socket, bytes + REST_BYTES, READ_BYTES);
    if (!watcher->open) {
        if (count < 12 || memcmp(bytes + REST_BYTES, "HTTP/1.1 200", 12) != 0) fail("a watch was refused");
        watcher->open = true;
        open_count++;
    }
    size_t length = REST_BYTES + (size_t)(count > 0 ? count : 0);
    memcpy(watcher->rest, bytes + length - REST_BYTES, REST_BYTES);
    for (char *at = bytes; (at = memmem(at, (size_t)(bytes + length - at), DELETE, strlen(DELETE))); at++) watcher->deletes++;
    if (count <= 0 || memmem(bytes, length, END, strlen(END))) {
        close(watcher->socket);
        ended_count++;
    }
}

static void receive_all(void) {
    struct epoll_event ready[EVENTS_MAX];
    for (int i = epoll_wait(events, ready, EVENTS_MAX, TICK_MILLIS) - 1; i >= 0; i--) receive(ready[i].data.ptr);
}

int main(int count, char **arguments) {
    if (count != 5) fail("usage: open-watches PORT WATCHERS OF_PREFIX PREFIX");
    int watchers = atoi(arguments[2]), of_prefix = atoi(arguments[3]);
    if (of_prefix < 1 || watchers < of_prefix) fail("too few watchers");
    struct watcher *all = calloc((size_t)watchers, sizeof *all);
    events = epoll_create1(0);
    signal(SIGTERM, stop);
    for (int i = 0; i < watchers && !stopped; i++) {
        struct request request = {0};
        request.length = (size_t)(i < of_prefix ? sprintf((char *)request.bytes, "GET /watch?prefix=%.100s", arguments[4])
                                                : sprintf((char *)request.bytes, "GET /watch?key=quiet/%d", i));
        add_text(&request, " HTTP/1.1\r\nHost: localhost\r\n\r\n");
        all[i].socket = connect_to(atoi(arguments[1]));
        send_whole(all[i].socket, &request);
        epoll_ctl(events, EPOLL_CTL_ADD, all[i].socket, &(struct epoll_event){EPOLLIN, {.ptr = &all[i]}});
        while (((i + 1) % OPENED_AT_ONCE == 0 || i + 1 == watchers) && open_count <= i && !stopped) receive_all();
    }
    puts("open");
    fflush(stdout);
    while (!stopped) receive_all();
    long fewest = all[0].deletes;
    for (int i = 1; i < of_prefix; i++) fewest = all[i].deletes < fewest ? all[i].deletes : fewest;
    printf("{\"ended\":%d,\"deletes\":%ld}\n", ended_count, fewest);
    return 0;
}
