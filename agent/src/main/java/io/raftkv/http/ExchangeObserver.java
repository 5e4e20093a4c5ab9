package io.raftkv.http;

import io.raftkv.api.ErrorCode;
import io.raftkv.auth.AuthFailureReason;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Receives the events of every exchange, for metrics and logs. */
public interface ExchangeObserver {
    int inFlightCount();

    void onStarted(Exchange exchange);

    /** Records a request that was rejected before reaching its endpoint. */
    void onRejected(ErrorCode code);

    void onUnauthorized(Exchange exchange, AuthFailureReason failure);

    /** Starts to write the audit line, if the request needs one. The response waits for the result. */
    Optional<CompletableFuture<Void>> audit(Exchange exchange, int status, byte[] content);

    /** Returns the value of {@code Server-Timing}, or {@code null} for none. */
    String serverTiming(Exchange exchange);

    /** Returns whether finishing the exchange now would write to the access log or the slow operation log. */
    boolean isLogged(Exchange exchange);

    /** Records an exchange whose response was sent or whose connection was lost. */
    void onFinished(Exchange exchange);
}
