package io.raftkv.node.watch;

import java.util.ArrayList;
import java.util.List;

/** A content in the parts in which it is written. */
final class EncodedInitialState {
    final List<byte[]> parts = new ArrayList<>();
    long revision;
    long bytes;
    int readers;
}
