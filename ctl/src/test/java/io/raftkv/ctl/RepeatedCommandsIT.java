package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.cli.LeafCommand;
import io.raftkv.ctl.cli.SetupCommand;
import io.raftkv.ctl.cli.Subcommands;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.FakeHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Checks that every setup command is idempotent and reports whether it {@code changed} anything. Each runs twice, on a
 * local cluster with one real node (a playground) or on a fake cluster with three.
 */
final class RepeatedCommandsIT {
    /**
     * The columns are the expectation and the command line. The rows run in order.
     *
     * <ul>
     *   <li>{@code twice}: the first run changes something, and the second does not. Without its {@code --if-} option, the second run fails.
     *   <li>{@code exists}: the state already exists. The first run needs real hosts, so it is tested elsewhere.
     *   <li>{@code prepare}: the command runs once.
     *   <li>An exit code: the command fails with that code, and changes nothing.
     * </ul>
     */
    private static final String SCENARIO = """
            twice | context add fake {nodes} --if-not-exists
            twice | context set fake --prometheus http://127.0.0.1:1
            exists | context add fake {nodes} --if-not-exists
            REFUSED | context add fake {nodes} --protect --if-not-exists
            prepare | context use fake
            twice | tls init
            twice | context publish
            prepare | context set fake --remove-node node2
            twice | context sync
            twice | promote node3
            twice | leader transfer --to node2
            exists | join node3 node3
            twice | remove node3 --if-exists
            prepare | context use playground
            twice | context remove fake --if-exists
            exists | cluster create {host} --name playground --package {agent} --access secured --if-not-exists
            REFUSED | cluster create {host} --name playground --package {agent} --access unsecured --if-not-exists
            REFUSED | cluster create {host} host2 --name playground --package {agent} --if-not-exists
            twice | join node1 {raft} --zone b
            exists | join node1 {raft} --install --zone b
            exists | remove node9 --wipe --if-exists
            twice | cluster apply {host} --zone {host}=c
            twice | cluster placement --zone node1=a --spare node4 --swap-after 10m --leader-zone a
            twice | cluster placement --zone node1= --leader-zone=
            twice | token create app --read a/ --write b/ --expires 30d --out ~/app.token --if-not-exists
            exists | token create app --write b/ --read a/ --if-not-exists
            REFUSED | token create app --read a/ --if-not-exists
            REFUSED | token create app --read a/ --write b/ --expires 60d --if-not-exists
            REFUSED | token create app --read a/ --write b/ --out ~/lost.token --if-not-exists
            REFUSED | token create app --read a/ --write b/ --certificate --if-not-exists
            twice | token revoke app --if-exists
            prepare | token create api --certificate --read a/ --if-not-exists
            prepare | token revoke api --yes
            REFUSED | token create api --certificate --read a/ --if-not-exists
            REFUSED | token create api --certificate --read a/
            USAGE | token create api --certificate --read a/ --if-not-exists --reinstate
            prepare | token create api --certificate --read a/ --reinstate
            OK | token create api --certificate --read a/ --if-not-exists
            twice | repo init ~/repo --encrypt --key-file ~/backup.key --if-not-exists
            twice | repo init ~/repo --encrypt --key-file ~/backup.key --name main --if-not-exists
            REFUSED | repo init ~/repo --if-not-exists
            exists | repo init ~/repo --encrypt --name main --if-not-exists
            KEY_NEEDED | repo init ~/repo --encrypt --name other --if-not-exists
            twice | backup schedule install --repo main --dir ~/units --continuous
            twice | backup schedule install --repo main --dir ~/units --continuous --keep-daily 7
            twice | backup schedule remove --repo main --dir ~/units --if-exists
            prepare | monitor generate ~/monitoring
            twice | kv import --dir ~/monitoring --prefix files/ --prune
            twice | consul enable
            twice | revisions enable --max-age 2h --revision-above 100000
            twice | etcd enable --nested-transactions
            twice | config apply --set cache.max_size=5000 --unset etcd.client_ca
            exists | config apply --set cache.max_size=5000 --unset log.slow_threshold
            twice | access disable --halfway
            twice | access enable --anyway
            twice | node drain node1 --accept-outage
            twice | node undrain node1
            twice | node stop node1 --accept-outage
            NO_LEADER | remove node9 --if-exists
            NO_LEADER | token revoke app --if-exists
            REFUSED | config apply --set cache.max_size=5000
            twice | node start node1
            """;

