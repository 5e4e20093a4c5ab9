package io.raftkv.ctl.programs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** A DNS server that resolves every name to one loopback address (RFC 1035, section 4.1). */
final class LoopbackDns {
    private static final int MESSAGE_BYTES_MAX = 512;
    private static final int ID_BYTES = 2;
    private static final int TYPE_AND_CLASS_BYTES = 4;
    private static final int POLL_MILLIS = 1_000;

    /** The header of a successful response with one question and one answer, without the ID. */
    private static final byte[] HEADER = HexFormat.of().parseHex("81800001000100000000");

    /** An A record for the question's name, without the last byte of 127.0.0.x. */
    private static final byte[] RECORD = HexFormat.of().parseHex("c00c000100010000000100047f0000");

    private final DatagramSocket socket;
    private volatile int lastOctet = 1;

    LoopbackDns() throws IOException {
        socket = new DatagramSocket(new InetSocketAddress("127.0.0.1", 0));
        socket.setSoTimeout(POLL_MILLIS);
    }

    String address() {
        return "127.0.0.1:" + socket.getLocalPort();
    }

    /** Resolves all names to 127.0.0.{@code octet}. */
    void resolveTo(int octet) {
        lastOctet = octet;
    }

    /** Serves queries in the background until the client exits. */
    void serveWhile(Process client) {
        Thread thread = new Thread(
                () -> {
                    try (socket) {
                        while (client.isAlive()) {
                            respond();
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                "loopback-dns");
        thread.setDaemon(true);
        thread.start();
    }

    private void respond() throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[MESSAGE_BYTES_MAX], MESSAGE_BYTES_MAX);
        try {
            socket.receive(packet);
        } catch (SocketTimeoutException idle) {
            return;
        }
        ByteBuffer message =
                ByteBuffer.wrap(packet.getData()).position(ID_BYTES).put(HEADER);
        for (int label = message.get(); label != 0; label = message.get()) {
            message.position(message.position() + label);
        }
        message.position(message.position() + TYPE_AND_CLASS_BYTES).put(RECORD).put((byte) lastOctet);
        packet.setLength(message.position());
        socket.send(packet);
    }
}
