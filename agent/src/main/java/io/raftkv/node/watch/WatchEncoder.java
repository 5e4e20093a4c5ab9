package io.raftkv.node.watch;

/** How news look on the wire. */
public interface WatchEncoder {
    /** @throws io.raftkv.api.ApiException TOO_LARGE */
    byte[] encode(WatchResponse watchResponse, boolean values);

    /** Whether a client can take a command, or the content after a reset, in several deliveries. */
    boolean isSplittable();
}
