package io.raftkv.it.clients;

import io.raftkv.api.ErrorCode;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.linearizability.Outcome;
import io.raftkv.linearizability.Request;
import java.util.Optional;

/** Translates between a history's operations and one of the HTTP APIs. */
interface KvProtocol {
    ApiCall encode(Request request);

    /** Returns the error, or empty if the response has an {@link #outcome}. */
    Optional<ErrorCode> error(TestResponse response);

    Outcome outcome(Request request, TestResponse response);
}
