package io.raftkv.http.endpoint;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.ApiHeaders;
import io.raftkv.node.cluster.LeaseService;
import java.util.OptionalLong;

/** Serves {@code /admin/lease}, the operation lease that determines which caller may change the cluster. */
public final class LeaseEndpoints {

    private final LeaseService leases;

    public LeaseEndpoints(LeaseService leases) {
        this.leases = leases;
    }

    void current(Exchange exchange) {
        exchange.respondJson(200, leases.current());
    }

    void acquire(Exchange exchange) {
        LeaseRequest request = exchange.json(LeaseRequest.class);
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(leases.acquire(request), acquired -> exchange.respondJson(200, acquired));
        }
    }

    void renew(Exchange exchange) {
        long lease = requireLease(exchange);
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(leases.renew(lease), renewed -> exchange.respondJson(200, renewed));
        }
    }

    void release(Exchange exchange) {
        long lease = requireLease(exchange);
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(leases.release(lease), released -> exchange.respondJson(200, released));
        }
    }

    private static long requireLease(Exchange exchange) {
        return leaseFromHeader(exchange)
                .orElseThrow(
                        () -> new ApiException(ErrorCode.BAD_REQUEST, "header " + ApiHeaders.LEASE + " is missing"));
    }

    /** Returns the lease number in the request, or empty if there is none. */
    static OptionalLong leaseFromHeader(Exchange exchange) {
        String text = exchange.request().getHeaders().get(ApiHeaders.LEASE);
        if (text == null) {
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(Long.parseLong(text));
        } catch (NumberFormatException e) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "header " + ApiHeaders.LEASE + " must be a lease number");
        }
    }
}
