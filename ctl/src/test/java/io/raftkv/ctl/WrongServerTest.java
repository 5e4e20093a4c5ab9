package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Role;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.cli.LeafCommand;
import io.raftkv.ctl.cli.Subcommands;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.FakeHosts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Runs every command that talks to agents against another cluster than the context has learned, and against a server
 * that responds with status 200 to everything. A new command fails this test until one of the tables lists it.
 */
final class WrongServerTest {
    /** The command lines that must fail. Each runs with {@code --yes} if the command has that option. */
    private static final String COMMANDS = """
            access disable; access enable; access offboard bob --kit ~/new.kit; access rotate; access show
            audit list --cluster; backup create --repo ~/repo --node node1
            backup release ~/repo; bench run --duration 1s
            cluster apply node1 --zone node1=a
            cluster destroy --confirm {context}; cluster init; cluster nodes; cluster placement --zone node1=a; compact
            config apply --set cache.max_size=5000; config diff; consul enable; consul sessions; consul status
            context publish; context sync; doctor; doctor --fix; etcd enable; etcd status; health
            join node4 node4:7000; kit create ~/new.kit --repo ~/repo; kv copy a b; kv delete a; kv delete --prefix a
            kv diff --prefix a --since 1h; kv edit a; kv export; kv get a; kv get a b -o json; kv history a
            kv import ~/keys.ndjson; kv list; kv move a b; kv put a 1; kv undo --prefix a --since 1h; kv watch a
            leader show; leader transfer; lease break; lease show; lock job -- true; login --token-file ~/token
            monitor check --prometheus {url}; node describe node1; node drain node1 --accept-outage; node list
            node restart node1; node stop node1 --accept-outage; node undrain node1; promote node3
            remove node3; replace node3; report; revisions enable; revisions status; snapshot create
            status; timeline; tls add node1; tls renew; tls show; token create app --read a; token list
            token revoke app; token rotate app; top --count 1 --interval 1s; upgrade plan --package ~/agent.deb; upgrade rollback
            upgrade run --package ~/agent.deb; version; wait --for=leader; whoami
            """;

    /** The columns are the reason that the commands need not fail, and the commands. */
    private static final String EXCEPTIONS = """
            uses only local files | bench compare, completion, config validate, context add, context list
            uses only local files | context remove, context set, context show, context use, help, kit import, kit show
            uses only local files | monitor generate, runbook list, runbook show
            uses a repository, and must work while the cluster is down | backup branch list, backup branch remove
            uses a repository, and must work while the cluster is down | backup branch retire, backup copy, backup drill
            uses a repository, and must work while the cluster is down | backup list, backup prune, backup show
            uses a repository, and must work while the cluster is down | backup schedule remove, backup schedule show
            writes a schedule, whose job runs the same checks | backup schedule install
            uses a repository, and must work while the cluster is down | backup status, backup verify, repo check
            uses a repository, and must work while the cluster is down | repo init, repo key check, repo key rotate
            uses a repository, and must work while the cluster is down | repo key show, repo unlock
            uses the files or the service on a host | data hash, data repair, data verify, data wal-dump, node logs
            uses the files or the service on a host | node start, snapshot diff, snapshot inspect, snapshot list
            uses the files or the service on a host | tls init
            collects whatever responds, for a diagnosis | support bundle
            shows or continues journals, whose steps use the same checked client | op abort, op list, op resume, op show
            keeps retrying until its own cluster returns | backup follow
            writes as kv import does, but needs a real agent to unpack a backup | restore keys
            replaces the cluster on its inventory's hosts, with checks of its own | cluster create, recover cluster
            replaces the cluster on its inventory's hosts, with checks of its own | recover fence, recover quorum
            replaces the cluster on its inventory's hosts, with checks of its own | restore plan, restore run
            controls processes that it has started | playground kill, playground list, playground pause
            controls processes that it has started | playground resume, playground start, playground stop
            controls processes that it has started | playground traffic
            """;

    /** These commands do their job while no agent responds, and show the nodes as down. */
    private static final List<String> WORKING_WITHOUT_AGENTS = List.of("node describe", "node list", "top");

    /** These commands fail without advice on the context's ID, because they diagnose or have another obstacle. */
    private static final List<String> WITHOUT_ADVICE = List.of("cluster init", "timeline", "tls show", "version");

    /** The hosts report their services' states. Any other command is recorded, and fails. */
    private static final String READ_ONLY_SSH = """
            #!/bin/sh
            case "$*" in *' -O '* | *'systemctl show '*) exec %1$s/local-ssh "$@" ;; esac
            echo "ssh $*" >>%1$s/refused
            echo 'ssh: connect to host port 22: No route to host' >&2
            exit 255
            """;

    private static final String OTHER_ID = "0e0e0000-0000-4000-8000-000000000002";
    private static final List<CommandSpec> LEAVES = leaves(
                    CommandTree.buildAll(Map.of(), Console.system()).getCommandSpec())
            .toList();

    @TempDir
    private static Path home;

    private static final Queue<String> PAGE_REQUESTS = new ConcurrentLinkedQueue<>();
    private static FakeCluster other;
    private static HttpServer page;
    private static FakeHosts hosts;
    private static CtlRun.Setup ctl;

