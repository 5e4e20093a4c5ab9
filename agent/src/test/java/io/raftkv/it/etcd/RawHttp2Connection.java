package io.raftkv.it.etcd;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.http2.Flags;
import org.eclipse.jetty.http2.frames.FrameType;
import org.eclipse.jetty.http2.hpack.HpackDecoder;
import org.eclipse.jetty.http2.hpack.HpackException;

/** Writes arbitrary HTTP/2 frames (RFC 9113) to a loopback port, and reads only on demand. */
public final class RawHttp2Connection implements AutoCloseable {
    /** Shorter than the port's idle timeouts, so that a timeout cannot pass for a rejection. */
    private static final int READ_TIMEOUT_MILLIS = 15_000;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final HpackDecoder headers = new HpackDecoder(1 << 16, System::nanoTime);
    private int nextStream = 1;

    public record Frame(FrameType type, int flags, int stream, byte[] payload) {}

    public RawHttp2Connection(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        send(FrameType.SETTINGS, 0, 0, new byte[0]);
    }

    void send(FrameType type, int flags, int stream, byte[] payload) throws IOException {
        out.writeInt(payload.length << 8 | type.getType());
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
    }

    /** Starts an RPC such as {@code KV/Put}, and returns its stream. */
    int open(String rpc) throws IOException {
        return open(rpc, Flags.END_HEADERS);
    }

    int open(String rpc, int flags) throws IOException {
        return post("localhost", "/etcdserverpb." + rpc, "application/grpc", flags);
    }

    int post(String authority, String path, String contentType, int flags) throws IOException {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        for (Map.Entry<String, String> header : List.of(
                Map.entry(":method", "POST"),
                Map.entry(":scheme", "http"),
                Map.entry(":authority", authority),
                Map.entry(":path", path),
                Map.entry("content-type", contentType))) {
            block.write(0); // a literal field without indexing, RFC 7541, section 6.2.2
            for (String text : List.of(header.getKey(), header.getValue())) {
                block.write(text.length());
                block.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
            }
        }
        int stream = nextStream;
        nextStream += 2;
        send(FrameType.HEADERS, flags, stream, block.toByteArray());
        return stream;
    }

    /** Adds gRPC's prefix to a message. */
    static byte[] message(byte[] content) {
        return ByteBuffer.allocate(5 + content.length)
                .put((byte) 0)
                .putInt(content.length)
                .put(content)
                .array();
    }

    private void flush() throws IOException {
        out.flush();
    }

    public Frame next(FrameType type) throws IOException {
        flush();
        Frame frame;
        do {
            frame = read();
        } while (frame.type() != type);
        return frame;
    }

    int nextHttpStatus() throws IOException, HpackException {
        return ((MetaData.Response)
                        headers.decode(ByteBuffer.wrap(next(FrameType.HEADERS).payload())))
                .getStatus();
    }

    /** Returns the code and message with which the next RPC ends. */
    String nextStatus() throws IOException, HpackException {
        HttpFields fields;
        do {
            fields = headers.decode(ByteBuffer.wrap(next(FrameType.HEADERS).payload()))
                    .getHttpFields();
        } while (!fields.contains("grpc-status"));
        return fields.get("grpc-status") + " " + fields.get("grpc-message");
    }

    /** Sends a frame, and returns whether the server closes the connection before a read times out. */
    boolean isClosedAfter(FrameType type, int flags, int stream, byte[] payload) throws IOException {
        try {
            send(type, flags, stream, payload);
            flush();
            in.transferTo(OutputStream.nullOutputStream());
            return true;
        } catch (SocketException reset) {
            return true;
        } catch (SocketTimeoutException stillOpen) {
            return false;
        }
    }

    private Frame read() throws IOException {
        int lengthAndType = in.readInt();
        return new Frame(
                FrameType.from(lengthAndType & 0xff),
                in.readUnsignedByte(),
                in.readInt(),
                in.readNBytes(lengthAndType >>> 8));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
