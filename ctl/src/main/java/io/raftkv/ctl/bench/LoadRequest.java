package io.raftkv.ctl.bench;

/** One request of one client. @throws CtlException if it failed */
@FunctionalInterface
interface LoadRequest {
    void send();
}
