package io.raftkv.ctl.feature.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.host.ServiceEnvFile;
import io.raftkv.ctl.service.credentials.JwtSecretProvisioner;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests that the progress of a JWT secret rotation is derived from the hosts' secrets files alone. Each file has the
 * secret in use and optionally a second accepted one. Generated secrets are numbered, but manual ones are not.
 */
final class SecretRotationTest {
    private static final String MANUAL = "x".repeat(32);
    private static final String FIRST = JwtSecretProvisioner.generate(1);
    private static final String SECOND = JwtSecretProvisioner.generate(2);

    @Test
    void shouldStartNextRotationOnlyWhenNoNodeHasTwoSecrets() {
        assertThat(AccessRotateCommand.nextNumber(List.of(file(MANUAL, "")))).isEqualTo(1);
        assertThat(AccessRotateCommand.nextNumber(List.of(file(MANUAL, FIRST), file(MANUAL, ""))))
                .isEqualTo(1);
        assertThat(AccessRotateCommand.nextNumber(
                        List.of(file(SECOND, ""), file(SECOND, FIRST) + SecretRotationOperation.OLD_SECRET_MARKER)))
                .isEqualTo(2);
        assertThat(AccessRotateCommand.nextNumber(List.of(file(SECOND, ""), file(SECOND, ""))))
                .isEqualTo(3);
    }

    @Test
    void shouldDistinguishNewSecretFromOldSecret() {
        assertThat(remainingPhases(file(FIRST, SECOND)))
                .containsExactly(SecretRotationPhase.USE, SecretRotationPhase.FORGET);
        assertThat(remainingPhases(file(SECOND, FIRST) + SecretRotationOperation.OLD_SECRET_MARKER))
                .containsExactly(SecretRotationPhase.FORGET);
    }

    @Test
    void shouldRefuseDuringManualRotation() {
        for (String used : List.of("y".repeat(32), FIRST, SECOND)) {
            assertThatThrownBy(() -> AccessRotateCommand.nextNumber(List.of(file(used, MANUAL))))
                    .hasMessageContaining("manual rotation");
        }
    }

    @Test
    void shouldParseAndUpdateManuallyEditedSecretsFile() {
        String saved =
                "# Secrets\r\n#RAFTKV_JWT_SECRET=\r\nRAFTKV_JWT_SECRET=old\r\nJAVA_OPTS=-Dx=1\r\n RAFTKV_JWT_SECRET = \"a b=\" ";

        assertThat(ServiceEnvFile.valueIn(saved, ServiceEnvFile.SECRET)).hasValue("\"a b=\"");
        assertThat(ServiceEnvFile.valueIn(saved, ServiceEnvFile.SECOND_SECRET)).isEmpty();
        assertThat(ServiceEnvFile.with(saved, ServiceEnvFile.SECRET, Optional.of("new")))
                .isEqualTo("# Secrets\n#RAFTKV_JWT_SECRET=\nJAVA_OPTS=-Dx=1\nRAFTKV_JWT_SECRET=new\n");
    }

    private static List<SecretRotationPhase> remainingPhases(String file) {
        int number = AccessRotateCommand.nextNumber(List.of(file));
        return Stream.of(SecretRotationPhase.values())
                .filter(secretRotationPhase -> !secretRotationPhase.isAppliedIn(file, number))
                .toList();
    }

    private static String file(String used, String also) {
        return ServiceEnvFile.SECRET + "=" + used + "\n" + ServiceEnvFile.SECOND_SECRET + "=" + also + "\n";
    }
}
