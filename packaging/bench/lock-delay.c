// lock-delay http|etcd-grpc PORT release WAITERS RELEASES PAUSE_MICROS
// lock-delay http|etcd-grpc PORT death LOCKS
// Each client has its own session and connection.
// With "release", the clients contend for one lock. Each holder releases the lock after the pause and then waits for it again.
// Prints the microseconds from sending each release until the next holder receives its response.
// With "death", each lock has one waiter, and a holder that stops renewing its session. Prints the microseconds from sending
// the last renewal until the waiter receives its response, minus the TTL.
#include "sessions.h"

enum { NAME_BYTES = 100, LONG_TTL_SECONDS = 600, SHORT_TTL_SECONDS = 3, SETTLE_MICROS = 300000 };
// Both systems check for expired sessions twice a second. The simulated crashes are spread evenly over one such interval.
enum { ROUND_MICROS = 500000 };

struct contender {
    struct caller *caller;
    uint64_t session;
    char lock[NAME_BYTES];
    char proof[NAME_BYTES]; // needed to release the lock: the revision header, or etcd's lock key
    long holder_renewed_micros;
};

static int port;
static int events;

static void prepare(struct contender *contender, int lock, int ttl_seconds) {
    contender->caller = new_caller(port);
    snprintf(contender->lock, NAME_BYTES, "locks/%d-%d", getpid(), lock);
    send_opening(contender->caller, ttl_seconds);
    contender->session = await_session(contender->caller);
}

static void listen_to(struct contender *contender) {
    epoll_ctl(events, EPOLL_CTL_ADD, contender->caller->socket, &(struct epoll_event){EPOLLIN, {.ptr = contender}});
}

static void ask_for_lock(struct contender *contender) {
    if (grpc) {
        struct request message = {0};
        add_counted(&message, 0x0a, contender->lock);
        add_number(&message, 2, contender->session);
        send_call(contender->caller, "/v3lockpb.Lock/Lock", &message, FLAG_END_STREAM);
    } else {
        send_http(contender->caller, "If-None-Match: *\r\n", "PUT /keys/%s?session=%lu&wait=10m", contender->lock, contender->session);
    }
}

static void keep_proof(struct contender *holder) {
    if (grpc) {
        const char *key = "";
        int length = (int)answer_field(holder->caller, 2, &key);
        snprintf(holder->proof, NAME_BYTES, "%.*s", length, key);
    } else {
        snprintf(holder->proof, NAME_BYTES, "If-Match: \"%lu\"\r\n", number_after(holder->caller, "ETag: \""));
    }
}

static void release(struct contender *holder) {
    if (grpc) {
        struct request message = {0};
        add_counted(&message, 0x0a, holder->proof);
        send_call(holder->caller, "/v3lockpb.Lock/Unlock", &message, FLAG_END_STREAM);
    } else {
        send_http(holder->caller, holder->proof, "DELETE /keys/%s", holder->lock);
    }
}

static struct contender *next_answered(void) {
    for (;;) {
        struct epoll_event ready;
        if (epoll_wait(events, &ready, 1, PATIENCE_MILLIS) != 1) fail("timed out waiting for a client to acquire the lock");
        struct contender *contender = ready.data.ptr;
        if (receive_answer(contender->caller)) return contender;
    }
}

static void go_round(int waiters, int releases, int pause_micros) {
    struct contender *all = calloc((size_t)waiters + 1, sizeof *all);
    for (int i = 0; i <= waiters; i++) {
        prepare(&all[i], 0, LONG_TTL_SECONDS);
        listen_to(&all[i]);
        ask_for_lock(&all[i]);
    }
    struct contender *holder = next_answered();
    usleep(SETTLE_MICROS);
    // The clients leave one at a time at the end, because etcd 3.4 stops granting locks after many waiters disconnect at once.
    for (int left = releases + waiters; left > 0; left--) {
        struct contender *former = holder;
        keep_proof(former);
        long begun = micros(), taken = 0;
        release(former);
        for (int answers = 0; answers < 2; answers++) { // the release and acquire responses arrive in any order
            struct contender *answered = next_answered();
            if (answered == former) continue;
            if (taken) fail("two clients acquired the same lock");
            taken = micros();
            holder = answered;
        }
        if (left <= waiters) continue;
        printf("%ld\n", taken - begun);
        ask_for_lock(former);
        usleep((useconds_t)pause_micros);
    }
}

static void let_die(int locks) {
    struct contender *holders = calloc((size_t)locks, sizeof *holders), *waiters = calloc((size_t)locks, sizeof *waiters);
    for (int i = 0; i < locks; i++) prepare(&waiters[i], i, LONG_TTL_SECONDS);
    for (int i = 0; i < locks; i++) {
        prepare(&holders[i], i, SHORT_TTL_SECONDS);
        ask_for_lock(&holders[i]);
        await_answer(holders[i].caller);
        listen_to(&waiters[i]);
        ask_for_lock(&waiters[i]);
    }
    long begun = micros();
    for (int i = 0; i < locks; i++) {
        long early = begun + (long)i * ROUND_MICROS / locks - micros();
        if (early > 0) usleep((useconds_t)early);
        waiters[i].holder_renewed_micros = micros();
        send_renewal(holders[i].caller, holders[i].session);
        await_answer(holders[i].caller);
        check_renewal(holders[i].caller);
        close(holders[i].caller->socket);
    }
    for (int i = 0; i < locks; i++) {
        struct contender *heir = next_answered();
        printf("%ld\n", micros() - heir->holder_renewed_micros - SHORT_TTL_SECONDS * 1000000L);
    }
}

int main(int count, char **arguments) {
    bool dies = count == 5 && strcmp(arguments[3], "death") == 0;
    if (!dies && (count != 7 || strcmp(arguments[3], "release") != 0)) {
        fail("usage: lock-delay http|etcd-grpc PORT (release WAITERS RELEASES PAUSE_MICROS | death LOCKS)");
    }
    grpc = strcmp(arguments[1], "etcd-grpc") == 0;
    port = atoi(arguments[2]);
    events = epoll_create1(0);
    if (dies) {
        let_die(atoi(arguments[4]));
    } else {
        go_round(atoi(arguments[4]), atoi(arguments[5]), atoi(arguments[6]));
    }
    return 0;
}
