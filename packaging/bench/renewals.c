// renewals http|etcd-grpc PORT open SESSIONS
// renewals http|etcd-grpc PORT renew SECONDS PER_SECOND [PID...]
// "open" creates sessions with a ten-minute TTL and prints their IDs. "renew" reads the IDs from stdin and renews the sessions
// round-robin over 64 connections, at PER_SECOND renewals per second (0 means unlimited). It prints one line of JSON that
// includes the CPU time of the given processes.
#include "sessions.h"

#include "kvload/load.h"

enum { CALLERS = 64, TTL_SECONDS = 600, SESSIONS_MAX = 1000000 };

static struct caller *callers[CALLERS];
static uint64_t sessions[SESSIONS_MAX];

static void open_sessions(int count) {
    for (; count > 0; count -= CALLERS) {
        for (int i = 0; i < CALLERS && i < count; i++) send_opening(callers[i], TTL_SECONDS);
        for (int i = 0; i < CALLERS && i < count; i++) printf("%lu\n", await_session(callers[i]));
    }
}

static void renew(double seconds, long per_second) {
    int count = 0, idle = CALLERS, events = epoll_create1(0);
    while (count < SESSIONS_MAX && scanf("%lu", &sessions[count]) == 1) count++;
    if (count == 0) fail("no sessions on stdin");
    for (int i = 0; i < CALLERS; i++) {
        epoll_ctl(events, EPOLL_CTL_ADD, callers[i]->socket, &(struct epoll_event){EPOLLIN, {.ptr = callers[i]}});
    }
    struct account before = account_take();
    long begun = micros(), elapsed, sent = 0, confirmed = 0;
    while ((elapsed = micros() - begun) < seconds * 1e6) {
        // Idle callers come first in the array.
        while (idle > 0 && (!per_second || sent < elapsed * per_second / 1000000)) {
            send_renewal(callers[--idle], sessions[sent++ % count]);
        }
        struct epoll_event ready[CALLERS];
        for (int i = epoll_wait(events, ready, CALLERS, 1) - 1; i >= 0; i--) {
            struct caller *caller = ready[i].data.ptr;
            if (receive_answer(caller)) {
                check_renewal(caller);
                callers[idle++] = caller;
                confirmed++;
            }
        }
    }
    if (confirmed == 0) fail("no renewal was confirmed");
    double server_micros = (account_take().server_seconds - before.server_seconds) * 1e6;
    printf("{\"per_second\":%.1f,\"micros_each\":%.1f,\"percent_of_a_core\":%.1f}\n", confirmed * 1e6 / elapsed,
           server_micros / confirmed, server_micros * 100 / elapsed);
}

int main(int count, char **arguments) {
    bool opens = count == 5 && strcmp(arguments[3], "open") == 0;
    if (!opens && (count < 6 || strcmp(arguments[3], "renew") != 0)) {
        fail("usage: renewals http|etcd-grpc PORT (open SESSIONS | renew SECONDS PER_SECOND [PID...])");
    }
    grpc = strcmp(arguments[1], "etcd-grpc") == 0;
    for (int i = 0; i < CALLERS; i++) callers[i] = new_caller(atoi(arguments[2]));
    for (int i = 6; i < count; i++) account_add_process(atoi(arguments[i]));
    if (opens) {
        open_sessions(atoi(arguments[4]));
    } else {
        renew(atof(arguments[4]), atol(arguments[5]));
    }
    return 0;
}
