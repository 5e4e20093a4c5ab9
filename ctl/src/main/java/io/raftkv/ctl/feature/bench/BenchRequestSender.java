package io.raftkv.ctl.feature.bench;

/** Sends one benchmark request, and throws {@code CtlException} on failure. */
@FunctionalInterface
interface BenchRequestSender {
    void send();
}
