package io.raftkv.ctl.feature.bench;

/** One request of one client. @throws CtlException if it failed */
@FunctionalInterface
interface LoadRequest {
    void send();
}
