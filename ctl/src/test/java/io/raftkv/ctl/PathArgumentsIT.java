package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.SmallDisk;
import io.raftkv.disk.OutputFile;
import io.raftkv.disk.OutputMode;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Gives every file argument of raftkvctl a regular file, a symbolic link and a pipe. */
final class PathArgumentsIT {

    private enum Use {
        /** A pipe gives the same result as a file. */
        READ,
        /** A pipe is refused, because the file is read more than once. */
        READ_REGULAR,
        /** A pipe receives the content, and an existing file keeps its mode. */
        WRITE,
        /** A pipe is refused. */
        WRITE_REGULAR,
        /** The argument is only stored, names a directory or host, or reaches the same code as another row. */
        NOT_RUN
    }

    /** @param commandLine has {@code @} for the path under test, and {@code ~} for the test's directory */
    private record Row(String argument, Use use, String input, String commandLine) {}

    /**
     * The columns are the argument (without a command if it is shared), its use, the file to read, and a command line.
     * For an output, "public" in the third column means that the file is not created with mode 0600.
     */
    private static final List<Row> ROWS = """
            --config | READ | contexts | kv list --config @
            --token-file | READ | token | status --token-file @
            --ca | READ | client.pem | kv list --ca @ --timeout 2s
            --cert | READ | client.pem | kv list --cert @ --key ~/client.pem
            --key | READ | client.pem | kv list --cert ~/client.pem --key @
            --key-file | READ | backup.key | backup verify latest --repo main --read-data --key-file @
            --passphrase-file | READ | passphrase | kit show ~/kit --passphrase-file @
            --login-file | READ | login | timeline --prometheus http://127.0.0.1:1 --login-file @
            --out | WRITE | | token rotate writer --yes --out @
            --package | READ_REGULAR | | upgrade run --package @ --dry-run
            --kit | NOT_RUN | |
            kv get --to | WRITE | | kv get key --to @
            kv put --file | READ | keys | kv put other --file @
            kv export FILE | WRITE | | kv export @
            kv import FILE | READ | keys | kv import @
            report --html | WRITE | public | report --no-hosts --html @
            support bundle FILE | WRITE_REGULAR | | support bundle @
            tls add --out | WRITE_REGULAR | | tls add --client other --out @
            backup create TARGET | WRITE_REGULAR | | backup create @ --yes
            backup create --to | WRITE_REGULAR | | backup create --to @ --yes
            backup verify ID/FILE | READ_REGULAR | | backup verify @
            backup drill ID/FILE | READ_REGULAR | | backup drill @ --work-dir ~
            backup copy --to-key-file | READ | backup.key | backup copy --repo main --to second --to-key-file @
            backup schedule install --program | NOT_RUN | |
            restore run ID/FILE | READ_REGULAR | | restore run @ --dry-run
            restore plan ID/FILE | READ_REGULAR | | restore plan @
            restore keys --backup | READ_REGULAR | | restore keys --backup @ --prefix k --dry-run
            recover cluster --backup | NOT_RUN | |
            recover cluster --kit | NOT_RUN | |
            recover cluster --package | NOT_RUN | |
            cluster apply --package | READ_REGULAR | | cluster apply kv1.invalid --package @ --dry-run
            cluster create --package | READ_REGULAR | | cluster create kv1.invalid --name other --package @ --dry-run
            repo init --key-file | READ_REGULAR | | repo init ~/third --encrypt --key-file @
            repo key check FILE | READ | backup.key | repo key check @ --repo main
            kit create FILE | WRITE_REGULAR | | kit create @ --replace --passphrase-file ~/passphrase
            kit show FILE | READ | kit | kit show @ --passphrase-file ~/passphrase
            kit import FILE | READ | kit | kit import @ --passphrase-file ~/passphrase --dry-run
            config apply FILE | READ | config.yaml | config apply @ --dry-run
            config diff FILE | READ | config.yaml | config diff @
            config validate FILE | READ | config.yaml | config validate @
            bench compare BEFORE | READ | keys | bench compare @ ~/keys
            bench compare AFTER | NOT_RUN | |
            etcd enable --client-ca | READ | client.pem | etcd enable --client-ca @ --dry-run
            monitor check --login-file | READ | login | monitor check --prometheus http://127.0.0.1:1 --login-file @
            context add --login-file | NOT_RUN | |
            context set --login-file | NOT_RUN | |
            snapshot diff A | NOT_RUN | |
            snapshot diff B | NOT_RUN | |
            --ssh | NOT_RUN | |
            context sync --host | NOT_RUN | |
            """.lines()
            .map(line -> line.split(" *\\| *", -1))
            .map(cells -> new Row(cells[0], Use.valueOf(cells[1]), cells[2], cells[3]))
            .toList();

