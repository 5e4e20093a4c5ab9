package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Tests raftkvctl's startup: the launcher, the command model, the training run and argument decoding. */
final class CtlStartupTest {
    @TempDir
    private Path home;

    /** SSH forwards the client's locale name even to hosts on which that locale is not installed. */
    @ParameterizedTest
    @ValueSource(strings = {"src/main/dist/bin/raftkvctl", "../agent/src/main/dist/bin/raftkv-agent"})
    void shouldStartJavaInUtf8WhateverTheLocaleOfTheCaller(String launcher) throws Exception {
        Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho \"$LC_ALL $LANGUAGE\"\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        Path installed = Files.copy(Path.of(launcher), home.resolve("bin/launcher"));
        Files.copy(
                Path.of("../agent/core/src/main/dist/lib/launcher.sh"),
                Files.createDirectories(home.resolve("lib")).resolve("launcher.sh"));
        ProcessBuilder builder = new ProcessBuilder("sh", installed.toString(), "--version").redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", home.toString());
        builder.environment().put("LC_ALL", "xx_XX.UTF-8");
        builder.environment().put("LANGUAGE", "de");

        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).isZero();
        assertThat(output).endsWith("C.UTF-8 C\n");
    }

    /**
     * For a fast start, commands are parsed with a model that the build generates. That model has no help texts, so an
     * empty description shows that the annotations were not read.
     */
    @Test
    void shouldRunACommandWithoutReadingItsAnnotations() {
        CommandLine line = CommandTree.forExecution(List.of("-q", "kv", "get", "key"), Map.of(), Console.system());

        CommandLine get = line.getSubcommands().get("kv").getSubcommands().get("get");
        assertThat(get.getCommandSpec().findOption("--stale").description()).isEmpty();
    }

    @Test
    void shouldRejectAnOptionThatTheGeneratedModelCannotRepresent() {
        assertThatThrownBy(() -> CommandModelGenerator.of(CommandSpec.forAnnotatedObject(new Unusual())))
                .hasMessageContaining("--fast negatable true");
    }

    @Command(name = "unusual")
    static final class Unusual {
        @Option(names = "--fast", negatable = true)
        boolean fast;
    }

    /** If a command failed early in the training run, its classes would silently be missing from the CDS archive. */
    @Test
    void shouldCompleteTrainingRunOfEveryCommand() {
        CtlRun run = CtlRun.with(home).run(CliTrainingRun.COMMAND_NAME, home.toString());

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
    }

    /** Java decodes every invalid byte sequence as U+FFFD, so different keys would collide. */
    @Test
    void shouldRejectInvalidUtf8ButKeepExistingKeysAccessible() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1)) {
            cluster.put(Bytes.utf8("\uFFFD"), new byte[] {'1'});
            CtlRun.Setup setup = CtlRun.with(home).endpoints(cluster.endpoints());

            CtlRun put = setup.run("kv", "put", "\uFFFD", "secret");
            CtlRun value = setup.run("kv", "put", "k", "secret\uFFFD");
            CtlRun get = setup.run("kv", "get", "--key-base64", "77+9");

            assertThat(put.code()).isEqualTo(ExitCode.USAGE);
            assertThat(put.err())
                    .startsWith("error: argument 3 is not valid UTF-8\n")
                    .contains("--key-base64");
            assertThat(value.err()).contains("argument 4").doesNotContain("secret");
            assertThat(get.out()).isEqualTo("1");
            assertThat(cluster.value("\uFFFD")).isEqualTo("1");
        }
    }

    @Test
    void shouldRejectHostCommandWithInvalidUtf8Path() {
        assertThatThrownBy(() -> HostCommand.of("rm", "/data/\uFFFD"))
                .isInstanceOf(CtlException.class)
                .hasMessageContaining("not valid UTF-8");
    }
}
