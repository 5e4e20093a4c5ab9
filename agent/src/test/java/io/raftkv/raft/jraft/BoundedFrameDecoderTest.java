package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.config.AgentConfig;
import io.raftkv.config.ConfigLoader;
import io.raftkv.config.ConfigSources;
import io.raftkv.config.InvalidConfigException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An entry that the HTTP API accepts but the Raft port rejects would block all subsequent writes. */
final class BoundedFrameDecoderTest {
    private static final String LARGEST = "64MiB";
    private static final String TOO_LARGE = "65MiB";
    /** Allows for the entries that the engine batches before a large entry, and for the encoding overhead. */
    private static final long FRAME_OVERHEAD_BYTES = 1 << 20;

    @Test
    void shouldAcceptLargestEntryThatConfigurationAllows() throws InvalidConfigException {
        AgentConfig config = config(LARGEST);
        long largest =
                Math.max(config.limits().maxRequestSizeBytes(), config.wal().batchBytes())
                        + config.limits().maxKeySizeBytes();

        assertThat(BoundedFrameDecoder.FRAME_BYTES_MAX).isGreaterThan((int) (largest + FRAME_OVERHEAD_BYTES));
        assertThat(EngineLibraryConfigurer.CHANNEL_HIGH_MARK_BYTES).isGreaterThan(BoundedFrameDecoder.FRAME_BYTES_MAX);
        assertThatThrownBy(() -> config(TOO_LARGE))
                .as("a higher maximum needs larger frames")
                .hasMessageContaining("limits.max_request_size")
                .hasMessageContaining("wal.batch_bytes");
    }

    private static AgentConfig config(String size) throws InvalidConfigException {
        Map<String, String> settings = Map.of(
                "raft.node_id",
                "node1",
                "limits.max_request_size",
                size,
                "limits.max_key_size",
                "64KiB",
                "wal.batch_bytes",
                size);
        return ConfigLoader.load(new ConfigSources(settings, Map.of(), Optional.empty()))
                .config();
    }
}
