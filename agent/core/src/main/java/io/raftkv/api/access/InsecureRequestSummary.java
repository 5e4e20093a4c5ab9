package io.raftkv.api.access;

import java.util.List;

/**
 * A summary of similar requests from one client that a secured node would reject.
 *
 * @param address the client's address, without the port
 * @param route for example {@code GET /keys/{key}}; {@code null} for a handshake
 * @param program the start of the {@code User-Agent} header; {@code null} if absent
 * @param token the name of the token, or the {@code sub} of the JWT, that was sent without TLS; otherwise {@code null}
 * @param agoMs the time since the last request
 */
public record InsecureRequestSummary(
        String address, List<SecurityGap> lacks, String route, String program, String token, long count, long agoMs) {
    public InsecureRequestSummary {
        lacks = List.copyOf(lacks);
    }
}
