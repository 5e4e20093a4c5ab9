package io.raftkv.ctl.service.repository.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how an S3 repository's location is resolved from its address and the AWS environment variables. */
final class S3AddressTest {
    @TempDir
    private Path home;

    private static S3Address address(String text) {
        return S3Address.of(new RepositoryAddress(text));
    }

    @Test
    void shouldPutAllObjectsBelowThePrefix() {
        assertThat(address("s3://bucket").prefix()).isEmpty();
        assertThat(address("s3://bucket/").prefix()).isEmpty();
        assertThat(address("s3://bucket/a/b/").prefix()).isEqualTo("a/b/");
        assertThatThrownBy(() -> address("s3:///a")).hasMessageContaining("has no bucket name");
    }

    @Test
    void shouldFillMissingSettingsFromEnvironment() {
        Map<String, String> environment = Map.of(
                "HOME", "/home/joe",
                "AWS_ENDPOINT_URL", "http://other:1",
                "AWS_ENDPOINT_URL_S3", "minio:9000",
                "AWS_REGION", "eu-west-1");

        assertThat(address("s3://b?region=eu-north-1")
                        .withEnvironment(environment)
                        .settings())
                .containsEntry("region", "eu-north-1")
                .containsEntry("endpoint", "https://minio:9000")
                .containsEntry("credentials_file", "/home/joe/.aws/credentials");
    }

    /** A scheduled backup runs as root, without the environment of the shell that created the schedule. */
    @Test
    void shouldResolveSameLocationInScheduledRun() throws Exception {
        Path credentials = Files.createDirectories(home.resolve(".aws")).resolve("credentials");
        Files.writeString(credentials, "[night]\n");
        Map<String, String> environment = Map.of(
                "HOME", home.toString(),
                "AWS_PROFILE", "night",
                "AWS_REGION", "eu-west-1",
                "AWS_ENDPOINT_URL_S3", "https://minio:9000");

        RepositoryAddress scheduled = S3Address.selfContained(new RepositoryAddress("s3://b/raftkv"), environment);

        assertThat(scheduled.key()).isEqualTo("s3://b/raftkv");
        assertThat(scheduled.settings())
                .containsOnly(
                        Map.entry("profile", "night"),
                        Map.entry("region", "eu-west-1"),
                        Map.entry("endpoint", "https://minio:9000"),
                        Map.entry("credentials_file", credentials.toString()));
        assertThat(S3Address.selfContained(scheduled, Map.of("HOME", "/root"))).isEqualTo(scheduled);
    }

    @Test
    void shouldRejectScheduleWithEnvironmentOnlyCredentials() {
        Map<String, String> environment = Map.of("AWS_ACCESS_KEY_ID", "AKIA1", "AWS_SECRET_ACCESS_KEY", "hunter2");

        assertThatThrownBy(() -> S3Address.selfContained(new RepositoryAddress("s3://b"), environment))
                .isInstanceOfSatisfying(
                        CtlException.class,
                        refused ->
                                assertThat(refused.remedy().orElseThrow()).contains("aws configure --profile raftkv"))
                .hasMessageNotContainingAny("AKIA1", "hunter2");
        assertThat(S3Address.selfContained(new RepositoryAddress("s3://b?profile=night"), environment)
                        .settings())
                .containsEntry("profile", "night");
    }
}
