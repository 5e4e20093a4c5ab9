package io.raftkv.http.etcd;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Bytes;
import io.raftkv.api.Json;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.ChunkFraming;
import io.raftkv.http.codec.GrpcStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.IteratingNestedCallback;

/** Receives a gRPC response, and sends it as etcd's JSON gateway does. */
final class GatewayResponse extends Response.Wrapper {
    private final JsonTranscoder transcoder;
    private final boolean framesChunks;

    /** The parts of a message whose chunk has not begun. Only the last part of a stream's message can be large. */
    private final List<ByteBuffer> unframed = new ArrayList<>();

    private Supplier<HttpFields> trailers = () -> HttpFields.EMPTY;

    GatewayResponse(Request request, Response response, GatewayRoute route) {
        super(request, response);
        this.transcoder = new JsonTranscoder(route.response(), route.streamsResponses());
        this.framesChunks = route.waitsForChanges() && ChunkFraming.appliesTo(request);
    }

    /** Responds with an error. Clients of etcd 3.5 read the field {@code error}, and those of 3.6 {@code message}. */
    static void sendError(Response response, GrpcStatus error, Callback callback) {
        response.setStatus(error.code().httpStatus);
        response.getHeaders().put(Exchange.JSON);
        ObjectNode body = Json.mapper()
                .createObjectNode()
                .put("error", error.message())
                .put("code", error.code().number)
                .put("message", error.message());
        Content.Sink.write(response, true, body + "\n", callback);
    }

    /** Returns the last line of a stream that has failed, again for clients of both versions. */
    private static byte[] errorLine(GrpcStatus error) {
        ObjectNode line = Json.mapper().createObjectNode();
        line.putObject("error")
                .put("grpc_code", error.code().number)
                .put("http_code", error.code().httpStatus)
                .put("message", error.message())
                .put("http_status", HttpStatus.getMessage(error.code().httpStatus))
                .put("code", error.code().number);
        return (line + "\n").getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void setTrailersSupplier(Supplier<HttpFields> trailers) {
        this.trailers = trailers;
    }

    @Override
    public void write(boolean last, ByteBuffer content, Callback callback) {
        Optional<GrpcStatus> error =
                last ? GrpcStatus.errorIn(getHeaders()).or(() -> GrpcStatus.errorIn(trailers.get())) : Optional.empty();
        if (!isCommitted()) {
            getHeaders().remove(HttpHeader.CONTENT_LENGTH);
            getHeaders().remove(GrpcStatus.CODE_HEADER);
            getHeaders().remove(GrpcStatus.MESSAGE_HEADER);
            getHeaders().put(Exchange.JSON).put(Exchange.NO_BUFFERING);
        }
        if (error.isPresent() && isCommitted()) {
            byte[] line = errorLine(error.get());
            super.write(true, ByteBuffer.wrap(framesChunks ? ChunkFraming.frame(line, true) : line), callback);
        } else if (error.isPresent()) {
            sendError(getWrapped(), error.get(), callback);
        } else {
            ByteBuffer part = Objects.requireNonNullElse(content, BufferUtil.EMPTY_BUFFER);
            if (framesChunks) {
                unframed.add(part);
            }
            transcoder.feed(part);
            new SliceWriter(last, callback).iterate();
        }
    }

    /** Puts all slices of a message into one chunk, because clients such as etcd3gw parse each chunk separately. */
    private byte[] frame(byte[] slice, boolean last) throws IOException {
        if (!isCommitted()) {
            ChunkFraming.begin(this);
        }
        boolean ends = !transcoder.isInsideLine();
        byte[] head = unframed.isEmpty()
                ? new byte[0]
                : ChunkFraming.head(ends ? slice.length : transcoder.lineLength(unframed));
        unframed.clear();
        return ends
                ? Bytes.concat(head, slice, ChunkFraming.tail(last && slice.length > 0))
                : Bytes.concat(head, slice);
    }

    /** Converts the next slice only after the previous one has been written. */
    private final class SliceWriter extends IteratingNestedCallback {
        private final boolean last;
        private boolean done;

        SliceWriter(boolean last, Callback callback) {
            super(callback);
            this.last = last;
        }

        @Override
        protected Action process() throws IOException {
            if (done) {
                return Action.SUCCEEDED;
            }
            byte[] slice = transcoder.nextSlice();
            done = !transcoder.hasInput();
            if (slice.length == 0 && !last) {
                return Action.SUCCEEDED;
            }
            boolean end = last && done;
            getWrapped().write(end, ByteBuffer.wrap(framesChunks ? frame(slice, end) : slice), this);
            return Action.SCHEDULED;
        }
    }
}
