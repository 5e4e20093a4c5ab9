package io.raftkv.it.proxy;

import java.io.IOException;
import java.util.function.Consumer;

/** An HTTP client under test. It sends one request at a time. */
interface Client {
    String NO_BODY = "-";

    /** Passes on each line of the response as it arrives, and returns the status, or 0 if the connection failed. */
    int send(String method, String url, String body, String header, String value, Consumer<String> lines)
            throws IOException, InterruptedException;
}
