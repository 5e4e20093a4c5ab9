package io.raftkv.ctl.feature.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.power.PowerCuts;
import io.raftkv.ctl.testing.power.RecordedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a power failure during an offboarding cannot lose a token's new secret. */
final class OffboardingDirectoryTest {
    @Test
    void shouldKeepANewSecretInItsPendingOrItsFinalFile(@TempDir Path home) throws IOException {
        String path = home.toString();
        OffboardingDirectory directory = new OffboardingDirectory(home);
        String file = directory.tokenFile("app").toString();
        try (RecordedProcess process = new RecordedProcess()) {
            new PowerCuts(process, home, () -> new OffboardingDirectory(Path.of(path)).pendingSecret("app"));
            String secret = directory.pendingSecret("app");

            new PowerCuts(
                            process,
                            home,
                            () -> new OffboardingDirectory(Path.of(path)).publishSecret("app", Path.of(file)))
                    .atEveryStep(() -> assertThat(
                                    directory.hasPendingSecret("app")
                                            ? directory.pendingSecret("app")
                                            : Files.readString(Path.of(file)).strip())
                            .isEqualTo(secret));
        }
    }
}
