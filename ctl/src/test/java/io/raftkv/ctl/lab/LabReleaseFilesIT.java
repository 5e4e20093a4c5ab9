package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code packaging/release} on copies of the sources, and uses its files after the copies have been deleted. */
@Tag("release-platforms")
final class LabReleaseFilesIT {
    @TempDir
    private static Path home;

    @BeforeAll
    static void buildAndExtract() throws Exception {
        build("first", "umask 022");
        run("""
    cd first
    sha256sum --check SHA256SUMS
    mkdir "../my programs"
    for archive in raftkv-agent-*-"$(dpkg --print-architecture)".tar.gz raftkvctl-*.tar.gz; do
        tar -xzf "$archive" -C "../my programs"
    done
    """);
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void shouldBuildIdenticalFilesInAnotherEnvironment() throws Exception {
        build("second", "umask 077; export TZ=Asia/Tokyo LC_ALL=C");

        assertThat(Files.readAllLines(home.resolve("second/SHA256SUMS")))
                .hasSize(11)
                .containsExactlyElementsOf(Files.readAllLines(home.resolve("first/SHA256SUMS")));
    }

    @Test
    void shouldListExactlyTheShippedLibrariesInTheSbom() throws Exception {
        // The build repacks the cryptography provider under another name.
        String shipped = run("find 'my programs' -name '*.jar' -printf '%f\\n'")
                .replaceAll("(-linux-\\w+)?\\.jar", "")
                .replace("corretto-crypto-provider", "AmazonCorrettoCryptoProvider");
        String listed = run("jq -r '.components[] | .name + \"-\" + .version' first/*.cdx.json");

        assertThat(listed.lines().toList())
                .isNotEmpty()
                .hasSameElementsAs(shipped.lines().toList());
    }

    @Test
    void shouldBackUpAndRestoreWithThePortableArchives() throws Exception {
        run("""
    PATH=$(echo "$PWD/my programs"/*/bin):$PATH
    export HOME=$PWD
    for program in "my programs"/*/lib/*; do "$program/class-archive" "$program"; done
    trap 'raftkvctl playground stop' EXIT
    raftkvctl playground start
    raftkvctl kv put greeting before --context playground
    raftkvctl backup create backup.tar.gz --context playground
    raftkvctl kv put greeting after --context playground
    raftkvctl restore run backup.tar.gz --context playground --yes
    raftkvctl kv get greeting --context playground >restored
    """);

        assertThat(home.resolve("restored")).hasContent("before");
    }

    private static void build(String name, String environment) throws Exception {
        run("""
    %2$s
    mkdir %1$s-sources
    tar -c -C "$PROJECT" --exclude=.git --exclude=target . | tar -x --touch --no-same-permissions -C %1$s-sources
    %1$s-sources/packaging/release
    mv %1$s-sources/packaging/target/release %1$s
    rm -r %1$s-sources
    """.formatted(name, environment));
    }

    private static String run(String script) throws Exception {
        Path log = Files.createTempFile(home, "script", ".log");
        ProcessBuilder builder = new ProcessBuilder("bash", "-euo", "pipefail", "-c", script)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("RAFTKV") || name.startsWith("XDG_"));
        builder.environment().remove("JAVA_OPTS"); // The launchers' own JVM options are under test.
        builder.environment().put("PROJECT", Lab.PROJECT.toString());
        int status = builder.start().waitFor();
        String output = Files.readString(log);
        assertThat(status).as("%s", output).isZero();
        return output;
    }
}
