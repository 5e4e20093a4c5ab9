package io.raftkv.ctl.overload;

import java.io.IOException;

/** A client of one API that can behave well or badly. Closing it releases everything that it has leaked. */
interface ApiClient extends AutoCloseable {
    /** The values below this prefix exceed the kernel's socket buffers. */
    String LARGE_PREFIX = "large/";

    int LARGE_KEYS = 10;
    String LARGE_VALUE = "x".repeat(900_000);

    void acquireLock() throws IOException;

    /** Renews the lock, opens a watch, writes, lists and reads a large value, all on new connections. */
    void work() throws IOException;

    void leakWatch() throws IOException;

    void leakConnection() throws IOException;

    /** Starts a list of {@link #LARGE_PREFIX}, without reading its response. */
    Pending startList() throws IOException;

    Pending startPut(String value) throws IOException;

    @Override
    void close() throws IOException;

    interface Pending {
        /** Completes the request, and fails on any response that a client of this API would not expect. */
        void finish() throws IOException;
    }
}
