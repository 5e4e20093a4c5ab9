package io.raftkv.http.etcd;

import io.raftkv.http.codec.EtcdError;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Splits a sequence of JSON objects by matching their braces, so that an idle stream holds no parser. */
final class JsonFrameSplitter implements FrameSplitter {
    private final GatewayRoute route;
    private final int objectBytesMax;

    private final ByteArrayOutputStream object = new ByteArrayOutputStream();
    private int depth;
    private boolean inString;
    private boolean escaped;

    JsonFrameSplitter(GatewayRoute route, int messageBytesMax) {
        this.route = route;
        this.objectBytesMax = 2 * messageBytesMax;
    }

    @Override
    public void accept(ByteBuffer input, Consumer<byte[]> onFrame) {
        while (input.hasRemaining()) {
            byte next = input.get();
            if (depth == 0 && Character.isWhitespace(next)) {
                continue;
            }
            if (object.size() == objectBytesMax) {
                throw EtcdError.REQUEST_TOO_LARGE.exception();
            }
            object.write(next);
            track(next);
            // A stray character also ends here, and the parser rejects it.
            if (depth <= 0) {
                byte[] complete = object.toByteArray();
                object.reset();
                onFrame.accept(route.toFrame(complete));
            }
        }
    }

    private void track(byte next) {
        if (inString) {
            inString = escaped || next != '"';
            escaped = !escaped && next == '\\';
        } else if (next == '"') {
            inString = true;
        } else if (next == '{') {
            depth++;
        } else if (next == '}') {
            depth--;
        }
    }

    @Override
    public boolean isInsideFrame() {
        return object.size() > 0;
    }
}