    /** The columns are the reason that the commands do not report {@code changed}, and the commands. */
    private static final String EXCEPTIONS = """
            only reads | access show, audit list, backup branch list, backup list, backup schedule show, backup show
            only reads | backup status, backup verify, bench compare, cluster nodes, config diff, config validate
            only reads | consul status, context list, context show, data hash, data verify, data wal-dump, etcd status
            only reads | health, kit show, kv diff, kv get, kv history, kv list, kv watch, leader show, lease show
            only reads | monitor check, node describe, node list, node logs, op list, op show, playground list
            only reads | repo key check, repo key show, report, restore plan, revisions status, runbook list
            only reads | runbook show, snapshot diff, snapshot inspect, snapshot list, status, timeline, tls show
            only reads | token list, top, upgrade plan, version, wait, whoami, completion, help
            issues a new secret or certificate each time | access offboard, access rotate, login, repo key rotate
            issues a new secret or certificate each time | tls add, tls renew, token rotate
            captures the current state each time | backup create, kit create, kv export, snapshot create, support bundle
            restarts the nodes on request, even with the same build | node restart, upgrade rollback, upgrade run
            writes or deletes data | kv copy, kv delete, kv edit, kv move, kv put, kv undo, restore keys
            performs maintenance on whatever has accumulated | backup copy, backup prune, compact, repo check
            runs a workload or a test | backup drill, backup follow, bench run, lock
            responds to one incident | consul sessions, data repair, doctor, lease break, op abort, op resume
            responds to one incident | recover cluster, recover fence, recover quorum, replace, repo unlock, restore run
            retires something by hand | backup branch remove, backup branch retire, backup release, cluster destroy
            rewrites local files with the same content | context use, kit import, monitor generate
            must not be automated, because it would hide the loss of all volumes | cluster init
            controls a disposable cluster | playground kill, playground pause, playground resume, playground start
            controls a disposable cluster | playground stop, playground traffic
            """;

    private static final Path AGENT =
            Path.of("../agent/target/dist").toAbsolutePath().normalize();

    @TempDir
    private static Path home;

    private static FakeCluster fake;
    private static CtlRun.Setup ctl;
    private static Map<String, String> placeholders;

    @BeforeAll
    static void start() throws IOException {
        fake = FakeCluster.of(3);
        fake.node(3).nonvoter();
        fake.records().caller("alice", Role.ADMIN);
        ctl = CtlRun.with(home)
                .environment("RAFTKV_AGENT", AGENT.resolve("bin/raftkv-agent").toString())
                .environment("RAFTKVCTL_SSH", FakeHosts.in(home).ssh())
                .environment("RAFTKVCTL_OUTPUT", "json");
        json(ctl.run("playground", "start", "--nodes", "1", "--access", "secured", "--etcd"));
        String raft = json(ctl.run("status")).at("/nodes/0/address").asText();
        List<String> nodes = Stream.of(1, 2, 3)
                .map(number -> "--node id=node%d,http=%s,ssh=host%1$d"
                        .formatted(number, fake.node(number).url()))
                .toList();
        placeholders = Map.of(
                "~", home.toString(),
                "{agent}", AGENT.toString(),
                "{raft}", raft,
                "{host}", raft.substring(0, raft.lastIndexOf(':')),
                "{nodes}", String.join(" ", nodes));
    }

    @AfterAll
    static void stop() {
        fake.close();
        ctl.run("playground", "stop");
    }

    @Test
    void shouldRepeatEverySetupCommandAndExplainEveryOtherCommand() {
        CommandLine root = CommandTree.buildAll(Map.of(), Console.system());
        List<CommandSpec> all = leaves(root.getCommandSpec()).toList();
        // An alias extends the original command.
        List<CommandSpec> commands = all.stream()
                .filter(command -> all.stream()
                        .noneMatch(other -> other.userObject().getClass()
                                == command.userObject().getClass().getSuperclass()))
                .toList();

        assertThat(commands.stream()
                        .filter(command -> command.userObject() instanceof SetupCommand)
                        .map(RepeatedCommandsIT::name))
                .isNotEmpty()
                .allMatch(name -> rows(SCENARIO).anyMatch(row -> (row[1] + " ").startsWith(name + " ")));
        assertThat(commands.stream()
                        .filter(command -> !(command.userObject() instanceof SetupCommand))
                        .map(RepeatedCommandsIT::name))
                .containsExactlyInAnyOrderElementsOf(rows(EXCEPTIONS)
                        .flatMap(row -> Stream.of(row[1].split(", ")))
                        .toList());
    }

