package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.OperationRecord;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Verbosity;
import io.raftkv.ctl.base.remedy.Action;
import io.raftkv.ctl.base.remedy.ActionKind;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.cli.SituationReader;
import io.raftkv.ctl.service.diagnosis.Diagnosis;
import io.raftkv.ctl.service.diagnosis.HostAccess;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.FakeHosts;
import io.raftkv.ctl.testing.NoOpStep;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;

/**
 * Simulates the loss of each member's host during each step of every kind of operation. For the administrator who began
 * it and for a second one, {@code doctor} must never advise resuming an operation that still needs the lost host. For
 * each kind, the advice to abandon the operation is also run against fake agents and hosts.
 */
@Tag("slow")
final class LostHostAdviceTest {
    private static final List<String> MEMBERS = List.of("node1", "node2", "node3");

    @TempDir
    private Path directory;

    private int operations;

    @TestFactory
    Stream<DynamicTest> shouldLeadToTheReplacementOfALostHostDuringAnyOperation() throws IOException {
        JsonNode samples = samples();
        try (Site site = new Site("node1");
                Invocation invocation = site.invocation()) {
            List<String> kinds = CommandTree.REGISTRY.kinds().apply(invocation).stream()
                    .map(OperationKind::name)
                    .toList();
            assertThat(samples.fieldNames())
                    .toIterable()
                    .as("operation-samples.yaml")
                    .containsExactlyInAnyOrderElementsOf(kinds);
            return kinds.stream().map(kind -> dynamicTest(kind, () -> check(kind, samples.get(kind))));
        }
    }

    private static JsonNode samples() throws IOException {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(100);
        try (InputStream file = LostHostAdviceTest.class.getResourceAsStream("/operation-samples.yaml")) {
            Map<String, Object> document = new Yaml(options).load(file);
            return Json.mapper().valueToTree(document.get("kinds"));
        }
    }

    private void check(String kind, JsonNode samples) throws IOException {
        Set<Boolean> adviceRunBy = new HashSet<>();
        for (String lost : MEMBERS) {
            try (Site site = new Site(lost);
                    Invocation invocation = site.invocation()) {
                ClusterStatus status = invocation.clusterProbe().collect();
                for (JsonNode sample : samples) {
                    JsonNode parameters =
                            Json.mapper().readTree(sample.toString().replace("/HOSTS", site.home.toString()));
                    Procedure procedure = procedure(invocation, kind, parameters);
                    for (int step = 1; step <= procedure.steps().size(); step++) {
                        for (boolean first : new boolean[] {true, false}) {
                            Operation operation = interrupted(procedure, step);
                            String situation = "%s is lost during '%s' of '%s', for the %s administrator"
                                    .formatted(
                                            lost,
                                            procedure.steps().get(step - 1).description(),
                                            procedure.title(),
                                            first ? "first" : "second");
                            Action advice = adviceIfLost(invocation, status, operation, first, lost);
                            if (advice.kind() == ActionKind.RESUME || advice.kind() == ActionKind.REPEAT) {
                                assertThat(procedure.steps().stream()
                                                .skip(step - 1)
                                                .map(Step::description))
                                        .as("the remaining steps if %s", situation)
                                        .noneMatch(remaining -> needsHost(remaining, lost));
                            } else {
                                assertThat(advice.kind()).as(situation).isIn(ActionKind.ABANDON, ActionKind.ABORT);
                            }
                            if (advice.kind() == ActionKind.ABANDON && step > 1 && adviceRunBy.add(first)) {
                                site.runAdvice(operation, first, advice.command());
                            }
                        }
                    }
                }
            }
        }
        assertThat(adviceRunBy)
                .as("the administrators who have run the commands")
                .hasSize(2);
    }

    /** Only the steps that take a node out of the cluster and the context can do without its host. */
    private static boolean needsHost(String step, String node) {
        return step.contains(node)
                && !step.matches(
                        "(remove \\w+ from the cluster|.* have applied the removal of \\w+|update context .*)");
    }

    private static Procedure procedure(Invocation invocation, String kind, JsonNode parameters) throws IOException {
        // A restart is rebuilt from its journal's step names. The other kinds need only their parameters.
        List<Step> steps = Stream.of("node2", "node3", "node1")
                .<Step>map(id -> new NoOpStep(id + ": restart"))
                .toList();
        Procedure empty = Procedure.ofContext(kind, "", "prod", null, parameters, steps, List.of());
        Operation sample = Operation.begin(
                JournalRecord.Begun.of(empty, "0000", "prod", null, "", 0, Optional.empty(), Optional.empty()));
        return invocation.kindOf(sample).rebuild(sample);
    }