    @BeforeAll
    static void start() throws IOException {
        other = FakeCluster.of(3);
        other.records().caller("alice", Role.ADMIN);
        page = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 50);
        page.createContext("/", exchange -> {
            PAGE_REQUESTS.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write("{}".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        page.start();
        hosts = FakeHosts.in(home);
        Files.move(Path.of(hosts.ssh()), home.resolve("local-ssh"));
        hosts.program("ssh", READ_ONLY_SSH);
        for (int number = 1; number <= 3; number++) {
            hosts.start(number, "active");
        }
        Files.writeString(home.resolve("passphrase"), "correct horse battery staple\n");
        Files.setPosixFilePermissions(home.resolve("passphrase"), PosixFilePermissions.fromString("rw-------"));
        Files.writeString(home.resolve("keys.ndjson"), "{\"key\":\"a\",\"value\":\"1\"}\n");
        Files.writeString(home.resolve("token"), "secret\n");
        Files.writeString(home.resolve("agent.deb"), "!<arch>\ndebian-binary   ");
        ctl = CtlRun.with(home)
                .environment("RAFTKVCTL_SSH", hosts.ssh())
                .environment("RAFTKVCTL_TIMEOUT", "500ms")
                .environment(
                        "RAFTKVCTL_PASSPHRASE_FILE", home.resolve("passphrase").toString())
                .environment("EDITOR", "true");
        addContext("other", number -> other.node(number).url());
        addContext("page", number -> pageUrl());
        succeed("repo init ~/repo");
        succeed("tls init --context other");
        succeed("tls init --context page");
        succeed("kv put a 0 --context other");
        Stream.of(1, 2, 3).forEach(number -> other.node(number).clusterId(OTHER_ID));
    }

    private static String pageUrl() {
        return "http://127.0.0.1:" + page.getAddress().getPort();
    }

    private static void addContext(String name, IntFunction<String> url) {
        StringBuilder line = new StringBuilder("context add " + name);
        for (int number = 1; number <= 3; number++) {
            line.append(" --node id=node%d,http=%s,ssh=host%1$d".formatted(number, url.apply(number)));
        }
        succeed(line.toString());
    }

    private static void succeed(String line) {
        CtlRun run = ctl.run(line.replace("~", home.toString()).split(" "));
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
    }

    @AfterAll
    static void stop() {
        other.close();
        page.stop(0);
    }

    @Test
    void shouldRunOrExplainEveryCommand() {

        // An alias extends the original command.
        Stream<String> commands = LEAVES.stream()
                .filter(command -> LEAVES.stream()
                        .noneMatch(original -> original.userObject().getClass()
                                == command.userObject().getClass().getSuperclass()))
                .map(WrongServerTest::name);

        assertThat(Stream.concat(
                        lines().map(line -> name(commandOf(line))).distinct(),
                        EXCEPTIONS.lines().flatMap(row -> Stream.of(row.split(" \\| ")[1].split(", ")))))
                .containsExactlyInAnyOrderElementsOf(commands.toList());
    }

    @TestFactory
    Stream<DynamicTest> shouldRefuseAnotherCluster() {
        return lines().map(line -> DynamicTest.dynamicTest(line, () -> {
            List<String> before = writes(requestsToOtherCluster());

            Files.writeString(home.resolve("refused"), "");

            CtlRun run = run(line, "other");

            assertThat(run.code()).as(run.out()).isNotEqualTo(ExitCode.OK);
            assertThat(writes(requestsToOtherCluster())).isEqualTo(before);
            if (!line.matches(
                    "doctor.*|node describe.*|report|status|timeline|tls show")) { // A diagnosis reads the hosts'
                // files.
                assertThat(home.resolve("refused")).as("the commands on hosts").isEmptyFile();
            }
            if (!WITHOUT_ADVICE.contains(line)) {
                assertThat(run.out() + run.err()).contains("raftkvctl context set other --cluster-id " + OTHER_ID);
            }
            assertThat(ctl.run("context", "show", "other").out()).contains(other.clusterId());
        }));
    }

    @TestFactory
    Stream<DynamicTest> shouldTakeNoOtherServerForAnAgent() {
        return lines().map(line -> DynamicTest.dynamicTest(line, () -> {
            PAGE_REQUESTS.clear();

            CtlRun run = run(line, "page");

            assertThat(run.code() == ExitCode.OK)
                    .as("success: %s%s", run.out(), run.err())
                    .isEqualTo(WORKING_WITHOUT_AGENTS.contains(name(commandOf(line))));
            assertThat(writes(PAGE_REQUESTS.stream())).isEmpty();
            assertThat(PAGE_REQUESTS).as("the requests before: %s", run.err()).isNotEmpty();
            assertThat(run.err()).doesNotContain("this is a bug");
        }));
    }

    private static CtlRun run(String line, String context) {
        List<String> arguments = new ArrayList<>(List.of("--context", context));
        arguments.addAll(List.of(line.replace("~", home.toString())
                .replace("{context}", context)
                .replace("{url}", pageUrl())
                .split(" ")));
        if (commandOf(line).findOption("--yes") != null) {
            arguments.add("--yes");
        }
        return ctl.run(arguments.toArray(String[]::new));
    }

    private static Stream<String> requestsToOtherCluster() {
        return Stream.of(1, 2, 3).flatMap(number -> other.node(number).requests().stream());
    }

    private static List<String> writes(Stream<String> requests) {
        return requests.filter(request -> !request.matches("GET .*|POST /batch/get.*"))
                .toList();
    }

    private static Stream<String> lines() {
        return COMMANDS.lines().flatMap(row -> Stream.of(row.split("; ")));
    }

    private static CommandSpec commandOf(String line) {
        return LEAVES.stream()
                .filter(command -> (line + " ").startsWith(name(command) + " "))
                .findFirst()
                .orElseThrow();
    }

    private static Stream<CommandSpec> leaves(CommandSpec command) {
        return command.userObject() instanceof LeafCommand
                ? Stream.of(command)
                : Subcommands.visible(command).stream().flatMap(WrongServerTest::leaves);
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().substring("raftkvctl ".length());
    }
}
