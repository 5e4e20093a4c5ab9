package io.raftkv.http;

/** Whether the request changes anything. */
enum RouteEffect {
    READS,
    WRITES
}