    private Operation interrupted(Procedure procedure, int step) {
        long now = System.currentTimeMillis();
        Operation operation = Operation.begin(JournalRecord.Begun.of(
                procedure,
                "%08x".formatted(++operations),
                "prod",
                OperatorIdentity.of(Map.of()),
                "test",
                now,
                Optional.empty(),
                Optional.of(1L)));
        for (int done = 1; done < step; done++) {
            operation = operation
                    .with(new JournalRecord.Intended(done, now))
                    .with(new JournalRecord.Done(done, false, now));
        }
        return operation.with(new JournalRecord.Intended(step, now));
    }

    /** Returns the first action of {@code doctor} for an administrator who knows that the host will not return. */
    private static Action adviceIfLost(
            Invocation invocation, ClusterStatus status, Operation operation, boolean first, String lost) {
        Map<String, HostAccess> hosts = new HashMap<>();
        MEMBERS.forEach(id -> hosts.put(id, id.equals(lost) ? HostAccess.UNREACHABLE : HostAccess.AVAILABLE));
        List<KnownOperation> known = List.of(new KnownOperation(operation, operation.state(false), first));
        Remedy remedy = Diagnosis.of(
                        new SituationReader(invocation, status)
                                .read(hosts, known, status.findings(), Optional.empty(), any -> List.of()),
                        status.findings())
                .get(0)
                .remedy();
        return remedy.ifLost() == null
                ? remedy.first()
                : remedy.ifLost().actions().get(0);
    }

    /** A workstation and three members, of which one has lost its host. */
    private final class Site implements AutoCloseable {
        private final FakeCluster cluster = FakeCluster.of(MEMBERS.size());
        private final Path home = Files.createTempDirectory(directory, "site");
        private final Map<String, String> environment = new HashMap<>();
        private final String lost;

        Site(String lost) throws IOException {
            this.lost = lost;
            FakeHosts hosts = FakeHosts.in(home);
            environment.put(HostConnector.SSH_PROGRAM, hosts.ssh());
            environment.put("XDG_STATE_HOME", home.resolve("state").toString());
            environment.put("XDG_CONFIG_HOME", home.resolve("config").toString());
            environment.put("HOME", home.toString());
            cluster.records().caller("alice", Role.ADMIN);
            cluster.leader(lost.equals("node1") ? "node2" : "node1");
            StringBuilder add = new StringBuilder("raftkvctl context add prod");
            for (int n = 1; n <= MEMBERS.size(); n++) {
                add.append(" --node id=node%d,http=%s,ssh=host%d,data_dir=%s"
                        .formatted(n, cluster.node(n).url(), n, hosts.data(n)));
                if (lost.equals("node" + n)) {
                    cluster.node(n).stop();
                } else {
                    hosts.start(n, "active");
                    Files.createDirectory(hosts.data(n).resolve("raft"));
                }
            }
            assertThat(run(add.toString()).status()).isZero();
        }

        Invocation invocation() {
            PrintStream discard = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
            Console console = new Console(InputStream.nullInputStream(), discard, discard, false, false, false);
            return new Invocation(
                    CommandTree.REGISTRY,
                    new GlobalOptions(),
                    environment,
                    new Output(console, OutputFormat.TABLE, Verbosity.NORMAL, false));
        }

        /** Checks that every source of advice leads to the command, and that the command clears the way for the replacement. */
        void runAdvice(Operation operation, boolean first, String command) throws IOException {
            cluster.records()
                    .put("operation/" + operation.id(), OperationRecord.of(operation, cluster.clusterId() + "/1"));
            if (first) {
                OperationRunner.store(environment).begin(operation).close();
            }
            String replace = "raftkvctl replace " + lost + " node9 host9 --yes";

            assertThat(run("raftkvctl status").out()).contains("try: raftkvctl doctor");
            assertThat(run("raftkvctl doctor").out()).contains(command);
            assertThat(run(replace).err()).contains("nothing was changed", command);

            CtlRun abandonment = run(command + " --yes");
            assertThat(abandonment.status()).as(abandonment.err()).isZero();
            assertThat(run("raftkvctl doctor").out()).contains("raftkvctl replace " + lost + " NEW_ID HOST");
            assertThat(run(replace).err())
                    .as("replace is no longer blocked, and fails only because fake agents have no config file")
                    .contains("cannot be copied to a new node");
        }

        private CtlRun run(String command) {
            CtlRun.Setup setup = CtlRun.with(home);
            environment.forEach(setup::environment);
            return setup.run(command.substring("raftkvctl ".length()).split(" "));
        }

        @Override
        public void close() {
            cluster.close();
        }
    }
}