    @TempDir
    private static Path home;

    private static KillableCtl ctl;

    @BeforeAll
    static void createInputs() throws IOException {
        ctl = new KillableCtl(home, new Random(1));
        Files.writeString(home.resolve("passphrase"), "six random words are enough\n");
        Files.writeString(home.resolve("login"), "user:password\n");
        Files.writeString(home.resolve("config.yaml"), "log:\n  level: debug\n");
        ctl.succeed("playground", "start", "--nodes", "1", "--access", "secured");
        for (String setup : List.of(
                "kv put key value",
                "kv export ~/keys",
                "repo init ~/repo --name main --encrypt --key-file ~/backup.key",
                "repo init ~/second --name second --encrypt --key-file ~/backup.key",
                "backup create --repo main",
                "backup create ~/archive",
                "token create reader --role admin --out ~/token",
                "token create writer --role write",
                "tls add --client client --out ~/client.pem",
                "kit create ~/kit --passphrase-file ~/passphrase")) {
            ctl.succeed(words(setup, home));
        }
        Files.copy(home.resolve("config/raftkvctl/config.yaml"), home.resolve("contexts"));
    }

    @AfterAll
    static void stop() {
        ctl.ctl("playground", "stop");
    }

    @Test
    void shouldHaveARowForEveryFileArgument() {
        assertThat(fileArguments(
                                CommandTree.buildAll(Map.of(), Console.system()).getCommandSpec())
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(
                        ROWS.stream().map(Row::argument).toList());
    }

    private static Stream<String> fileArguments(CommandSpec command) {
        Stream<String> own = command.args().stream()
                .filter(PathArgumentsIT::isFile)
                .map(argument -> (isShared(command, argument)
                                ? ""
                                : command.qualifiedName().replaceFirst("^raftkvctl ", "") + " ")
                        + (argument instanceof OptionSpec option
                                ? option.longestName()
                                : argument.paramLabel().replace('|', '/')));
        return Stream.concat(
                own, command.subcommands().values().stream().flatMap(child -> fileArguments(child.getCommandSpec())));
    }

    private static boolean isFile(ArgSpec argument) {
        boolean isPath = List.of(argument.auxiliaryTypes()).contains(Path.class);
        return argument.paramLabel().matches(".*FILE.*|TARGET")
                || (isPath && !argument.paramLabel().contains("DIR"));
    }

    private static boolean isShared(CommandSpec command, ArgSpec argument) {
        return argument.inherited()
                || command.parent() == null
                || command.mixins().values().stream()
                        .anyMatch(mixin ->
                                argument instanceof OptionSpec && mixin.args().contains(argument));
    }

    static Stream<Row> inputs() {
        return ROWS.stream().filter(row -> row.use() == Use.READ || row.use() == Use.READ_REGULAR);
    }

    static Stream<Row> outputs() {
        return ROWS.stream().filter(row -> row.use() == Use.WRITE || row.use() == Use.WRITE_REGULAR);
    }

    @ParameterizedTest
    @MethodSource("inputs")
    @Tag("release-processes")
    void shouldReadAPipeOrAskForARegularFile(Row row, @TempDir Path directory) throws Exception {
        Path pipe = pipe(directory);
        if (row.use() == Use.READ_REGULAR) {
            CtlRun refused = run(row, pipe);
            assertThat(refused.err()).contains("a regular file is required");
            assertThat(refused.code()).isEqualTo(ExitCode.USAGE);
            return;
        }
        Path input = Files.copy(home.resolve(row.input()), directory.resolve("file"));
        Path link = Files.createSymbolicLink(directory.resolve("link"), input);
        FutureTask<Path> writer = new FutureTask<>(() -> Files.write(pipe, Files.readAllBytes(input)));
        DaemonThreads.start("writer", writer);

        CtlRun fromLink = run(row, link);
        CtlRun fromPipe = run(row, pipe);

        assertThat(fromPipe.code()).as(fromPipe.err()).isEqualTo(fromLink.code());
        assertThat(writer.get(10, TimeUnit.SECONDS))
                .as("the command has read the pipe: %s", fromPipe.err())
                .isEqualTo(pipe);
    }

    @ParameterizedTest
    @MethodSource("outputs")
    void shouldNeverReplaceALinkOrAPipe(Row row, @TempDir Path directory) throws Exception {
        Path file = directory.resolve("file");
        Path link = Files.createSymbolicLink(directory.resolve("link.tar.gz"), file);
        CtlRun toLink = run(row, link);
        assertThat(link).isSymbolicLink();
        if (toLink.err().contains("already exists")) {
            assertThat(row.use()).isEqualTo(Use.WRITE_REGULAR);
        } else {
            assertThat(file).as(toLink.err()).isNotEmptyFile();
            assertThat(mode(file).equals("rw-------"))
                    .as("the file is private")
                    .isEqualTo(!row.input().equals("public"));
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
            run(row, link);
            assertThat(mode(file)).isEqualTo("rw-r-----");
        }

        Path pipe = pipe(directory);
        if (row.use() == Use.WRITE) {
            FutureTask<byte[]> reader = new FutureTask<>(() -> Files.readAllBytes(pipe));
            DaemonThreads.start("reader", reader);
            run(row, pipe);
            assertThat(reader.get(10, TimeUnit.SECONDS)).isNotEmpty();
        } else {
            assertThat(run(row, pipe).code()).isIn(ExitCode.USAGE, ExitCode.REFUSED);
        }
        assertThat(Files.isRegularFile(pipe)).isFalse();
    }

    @Test
    void shouldKeepTheOldFileOnAFullDisk(@TempDir Path directory) throws IOException {
        try (SmallDisk disk = SmallDisk.at(directory, 64)) {
            Path file = Files.writeString(directory.resolve("keys"), "old");
            disk.fill();

            CtlRun run = ctl.ctl("kv", "export", file.toString());

            assertThat(run.code()).isEqualTo(ExitCode.NO_ROOM);
            assertThat(run.err()).contains(file + ": No space left on device");
            assertThat(file).hasContent("old");
        }
    }

    private static CtlRun run(Row row, Path path) {
        return ctl.ctl(words(row.commandLine(), path));
    }

    private static String[] words(String commandLine, Path path) {
        return commandLine
                .replace("~", home.toString())
                .replace("@", path.toString())
                .split(" ");
    }

    /** Needs root, to create files for another user. */
    @Test
    void shouldWriteNothingToAnotherUsersPipeOrLinkInAStickyDirectory(@TempDir Path directory) throws Exception {
        Path shared = Files.createDirectory(directory.resolve("shared"));
        Files.setAttribute(shared, "unix:mode", 01777);
        Path pipe = pipe(shared);
        Path file = Files.writeString(directory.resolve("file"), "old");
        Path toPipe = Files.createSymbolicLink(directory.resolve("own-link"), pipe);
        Path toFile = Files.createSymbolicLink(shared.resolve("link"), file);
        for (Path planted : List.of(pipe, toFile)) {
            Files.setAttribute(planted, "unix:uid", 65534, LinkOption.NOFOLLOW_LINKS);
        }

        try (RandomAccessFile reader = new RandomAccessFile(pipe.toFile(), "rw")) {
            for (Path path : List.of(pipe, toPipe)) {
                assertThatThrownBy(() -> OutputFile.write(path, OutputMode.PRIVATE, new byte[] {1}))
                        .hasMessageContaining("belongs to another user");
            }
        }
        // The kernel may refuse first, with its own message.
        assertThatThrownBy(() -> OutputFile.write(toFile, OutputMode.PRIVATE, new byte[] {1}))
                .isInstanceOf(FileSystemException.class);
        assertThat(file).hasContent("old");
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private static Path pipe(Path directory) throws Exception {
        Path pipe = directory.resolve("pipe.tar.gz");
        assertThat(new ProcessBuilder("mkfifo", "-m", "600", pipe.toString())
                        .start()
                        .waitFor())
                .isZero();
        return pipe;
    }
}
