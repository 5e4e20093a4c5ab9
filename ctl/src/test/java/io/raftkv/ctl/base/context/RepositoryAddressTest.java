package io.raftkv.ctl.base.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RepositoryAddressTest {
    @ParameterizedTest
    @ValueSource(strings = {"/mnt/backups", "/mnt/backups/", "/mnt/x/../backups", "file:///mnt/backups"})
    void shouldNormalizeDirectoryPath(String text) {
        RepositoryAddress address = new RepositoryAddress(text).absolute();

        assertThat(address.directory()).contains(Path.of("/mnt/backups"));
        assertThat(address.key()).isEqualTo("/mnt/backups");
    }

    @Test
    void shouldAcceptDirectoryThatResemblesUrl() {
        assertThat(new RepositoryAddress("/mnt/s3:/b?x=1").directory()).contains(Path.of("/mnt/s3:/b?x=1"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"s3://bucket/a/b", "S3://bucket/a/b/", "s3://bucket/a/b?region=eu-1", "s3://bucket/a/b/?region=x"
            })
    void shouldGiveEquivalentAddressesSameKey(String text) {
        RepositoryAddress address = new RepositoryAddress(text);

        assertThat(address.directory()).isEmpty();
        assertThat(address.scheme()).contains("s3");
        assertThat(address.key()).isEqualTo("s3://bucket/a/b");
    }

    @Test
    void shouldReadSettings() {
        RepositoryAddress address =
                new RepositoryAddress("s3://b?endpoint=https://minio:9000&ca_file=/etc/my%20ca+1.pem&path_style=true");

        assertThat(address.location()).isEqualTo("b");
        assertThat(address.settings())
                .containsEntry("endpoint", "https://minio:9000")
                .containsEntry("ca_file", "/etc/my ca+1.pem")
                .containsEntry("path_style", "true");
    }

    /** Settings from the command line take precedence over settings from the context file. */
    @Test
    void shouldMergeSettingsOfSameLocation() {
        RepositoryAddress fromContext = new RepositoryAddress("s3://b/p?endpoint=https://minio:9000&region=a");

        assertThat(new RepositoryAddress("s3://b/p?as_of=2h%20ago&region=b")
                        .withDefaultsFrom(fromContext)
                        .settings())
                .containsOnly(
                        Map.entry("endpoint", "https://minio:9000"),
                        Map.entry("region", "b"),
                        Map.entry("as_of", "2h ago"));
        assertThat(fromContext.withDefaultsFrom(fromContext).text()).isEqualTo(fromContext.text());
    }

    @Test
    void shouldRejectPasswordWithoutEchoingIt() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new RepositoryAddress("sftp://joe:hunter2@host/srv"))
                .withMessageContaining("password")
                .withMessageNotContaining("hunter2");
        assertThat(new RepositoryAddress("sftp://joe@host:2222/srv").location()).isEqualTo("joe@host:2222/srv");
    }
}
