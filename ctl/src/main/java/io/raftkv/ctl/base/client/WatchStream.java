package io.raftkv.ctl.base.client;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.kv.WatchChange;
import io.raftkv.api.kv.WatchLine;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/** Reads one agent's {@code GET /watch} stream, one bookmark at a time. */
public final class WatchStream implements Closeable {
    /** An agent sends a bookmark every 15 seconds, or reports an error within another 11 seconds. */
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    private final StreamedReply reply;
    private final BufferedReader lines;
    private final BooleanSupplier refreshToken;

    /**
     * Creates a stream.
     *
     * @param refreshToken returns whether a new token is available for the next stream
     */
    WatchStream(StreamedReply reply, BooleanSupplier refreshToken) {
        this.refreshToken = refreshToken;
        this.reply = reply;
        this.lines = new BufferedReader(new InputStreamReader(reply.body(), StandardCharsets.UTF_8));
    }

    /**
     * Blocks until the next bookmark. Changes from an incomplete bookmark are discarded.
     *
     * @throws AgentException if the agent ends the stream
     * @throws IOException if the connection is lost or idle for too long
     */
    public WatchChangeBatch next() throws IOException {
        List<WatchChange> changes = new ArrayList<>();
        boolean reset = false;
        for (String text = lines.readLine(); text != null; text = lines.readLine()) {
            WatchLine line = parse(text);
            if (ErrorCode.UNAUTHENTICATED.name().equals(line.end()) && refreshToken.getAsBoolean()) {
                throw new EOFException("the token was rotated");
            }
            if (line.end() != null) {
                throw new AgentException(RequestSender.codeOf(line.end(), ErrorCode.NOT_READY), line.error());
            }
            if (Boolean.TRUE.equals(line.reset())) {
                reset = true;
                changes.clear();
            }
            if (line.changes() != null) {
                changes.addAll(line.changes());
            }
            if (line.revision() != null) {
                return new WatchChangeBatch(line.revision(), reset, changes);
            }
        }
        throw new EOFException("the connection was closed");
    }

    private static WatchLine parse(String text) throws IOException {
        WatchLine line = Json.mapper().readValue(text, WatchLine.class);
        if (line == null || (line.changes() != null && line.changes().stream().anyMatch(Objects::isNull))) {
            throw new IOException("the watch stream has a null instead of an object");
        }
        return line;
    }

    @Override
    public void close() throws IOException {
        reply.connection().close();
    }
}
