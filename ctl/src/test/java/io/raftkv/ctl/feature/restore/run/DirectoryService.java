package io.raftkv.ctl.feature.restore.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.LogQuery;
import io.raftkv.ctl.base.host.NodeFileAccess;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.host.StartGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** A service whose start only writes the identity that an agent would write into its real data directory. */
public final class DirectoryService implements HostService {
    public static final long NEW_EPOCH = 2;

    private final Path data;
    private volatile boolean running;
    private volatile StartGuard guard;
    private boolean enabled;
    private volatile boolean reinstalled;

    DirectoryService(Path data) {
        this.data = data;
    }

    /** Makes the node a running member of epoch 1. */
    void runWithOldData() throws IOException {
        writeIdentity(1);
        Files.writeString(data.resolve("old"), "old data");
        running = true;
    }

    /** Deletes the node's Raft state and start guard, and resets its configuration. */
    void reinstall() throws IOException {
        Files.deleteIfExists(data.resolve("raft/identity"));
        Files.deleteIfExists(data.resolve("raft"));
        guard = null;
        reinstalled = true;
    }

    @Override
    public boolean isFreshInstallation() {
        return reinstalled;
    }

    private void writeIdentity(long epoch) throws IOException {
        Files.writeString(
                Files.createDirectories(data.resolve("raft")).resolve("identity"),
                "{\"identity\":{\"epoch\":" + epoch + ",\"foundings\":[{}]}}");
    }

    @Override
    public void start(Duration timeout) {
        assertThat(guard).as("the start guard").isNull();
        try {
            if (!Files.exists(data.resolve("raft/identity"))) {
                writeIdentity(NEW_EPOCH);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        running = true;
    }

    @Override
    public void stop(Duration timeout) {
        running = false;
    }

    @Override
    public ServiceStatus status() {
        return new ServiceStatus(running ? ServiceState.RUNNING : ServiceState.STOPPED, Optional.empty(), "simulated");
    }

    @Override
    public boolean startsAtBoot() {
        return enabled;
    }

    @Override
    public void setStartsAtBoot(boolean starts) {
        enabled = starts;
    }

    @Override
    public Optional<StartGuard> startGuard() {
        return Optional.ofNullable(guard);
    }

    @Override
    public void setStartGuard(StartGuard next) {
        guard = next;
    }

    @Override
    public void liftStartGuard() {
        guard = null;
    }

    @Override
    public Path configDirectory() {
        return data.getParent();
    }

    @Override
    public AgentInstaller software() {
        throw new UnsupportedOperationException();
    }

    @Override
    public NodeFileAccess files() {
        return NodeFileAccess.LOCAL;
    }

    @Override
    public void log(LogQuery query, Consumer<String> lines) {}
}
