package io.raftkv.node.watch;

import io.raftkv.limit.Client;
import java.util.ArrayList;
import java.util.List;

/** A watch's initial state, encoded in the parts that are written to the client. */
final class EncodedInitialState {
    final List<byte[]> parts = new ArrayList<>();
    long revision;
    long bytes;
    int readers;
    /** The client that is charged for the memory. */
    Client client;
}
