package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.raftkv.tls.CertificateReloader;
import io.raftkv.tls.PlaintextMode;
import io.raftkv.tls.PortTlsFiles;
import io.raftkv.tls.TestAuthority;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The front of the Raft port, in memory and with a clock that the test moves. */
final class ProtocolDetectorTest {
    private static final byte[] REQUEST = {1, 1, 0, 0, 1, 0, 0, 0, 7, 1, 0, 0, 16, 0, 0, 0, 0, 0, 0, 0, 0, 0};
    private static final int HANDSHAKE_TURNS = 3;

    private static CertificateReloader files;

    private final PendingHandshakeLimiter pendingHandshakes = new PendingHandshakeLimiter();
    private final RejectedConnectionLogger refusals = new RejectedConnectionLogger("refused");

    @BeforeAll
    static void makeCertificates(@TempDir Path directory) throws IOException {
        TestAuthority authority = TestAuthority.named("members");
        Path own = TestAuthority.put(
                directory.resolve("node.pem"), authority.member().pem());
        Path ca = TestAuthority.put(directory.resolve("ca.pem"), authority.pem());
        files = new CertificateReloader(PortTlsFiles.ofRaft(own, own, ca, Optional.empty()));
    }

    @Test
    void shouldForwardPlaintextRequestsSplitAtAnyOffset() {
        for (int cut = 1; cut < REQUEST.length; cut++) {
            for (EmbeddedChannel accepted :
                    List.of(accepted(null), accepted(PlaintextMode.ACCEPTED), accepted(PlaintextMode.USED))) {
                accepted.writeInbound(Unpooled.copiedBuffer(REQUEST, 0, cut));
                accepted.writeInbound(Unpooled.copiedBuffer(REQUEST, cut, REQUEST.length - cut));

                assertThat(all(accepted::readInbound)).isEqualTo(REQUEST);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldAcceptTlsRegardlessOfFragmentation(PlaintextMode plain) {
        for (int piece : new int[] {1, Integer.MAX_VALUE}) {
            EmbeddedChannel accepted = accepted(plain);

            callByTls(accepted, piece);

            assertThat(all(accepted::readInbound)).isEqualTo(REQUEST);
        }
    }

    @Test
    void shouldCloseUnsupportedProtocolsWithoutForwardingData() {
        for (PlaintextMode plain : Arrays.asList(null, PlaintextMode.REFUSED, PlaintextMode.ACCEPTED)) {
            for (int first = 0; first < 256; first++) {
                boolean plainTaken = (first == 1 || first == 2) && plain != PlaintextMode.REFUSED;
                boolean tlsTaken = first == 0x16 && plain != null;
                EmbeddedChannel accepted = accepted(plain);

                accepted.writeInbound(Unpooled.wrappedBuffer(new byte[] {(byte) first, 3}));

                assertThat(accepted.isOpen()).as("%d with %s", first, plain).isEqualTo(plainTaken || tlsTaken);
                assertThat(all(accepted::readInbound)).hasSize(plainTaken ? 2 : 0);
            }
        }
    }

    @Test
    void shouldCloseOnlyConnectionsThatStaySilent() {
        EmbeddedChannel silent = accepted(PlaintextMode.ACCEPTED);
        EmbeddedChannel plain = accepted(PlaintextMode.ACCEPTED);
        EmbeddedChannel encrypted = accepted(PlaintextMode.ACCEPTED);
        EmbeddedChannel stuck = accepted(PlaintextMode.ACCEPTED);
        List<EmbeddedChannel> all = List.of(silent, plain, encrypted, stuck);

        pass(all, 19);
        plain.writeInbound(Unpooled.copiedBuffer(REQUEST));
        callByTls(encrypted, Integer.MAX_VALUE);
        stuck.writeInbound(Unpooled.wrappedBuffer(new byte[] {0x16}));
        assertThat(all).allMatch(EmbeddedChannel::isOpen);

        pass(all, 1);
        assertThat(all).extracting(EmbeddedChannel::isOpen).containsExactly(false, true, true, true);

        pass(all, 20);
        assertThat(all).extracting(EmbeddedChannel::isOpen).containsExactly(false, true, true, false);
    }

    @Test
    void shouldEvictOldestPendingHandshakeButNeverMember() {
        EmbeddedChannel member = accepted(PlaintextMode.REFUSED);
        callByTls(member, Integer.MAX_VALUE);
        List<EmbeddedChannel> idle = Stream.generate(() -> accepted(PlaintextMode.REFUSED))
                .limit(PendingHandshakeLimiter.CONNECTIONS_MAX)
                .toList();
        idle.get(0).writeInbound(Unpooled.wrappedBuffer(new byte[] {0x16}));
        assertThat(idle).allMatch(EmbeddedChannel::isOpen);

        EmbeddedChannel late = accepted(PlaintextMode.REFUSED);
        callByTls(late, Integer.MAX_VALUE);

        assertThat(idle).filteredOn(connection -> !connection.isOpen()).containsExactly(idle.get(0));
        assertThat(all(late::readInbound)).isEqualTo(REQUEST);
        assertThat(member.isOpen()).isTrue();
    }

    /** @param plain {@code null} for a port without TLS */
    private EmbeddedChannel accepted(PlaintextMode plain) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        Optional<PeerTlsHandlerFactory> tls =
                Optional.ofNullable(plain).map(taken -> new PeerTlsHandlerFactory(files, taken));
        channel.pipeline().addLast(new ProtocolDetector(tls, pendingHandshakes, refusals));
        return channel;
    }

    private static void callByTls(EmbeddedChannel accepted, int pieceBytes) {
        SSLEngine engine = files.current().context().createSSLEngine();
        engine.setUseClientMode(true);
        EmbeddedChannel caller = new EmbeddedChannel(new SslHandler(engine));
        caller.writeAndFlush(Unpooled.copiedBuffer(REQUEST));
        for (int turn = 0; turn < HANDSHAKE_TURNS; turn++) {
            ByteBuf sent = Unpooled.wrappedBuffer(all(caller::readOutbound));
            while (sent.isReadable()) {
                accepted.writeInbound(sent.readBytes(Math.min(pieceBytes, sent.readableBytes())));
            }
            caller.writeInbound(Unpooled.wrappedBuffer(all(accepted::readOutbound)));
        }
    }

    private static void pass(List<EmbeddedChannel> connections, int seconds) {
        for (EmbeddedChannel connection : connections) {
            connection.advanceTimeBy(seconds, TimeUnit.SECONDS);
            connection.runPendingTasks();
        }
    }

    private static byte[] all(Supplier<ByteBuf> queue) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (ByteBuf next = queue.get(); next != null; next = queue.get()) {
            bytes.writeBytes(ByteBufUtil.getBytes(next));
            next.release();
        }
        return bytes.toByteArray();
    }
}
