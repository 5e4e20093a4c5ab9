package io.raftkv.it.consul;

import java.util.concurrent.atomic.AtomicInteger;

/** The server that a contract runs against. Tests share it, so each uses its own keys. */
interface ConsulFixture {
    AtomicInteger NEXT_KEY = new AtomicInteger(1000);

    /** Returns a client with all permissions. */
    ConsulClient client();

    /** Returns a client whose new token may write below the prefix. */
    ConsulClient clientFor(String prefix);

    /** Returns the expected value for the server under test. {@code docs/consul-api.md} lists the differences. */
    <T> T raftKvOrConsul(T raftkv, T consul);

    /** Returns an unused key that is not a prefix of any other test's keys. */
    default String newKey() {
        return "key" + NEXT_KEY.incrementAndGet();
    }
}
