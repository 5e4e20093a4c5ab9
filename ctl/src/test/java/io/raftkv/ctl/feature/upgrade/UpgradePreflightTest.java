package io.raftkv.ctl.feature.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftkv.api.ExitCode;
import io.raftkv.api.node.AgentBinaryInfo;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which binaries may replace a running agent. */
final class UpgradePreflightTest {
    private static final Map<String, Integer> INITIAL = Map.of("command", 1, "placement", 1);
    private static final Map<String, Integer> NESTING = Map.of("command", 5);
    private static final VersionResponse NODE =
            new VersionResponse("2.0.0", "b", "", "17", "node1", "", 1, NESTING, INITIAL, null);

    private final Map<String, String> unreadable = new TreeMap<>();

    @Test
    void shouldAllowARollbackToTheMinimumVersionAfterEveryFeatureWasUsed() {
        AgentBinaryInfo previous = binary("1.6.0", 1, 3, INITIAL);

        UpgradePreflight.requireSupported("node1", previous);
        UpgradePreflight.compareFormats("node1", NODE, previous, unreadable);

        assertThat(unreadable).isEmpty();
    }

    @Test
    void shouldSendAnOlderClusterToTheMinimumVersionFirst(@TempDir Path home) throws IOException {
        Path agent = Files.createDirectories(home.resolve("agent/bin")).getParent();
        Files.createDirectory(agent.resolve("lib"));
        Files.writeString(agent.resolve("bin/raftkv-agent"), "#!/bin/sh\n")
                .toFile()
                .setExecutable(true);
        try (FakeCluster old = FakeCluster.of(3)) {
            CtlRun run =
                    CtlRun.with(home).endpoints(old.endpoints()).run("upgrade", "run", "--package", agent.toString());

            assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.REFUSED);
            assertThat(run.err()).contains("upgrade to 1.6.0 first");
        }
    }

    @Test
    void shouldRefuseABinaryBelowTheMinimumVersion() {
        assertThatExceptionOfType(CtlException.class)
                .isThrownBy(() -> UpgradePreflight.requireSupported("node1", binary("1.5.0", 1, 2, INITIAL)))
                .withMessageContaining("1.5.0, which is too old")
                .satisfies(refusal -> assertThat(refusal.exitCode()).isEqualTo(ExitCode.REFUSED));
    }

    @Test
    void shouldRefuseABinaryThatCannotReadTheNodesData() {
        AgentBinaryInfo later = binary("9.0.0", 6, 3, Map.of("command", 6));

        assertThatExceptionOfType(CtlException.class)
                .isThrownBy(() -> UpgradePreflight.compareFormats("node1", NODE, later, unreadable))
                .withMessageContaining("version 5 of the format 'command'");
    }

    @Test
    void shouldNoteAFormatThatOnlyTheNewBinaryWrites() {
        UpgradePreflight.compareFormats("node1", NODE, binary("3.0.0", 6, 3, INITIAL), unreadable);

        assertThat(unreadable).containsOnlyKeys("command");
    }

    private static AgentBinaryInfo binary(String version, int command, int placement, Map<String, Integer> oldest) {
        return new AgentBinaryInfo(version, "a", Map.of("command", command, "placement", placement), oldest, NESTING);
    }
}
