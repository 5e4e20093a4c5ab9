package io.raftkv.http.etcd;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.eclipse.jetty.util.BufferUtil;

/** Splits a streaming RPC's input into frames for {@link GrpcFraming#decode}. Not thread-safe. */
final class GrpcFrameSplitter {
    private final int messageBytesMax;
    private ByteBuffer frame = ByteBuffer.allocate(GrpcFraming.PREFIX_BYTES);

    GrpcFrameSplitter(int messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
    }

    /** @throws io.raftkv.api.ApiException if a message is compressed or too large */
    void accept(ByteBuffer input, Consumer<byte[]> onFrame) {
        while (input.hasRemaining()) {
            BufferUtil.put(input, frame);
            if (frame.hasRemaining()) {
                return;
            }
            int frameBytes = GrpcFraming.PREFIX_BYTES + GrpcFraming.messageLength(frame.array(), messageBytesMax);
            if (frameBytes > frame.capacity()) {
                frame = ByteBuffer.allocate(frameBytes).put(frame.flip());
            } else {
                byte[] complete = frame.array();
                frame = ByteBuffer.allocate(GrpcFraming.PREFIX_BYTES);
                onFrame.accept(complete);
            }
        }
    }

    boolean isInsideFrame() {
        return frame.position() > 0;
    }
}
