package io.raftkv.http.etcd;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Splits the output of {@link EtcdWatchEncoder} between events, without copying the bytes that watchers share. */
final class WatchFragmenter {
    /** Only a fragment with a single event is larger. */
    private static final int FRAGMENT_BYTES_MAX = 1536 << 10;

    private WatchFragmenter() {}

    /** Returns at least one fragment. */
    static List<ByteBuffer> split(byte[] events) {
        List<ByteBuffer> fragments = new ArrayList<>();
        CodedInputStream input = CodedInputStream.newInstance(events);
        int start = 0;
        try {
            while (!input.isAtEnd()) {
                int eventStart = input.getTotalBytesRead();
                input.skipField(input.readTag());
                if (eventStart > start && input.getTotalBytesRead() - start > FRAGMENT_BYTES_MAX) {
                    fragments.add(ByteBuffer.wrap(events, start, eventStart - start));
                    start = eventStart;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        fragments.add(ByteBuffer.wrap(events, start, events.length - start));
        return fragments;
    }
}
