package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the systemd unit's restart policy and the packaging of the systemd files. */
final class ServiceUnitTest {
    private static final Path UNIT = Path.of("../packaging/systemd/raftkv.service");

    /** A disk can stay full for hours, so systemd must never stop retrying. */
    @Test
    void shouldRetryStartIndefinitely() throws IOException {
        assertThat(values("StartLimitIntervalSec")).containsExactly("0");
        assertThat(values("StartLimitBurst")).isEmpty();
        assertThat(values("Restart")).containsExactly("on-failure");
        assertThat(values("RestartSec")).containsExactly("10s");
        assertThat(values("RestartPreventExitStatus")).isEmpty();
    }

    /** If needrestart restarted several nodes after the same library update, the cluster could lose quorum. */
    @Test
    void shouldKeepNeedrestartFromRestartingNodes() throws IOException {
        Matcher exclusion = Pattern.compile("^\\$nrconf\\{override_rc}\\{qr\\((.+)\\)} = 0;$", Pattern.MULTILINE)
                .matcher(Files.readString(UNIT.resolveSibling("raftkv.needrestart")));

        assertThat(exclusion.find()).isTrue();
        assertThat(UNIT.getFileName().toString()).containsPattern(exclusion.group(1));
    }

    @Test
    void shouldPackageEverySystemdFile() throws IOException {
        String packages = Files.readString(Path.of("../packaging/packages/lay-out"));
        try (Stream<Path> files = Files.list(UNIT.getParent())) {
            assertThat(files).allMatch(file -> packages.contains("packaging/systemd/" + file.getFileName() + "\""));
        }
    }

    private static List<String> values(String setting) throws IOException {
        return Files.readAllLines(UNIT).stream()
                .filter(line -> line.startsWith(setting + "="))
                .map(line -> line.substring(setting.length() + 1))
                .toList();
    }
}