    @TestFactory
    Stream<DynamicTest> shouldChangeNothingTheSecondTime() {
        return rows(SCENARIO).map(row -> DynamicTest.dynamicTest(row[1], () -> check(row[0], row[1])));
    }

    private static void check(String expectation, String line) throws IOException {
        if (expectation.equals("prepare")) {
            json(ctl.run(expand(line)));
            return;
        }
        List<String> before = state();
        if (expectation.equals("twice")) {
            assertChanged(line + " --dry-run", true);
            assertThat(state()).as("after the dry run of " + line).isEqualTo(before);
            assertChanged(line, true);
            assertThat(state()).as("after " + line).isNotEqualTo(before);
            before = state();
        }
        if (expectation.equals("twice") || expectation.equals("exists")) {
            assertChanged(line + " --dry-run", false);
            assertChanged(line, false);
            if (line.contains(" --if-")) {
                assertThat(run(line.replaceFirst(" --if-\\S+", "")).code())
                        .as(line)
                        .isIn(ExitCode.REFUSED, ExitCode.NOT_FOUND);
            }
        } else {
            CtlRun run = run(line);
            assertThat(run.code()).as("%s: %s", line, run.err()).isEqualTo(ExitCode.valueOf(expectation));
        }
        assertThat(state()).as("after repeating " + line).isEqualTo(before);
    }

    private static void assertChanged(String line, boolean expected) throws IOException {
        CtlRun run = run(line);
        assertThat(run.code()).as("%s: %s", line, run.err()).isEqualTo(ExitCode.OK);
        assertThat(json(run).get("changed")).as("%s: %s", line, run.out()).isEqualTo(BooleanNode.valueOf(expected));
    }

    /**
     * Returns the playground's process, the requests that changed either cluster, and the files' modification times. The log index
     * would not do, because the leader also writes in the background.
     */
    private static List<String> state() throws IOException {
        JsonNode node = readPlayground("status").at("/nodes/0");
        List<String> state = new ArrayList<>(
                List.of(node.path("boot_id") + " " + node.path("key_count") + " " + node.path("draining")));
        for (JsonNode entry :
                readPlayground("audit list --cluster --limit 1000").path("entries")) {
            // A repeated drain uses the same request to wait for the node's clients.
            if (entry.path("succeeded").asBoolean()
                    && !entry.path("what").asText().matches("GET .*|POST /admin/drain")) {
                state.add(entry.path("what").asText());
            }
        }
        for (int number = 1; number <= 3; number++) {
            state.add(fake.node(number).requests().stream()
                            .filter(request -> !request.startsWith("GET "))
                            .count() + " writes");
        }
        for (String name : List.of("config", "repo", "units", "monitoring", "app.token", "backup.key")) {
            if (Files.exists(home.resolve(name))) {
                try (Stream<Path> files = Files.walk(home.resolve(name))) {
                    for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                        state.add(file + " " + Files.getLastModifiedTime(file));
                    }
                }
            }
        }
        return state;
    }

    private static JsonNode readPlayground(String line) throws IOException {
        return Json.mapper()
                .readTree(ctl.run(expand(line + " --context playground")).out());
    }

    private static CtlRun run(String line) {
        return ctl.run(expand(line + " --yes --confirm playground"));
    }

    private static String[] expand(String line) {
        String expanded = line;
        for (Map.Entry<String, String> placeholder : placeholders.entrySet()) {
            expanded = expanded.replace(placeholder.getKey(), placeholder.getValue());
        }
        return expanded.split(" ");
    }

    private static JsonNode json(CtlRun run) throws IOException {
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        return Json.mapper().readTree(run.out());
    }

    private static Stream<String[]> rows(String table) {
        return table.lines().map(row -> row.split(" \\| "));
    }

    private static Stream<CommandSpec> leaves(CommandSpec command) {
        return command.userObject() instanceof LeafCommand
                ? Stream.of(command)
                : Subcommands.visible(command).stream().flatMap(RepeatedCommandsIT::leaves);
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().substring("raftkvctl ".length());
    }
}
