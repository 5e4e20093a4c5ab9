package io.raftkv.node.watch;

/** Encodes watch responses in a wire format. */
public interface WatchEncoder {
    /** @throws io.raftkv.api.ApiException with TOO_LARGE if the response exceeds the format's limit */
    byte[] encode(WatchResponse watchResponse, boolean values);

    /** Returns whether a command, or the initial state after a reset, may be split across deliveries. */
    boolean isSplittable();

    /** Returns whether events must have their {@link KeyChangeEvent#stored} values, which requires the revision history. */
    default boolean needsStoredValues() {
        return false;
    }

    /** Returns whether events must also have their {@link KeyChangeEvent#replaced} values. */
    default boolean needsReplacedValues() {
        return false;
    }
}
