package io.raftkv.ctl.base.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.backup.BackupStart;
import io.raftkv.command.LogPosition;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that raftkvctl compresses an incremental backup that the agent sends uncompressed to save CPU time. */
final class BackupStreamTest {
    private static final byte[] CONTENT = new byte[1 << 20];

    private FakeCluster cluster;
    private byte[] sent;

    @BeforeEach
    void start() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream gzip = new UncompressedGzipStream(bytes)) {
            gzip.write(CONTENT);
        }
        sent = bytes.toByteArray();
        cluster = FakeCluster.of(1);
        cluster.node(1).backup(sent, sent.length);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldCompressTheArchive() throws IOException {
        byte[] copy = copy();

        assertThat(copy.length).isLessThan(sent.length / 10);
        assertThat(new GZIPInputStream(new ByteArrayInputStream(copy))).hasBinaryContent(CONTENT);
    }

    @Test
    void shouldReportTruncationAndCorruptionAsTransferFailures() {
        cluster.node(1).backup(Arrays.copyOf(sent, sent.length / 2), sent.length / 2);
        assertThatThrownBy(this::copy).isInstanceOf(BackupTransferException.class);

        sent[sent.length / 2] ^= 1;
        cluster.node(1).backup(sent, sent.length);
        assertThatThrownBy(this::copy).isInstanceOf(BackupTransferException.class);
    }

    private byte[] copy() throws IOException {
        BackupStart.Continuation parent =
                new BackupStart.Continuation("parent", DataDirectoryFixture.CLUSTER, 1, new LogPosition(1, 1), 1);
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        try (AgentClient client = AgentClient.of(
                        Context.of("test", List.of(cluster.endpoints())), Optional.empty(), Duration.ofMinutes(1));
                BackupStream stream = client.backup(new BackupRequestOptions(false, 0, true), Optional.of(parent))) {
            stream.copyTo(copy, done -> {});
        }
        return copy.toByteArray();
    }

    private static final class UncompressedGzipStream extends GZIPOutputStream {
        UncompressedGzipStream(OutputStream target) throws IOException {
            super(target);
            def.setLevel(Deflater.NO_COMPRESSION);
        }
    }
}
