package io.raftkv.http;

/** Distinguishes routes that only read from routes that change state. */
enum RouteEffect {
    READS,
    WRITES
}
