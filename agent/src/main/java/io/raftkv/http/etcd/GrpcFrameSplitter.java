package io.raftkv.http.etcd;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.eclipse.jetty.util.BufferUtil;

/** Splits gRPC input at the lengths that its messages announce. */
final class GrpcFrameSplitter implements FrameSplitter {
    private final int messageBytesMax;
    private ByteBuffer frame = ByteBuffer.allocate(GrpcFraming.PREFIX_BYTES);

    GrpcFrameSplitter(int messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
    }

    @Override
    public void accept(ByteBuffer input, Consumer<byte[]> onFrame) {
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

    @Override
    public boolean isInsideFrame() {
        return frame.position() > 0;
    }
}
