package io.raftkv.http.consul;

import io.raftkv.http.codec.ResponseChunk;

/**
 * The index and first chunk of a {@link Listing}.
 *
 * @param found false if the response is 404
 */
record ListHead(ConsulIndex index, boolean found, ResponseChunk chunk) {}
