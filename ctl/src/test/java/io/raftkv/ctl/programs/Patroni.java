package io.raftkv.ctl.programs;

import io.raftkv.it.cluster.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs one Patroni member and its PostgreSQL server, with the default {@code ttl} and {@code retry_timeout}. */
final class Patroni implements AutoCloseable {
    static final Guide GUIDE = Guide.forProgram("patroni");

    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");
    private static final String MEMBER_SETTINGS = """
            name: %1$s
            restapi: {listen: "%2$s", connect_address: "%2$s"}
            watchdog: {mode: "off"}
            bootstrap:
              dcs: {loop_wait: 2, synchronous_mode: true}
              initdb: [no-sync, {auth: trust}]
            postgresql:
              listen: "%3$s"
              connect_address: "%3$s"
              data_dir: %4$s/data
              pgpass: %4$s/pgpass
              basebackup: [no-sync, {checkpoint: fast}]
              parameters: {unix_socket_directories: %4$s, shared_buffers: 16MB, fsync: "off"}
              authentication:
                superuser: {username: postgres}
                replication: {username: replicator, password: test}
            """;

    private final ProgramHost host;
    private final String name;
    private final Path directory;
    private final String restAddress = ProgramHost.freeAddress();
    private final String sqlAddress = ProgramHost.freeAddress();
    /** The directory of a Patroni to use instead of the installed one, or {@code null}. */
    private Path unpacked;

    private String config;
    private RunningProgram process;

    Patroni(ProgramHost host, String name) throws IOException {
        this.host = host;
        this.name = name;
        directory = Files.createDirectory(host.path(name));
        giveToPostgres(directory);
    }

    /** Starts a new primary and its synchronous standby, with an empty {@code orders} table. */
    static void startPair(Patroni primary, Patroni standby, ConsulEndpoint endpoint) throws Exception {
        startPair(primary, standby, GUIDE.block("yaml", endpoint.replacements()));
    }

    static void startPair(Patroni primary, Patroni standby, String storeSettings) throws Exception {
        primary.start(storeSettings);
        primary.awaitPrimary();
        primary.sql("create table orders (id int)");
        standby.start(storeSettings);
        standby.awaitSynchronousStandby();
    }

    /** Switches to Debian 13's Patroni. It is copied, because the user postgres cannot read another user's cache. */
    void useDebian13() throws Exception {
        unpacked = directory.resolve("debian13");
        host.start(Map.of(), List.of("cp", "-r"), InstalledPrograms.libraries("debian13"), unpacked.toString())
                .succeed();
    }

    void start(ConsulEndpoint endpoint) throws IOException {
        start(GUIDE.block("yaml", endpoint.replacements()));
    }

    void start(String storeSettings) throws IOException {
        config = host.write(
                name + ".yml", storeSettings + MEMBER_SETTINGS.formatted(name, restAddress, sqlAddress, directory));
        giveToPostgres(Path.of(config));
        process = run(List.of("patroni"), config);
    }

    /** Returns whether PostgreSQL accepts writes, whatever Patroni believes. */
    boolean isWritable() throws Exception {
        RunningProgram query =
                run(List.of("psql"), "-XAtc", "select pg_is_in_recovery()", "postgresql://postgres@" + sqlAddress);
        return query.awaitExit() == 0 && query.output().strip().equals("f");
    }

    RunningProgram process() {
        return process;
    }

    /** Waits until this member holds the leader lock and accepts writes. */
    void awaitPrimary() throws Exception {
        process.await(name + " is the primary", () -> reports("/primary"));
    }

    void awaitSynchronousStandby() throws Exception {
        process.await(name + " is the synchronous standby", () -> reports("/synchronous"));
    }

    void patronictl(String... arguments) throws Exception {
        run(List.of("patronictl", "-c", config), arguments).succeed();
    }

    void switchOverTo(Patroni candidate) throws Exception {
        patronictl("switchover", "--candidate", candidate.name, "--force");
        candidate.awaitPrimary();
    }

    String sql(String statement) throws Exception {
        return run(List.of("psql"), "-XAtc", statement, "postgresql://postgres@" + sqlAddress)
                .succeed();
    }

    /** Returns PostgreSQL's start time, which changes if Patroni demotes the server. */
    String startTime() throws Exception {
        return sql("select pg_postmaster_start_time()");
    }

    /** Kills Patroni and stops PostgreSQL, which Patroni detaches from its own process. */
    void crash() throws Exception {
        process.kill();
        run(List.of("pg_ctl"), "stop", "--mode=immediate", "--pgdata=" + directory.resolve("data"))
                .awaitExit();
    }

    @Override
    public void close() throws Exception {
        if (process != null) {
            crash();
        }
    }

    private boolean reports(String role) throws IOException {
        return Http.send("GET", "http://" + restAddress + role, null).status() == 200;
    }

    private RunningProgram run(List<String> program, String... arguments) throws IOException {
        // PostgreSQL refuses to run as root.
        List<String> command = new ArrayList<>(
                IS_ROOT
                        ? List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups")
                        : List.of("env"));
        command.addAll(program);
        return host.start(
                unpacked == null
                        ? Map.of("PATH", searchPath())
                        : Map.of(
                                "PATH",
                                unpacked + "/usr/bin:" + searchPath(),
                                "PYTHONPATH",
                                unpacked + "/usr/lib/python3/dist-packages"),
                command,
                arguments);
    }

    /** Adds the directory in which Debian installs the PostgreSQL server. */
    private static String searchPath() throws IOException {
        Path versions = Path.of("/usr/lib/postgresql");
        try (Stream<Path> installed = Files.exists(versions) ? Files.list(versions) : Stream.empty()) {
            return installed
                            .filter(version -> Files.exists(version.resolve("bin/initdb")))
                            .max(Path::compareTo)
                            .map(version -> version + "/bin:")
                            .orElse("")
                    + System.getenv("PATH");
        }
    }

    private static void giveToPostgres(Path path) throws IOException {
        if (IS_ROOT) {
            Files.setOwner(
                    path, path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("postgres"));
        }
    }
}
