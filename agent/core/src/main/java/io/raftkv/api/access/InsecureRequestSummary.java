package io.raftkv.api.access;

import java.util.List;

/**
 * Requests of one kind.
 *
 * @param address of the client, without its port
 * @param route as in {@code GET /keys/{key}}; {@code null} for a handshake
 * @param program the beginning of its {@code User-Agent}; {@code null} if it named none
 * @param token name of the token, or {@code sub} of the JWT, that came without TLS; otherwise {@code null}
 * @param agoMs since the last one
 */
public record InsecureRequestSummary(
        String address, List<SecurityGap> lacks, String route, String program, String token, long count, long agoMs) {
    public InsecureRequestSummary {
        lacks = List.copyOf(lacks);
    }
}
