package io.raftkv.ctl.service.repository.sftp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SftpLocationTest {
    @TempDir
    private Path home;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sftp://store/srv/raftkv                  | store                        | /srv/raftkv
            SFTP://backup@store/srv/raftkv/          | backup@store                 | /srv/raftkv
            sftp://backup@store:2222/srv/raftkv      | ssh://backup@store:2222      | /srv/raftkv
            sftp://backup@store//srv/raftkv          | backup@store                 | /srv/raftkv
            sftp://store/~/raftkv                    | store                        | raftkv
            sftp://store/~                           | store                        | .
            sftp://store                             | store                        | .
            sftp://[::1]:22/srv                      | ssh://[::1]:22               | /srv
            sftp://u1%40example.org@store/my%20files | ssh://u1%40example.org@store | /my files
            sftp://u1@example.org@store/srv          | u1@example.org@store         | /srv
            sftp://u1@example.org@store:22/srv       | ssh://u1%40example.org@store:22 | /srv
            sftp://store/a+b                         | store                        | /a+b
            """)
    void shouldParseLoginAndDirectory(String address, String login, String directory) {
        SftpLocation location = SftpLocation.of(new RepositoryAddress(address), Map.of());

        assertThat(location.login().destination()).isEqualTo(login);
        assertThat(location.directory()).isEqualTo(directory);
    }

    /** A scheduled backup has neither the environment nor the home directory of the user who created the schedule. */
    @Test
    void shouldIncludeSshFilesInAddressForScheduledRuns() throws Exception {
        Path configuration = Files.createFile(home.resolve("ssh & config"));
        Path key = Files.createFile(home.resolve("key"));
        RepositoryAddress given = new RepositoryAddress("sftp://store/srv?identity=" + key);

        RepositoryAddress scheduled =
                SftpLocation.selfContained(given, Map.of(HostConnector.SSH_CONFIG, configuration.toString()));

        assertThat(scheduled.key()).isEqualTo(given.key());
        assertThat(SftpLocation.of(scheduled, Map.of()).login().identity()).contains(key);
        assertThat(SftpLocation.of(scheduled, Map.of()).login().configuration()).contains(configuration);
        assertThat(SftpLocation.selfContained(scheduled, Map.of())).isEqualTo(scheduled);
        assertThat(SftpLocation.selfContained(new RepositoryAddress("sftp://store/srv"), Map.of()))
                .hasToString("sftp://store/srv");
        assertThat(SftpLocation.selfContained(
                        new RepositoryAddress("sftp://store/srv?identity=~/key"), Map.of("HOME", home.toString())))
                .isEqualTo(given);
        Files.delete(key);
        assertThatThrownBy(() -> SftpLocation.selfContained(given, Map.of()))
                .isInstanceOfSatisfying(
                        CtlException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.NOT_FOUND));
    }
}
