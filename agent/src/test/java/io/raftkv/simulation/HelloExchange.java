package io.raftkv.simulation;

import io.raftkv.api.cluster.PeerHello;

/**
 * A hello and its response, which may still be in transit.
 *
 * @param sequence the position of the response among all responses, in the order in which they were created
 */
record HelloExchange(String url, PeerHello request, PeerHello response, long sequence) {}
