package io.raftkv.ctl.base.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/**
 * Streams a chunked response body (RFC 9112, section 7.1). It reports end of stream only after the final chunk, so
 * truncation is an error.
 */
final class ChunkedResponseStream extends InputStream {
    private final HttpReader reader;
    private Map<String, String> trailers = Map.of();
    private long chunkRemaining;
    private boolean started;
    private boolean ended;

    ChunkedResponseStream(HttpReader reader) {
        this.reader = reader;
    }

    /**
     * Returns the trailers by lowercase name. The map is empty before the end of the body, or if a proxy dropped them.
     */
    Map<String, String> trailers() {
        return trailers;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (chunkRemaining == 0 && !ended) {
            nextChunk();
        }
        if (ended) {
            return -1;
        }
        int count = reader.read(target, offset, (int) Math.min(length, chunkRemaining));
        if (count < 0) {
            throw new EOFException("the connection was closed in the middle of the response");
        }
        chunkRemaining -= count;
        return count;
    }

    private void nextChunk() throws IOException {
        if (started && !reader.line().isEmpty()) {
            throw new IOException("bad chunk");
        }
        started = true;
        String size = reader.line();
        int extension = size.indexOf(';');
        try {
            chunkRemaining = Long.parseLong((extension < 0 ? size : size.substring(0, extension)).trim(), 16);
        } catch (NumberFormatException e) {
            throw new IOException("bad chunk", e);
        }
        if (chunkRemaining < 0) {
            throw new IOException("bad chunk");
        }
        if (chunkRemaining == 0) {
            trailers = reader.trailers();
            ended = true;
        }
    }
}
