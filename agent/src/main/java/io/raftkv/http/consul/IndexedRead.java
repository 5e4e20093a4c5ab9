package io.raftkv.http.consul;

import java.util.Optional;

/**
 * The result of a read, with the value of {@code X-Consul-Index}.
 *
 * @param body the response body, which is empty if nothing was found
 * @param unchanged whether the client already has this result, so that a blocking query continues to wait
 */
record IndexedRead(long index, boolean unchanged, Optional<byte[]> body) {}
