package io.raftkv.util;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The packaged systemd service may write only to its state directory. All other paths appear read-only. */
final class SystemdSandboxDiagnosticsTest {
    private static final Map<String, String> SYSTEMD_ENVIRONMENT = Map.of("STATE_DIRECTORY", "/var/lib/raftkv");
    private static final IOException READ_ONLY = new IOException("/srv/audit/audit.log: Read-only file system");

    @Test
    void shouldSuggestDropInForPathOutsideSandbox() {
        assertThat(SystemdSandboxDiagnostics.remedy(Path.of("/srv/audit"), READ_ONLY, SYSTEMD_ENVIRONMENT))
                .hasValueSatisfying(remedy -> assertThat(remedy).contains("ReadWritePaths=/srv/audit "));
    }

    @Test
    void shouldSuggestNothingForOtherFailures() {
        assertThat(SystemdSandboxDiagnostics.remedy(Path.of("/var/lib/raftkv/audit"), READ_ONLY, SYSTEMD_ENVIRONMENT))
                .isEmpty();
        assertThat(SystemdSandboxDiagnostics.remedy(Path.of("/srv/audit"), READ_ONLY, Map.of()))
                .isEmpty();
        assertThat(SystemdSandboxDiagnostics.remedy(
                        Path.of("/srv/audit"), new IOException("No space left on device"), SYSTEMD_ENVIRONMENT))
                .isEmpty();
    }
}
