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

/**
 * Tests how the Raft port classifies a connection by its first byte: 1 or 2 starts a plaintext request, and 0x16 starts
 * a TLS handshake. The first byte must arrive within 20 seconds, and a handshake has its own timeout. The channels are
 * in memory, and the test advances their clock.
 */
final class ProtocolDetectorTest {
    private static final byte[] REQUEST = {1, 1, 0, 0, 1, 0, 0, 0, 7, 1, 0, 0, 16, 0, 0, 0, 0, 0, 0, 0, 0, 0};
    private static final int HANDSHAKE_TURNS = 3;
    private static final PlaintextMode NO_TLS = null;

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
            for (EmbeddedChannel accepted : List.of(
                    newConnection(NO_TLS), newConnection(PlaintextMode.ACCEPTED), newConnection(PlaintextMode.USED))) {
                accepted.writeInbound(Unpooled.copiedBuffer(REQUEST, 0, cut));
                accepted.writeInbound(Unpooled.copiedBuffer(REQUEST, cut, REQUEST.length - cut));

                assertThat(drain(accepted::readInbound)).isEqualTo(REQUEST);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldAcceptTlsRegardlessOfFragmentation(PlaintextMode plain) {
        for (int piece : new int[] {1, Integer.MAX_VALUE}) {
            EmbeddedChannel accepted = newConnection(plain);

            sendRequestOverTls(accepted, piece);

            assertThat(drain(accepted::readInbound)).isEqualTo(REQUEST);
        }
    }

    @Test
    void shouldCloseUnsupportedProtocolsWithoutForwardingData() {
        for (PlaintextMode plain : Arrays.asList(NO_TLS, PlaintextMode.REFUSED, PlaintextMode.ACCEPTED)) {
            for (int first = 0; first < 256; first++) {
                boolean plainAccepted = (first == 1 || first == 2) && plain != PlaintextMode.REFUSED;
                boolean tlsAccepted = first == 0x16 && plain != NO_TLS;
                EmbeddedChannel accepted = newConnection(plain);

                accepted.writeInbound(Unpooled.wrappedBuffer(new byte[] {(byte) first, 3}));

                assertThat(accepted.isOpen()).as("%d with %s", first, plain).isEqualTo(plainAccepted || tlsAccepted);
                assertThat(drain(accepted::readInbound)).hasSize(plainAccepted ? 2 : 0);
            }
        }
    }

    @Test
    void shouldCloseOnlyConnectionsThatStaySilent() {
        EmbeddedChannel silent = newConnection(PlaintextMode.ACCEPTED);
        EmbeddedChannel plain = newConnection(PlaintextMode.ACCEPTED);
        EmbeddedChannel encrypted = newConnection(PlaintextMode.ACCEPTED);
        EmbeddedChannel stuck = newConnection(PlaintextMode.ACCEPTED);
        List<EmbeddedChannel> all = List.of(silent, plain, encrypted, stuck);

        advanceTime(all, 19);
        plain.writeInbound(Unpooled.copiedBuffer(REQUEST));
        sendRequestOverTls(encrypted, Integer.MAX_VALUE);
        stuck.writeInbound(Unpooled.wrappedBuffer(new byte[] {0x16}));
        assertThat(all).allMatch(EmbeddedChannel::isOpen);

        advanceTime(all, 1);
        assertThat(all).extracting(EmbeddedChannel::isOpen).containsExactly(false, true, true, true);

        advanceTime(all, 20);
        assertThat(all).extracting(EmbeddedChannel::isOpen).containsExactly(false, true, true, false);
    }

    @Test
    void shouldEvictOldestPendingHandshakeButNeverMember() {
        EmbeddedChannel member = newConnection(PlaintextMode.REFUSED);
        sendRequestOverTls(member, Integer.MAX_VALUE);
        List<EmbeddedChannel> idle = Stream.generate(() -> newConnection(PlaintextMode.REFUSED))
                .limit(PendingHandshakeLimiter.CONNECTIONS_MAX)
                .toList();
        idle.get(0).writeInbound(Unpooled.wrappedBuffer(new byte[] {0x16}));
        assertThat(idle).allMatch(EmbeddedChannel::isOpen);

        EmbeddedChannel late = newConnection(PlaintextMode.REFUSED);
        sendRequestOverTls(late, Integer.MAX_VALUE);

        assertThat(idle).filteredOn(connection -> !connection.isOpen()).containsExactly(idle.get(0));
        assertThat(drain(late::readInbound)).isEqualTo(REQUEST);
        assertThat(member.isOpen()).isTrue();
    }

    /** Returns a new inbound connection to a port that treats plaintext as specified. */
    private EmbeddedChannel newConnection(PlaintextMode plain) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        Optional<PeerTlsHandlerFactory> tls =
                Optional.ofNullable(plain).map(taken -> new PeerTlsHandlerFactory(files, taken));
        channel.pipeline().addLast(new ProtocolDetector(tls, pendingHandshakes, refusals));
        return channel;
    }

    private static void sendRequestOverTls(EmbeddedChannel accepted, int pieceBytes) {
        SSLEngine engine = files.current().context().createSSLEngine();
        engine.setUseClientMode(true);
        EmbeddedChannel caller = new EmbeddedChannel(new SslHandler(engine));
        caller.writeAndFlush(Unpooled.copiedBuffer(REQUEST));
        for (int turn = 0; turn < HANDSHAKE_TURNS; turn++) {
            ByteBuf sent = Unpooled.wrappedBuffer(drain(caller::readOutbound));
            while (sent.isReadable()) {
                accepted.writeInbound(sent.readBytes(Math.min(pieceBytes, sent.readableBytes())));
            }
            caller.writeInbound(Unpooled.wrappedBuffer(drain(accepted::readOutbound)));
        }
    }

    private static void advanceTime(List<EmbeddedChannel> connections, int seconds) {
        for (EmbeddedChannel connection : connections) {
            connection.advanceTimeBy(seconds, TimeUnit.SECONDS);
            connection.runPendingTasks();
        }
    }

    private static byte[] drain(Supplier<ByteBuf> queue) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (ByteBuf next = queue.get(); next != null; next = queue.get()) {
            bytes.writeBytes(ByteBufUtil.getBytes(next));
            next.release();
        }
        return bytes.toByteArray();
    }
}
