package io.raftkv.util;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SystemdSandboxDiagnosticsTest {
    private static final Map<String, String> SERVICE = Map.of("STATE_DIRECTORY", "/var/lib/raftkv");
    private static final IOException READ_ONLY = new IOException("/srv/audit/audit.log: Read-only file system");

    @Test
    void shouldSuggestDropInForPathOutsideSandbox() {
        assertThat(SystemdSandboxDiagnostics.remedy(Path.of("/srv/audit"), READ_ONLY, SERVICE))
                .hasValueSatisfying(remedy -> assertThat(remedy).contains("ReadWritePaths=/srv/audit "));
    }

    @Test
    void shouldSuggestNothingForOtherFailures() {
        assertThat(SystemdSandboxDiagnostics.remedy(Path.of("/var/lib/raftkv/audit"), READ_ONLY, SERVICE))
                .isEmpty();
        assertThat(SystemdSandboxDiagnostics.remedy(Path.of("/srv/audit"), READ_ONLY, Map.of()))
                .isEmpty();
        assertThat(SystemdSandboxDiagnostics.remedy(
                        Path.of("/srv/audit"), new IOException("No space left on device"), SERVICE))
                .isEmpty();
    }
}
