package io.raftkv.http.etcd;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Splits a streaming RPC's input into frames for {@link GrpcFraming#decode}. Not thread-safe. */
interface FrameSplitter {
    /** @throws io.raftkv.api.ApiException if a message is too large or cannot be converted */
    void accept(ByteBuffer input, Consumer<byte[]> onFrame);

    boolean isInsideFrame();
}
