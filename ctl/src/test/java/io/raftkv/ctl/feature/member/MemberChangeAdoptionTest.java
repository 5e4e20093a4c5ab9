package io.raftkv.ctl.feature.member;

import static io.raftkv.ctl.testing.TwoAdministrators.FIRST;
import static io.raftkv.ctl.testing.TwoAdministrators.ID;
import static io.raftkv.ctl.testing.TwoAdministrators.forEachLoss;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.testing.SimulatedCluster;
import io.raftkv.ctl.testing.SimulatedData;
import io.raftkv.ctl.testing.SimulatedKind;
import io.raftkv.ctl.testing.SimulatedNode;
import io.raftkv.ctl.testing.TwoAdministrators;
import io.raftkv.ctl.testing.TwoAdministrators.Loss;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A second administrator finishes a membership change from its record in the cluster, which may have been tampered
 * with. A {@link Loss} interrupts the first administrator in a step, before or after that step's effect.
 */
final class MemberChangeAdoptionTest {
    private static final AgentInstallSpec INSTALLATION = new AgentInstallSpec(
            "1", "1.4.0", null, "node1", "/etc/raftkv/config.yaml", List.of(new ConfigEdit("raft.node_id", "new")));
    private static final NamedHost HOST =
            new NamedHost(NewHostOptions.entry("new", Endpoint.parse("new"), "bob@new"), "new:7000", Optional.empty());

    @TempDir
    private Path directory;

    private SimulatedCluster cluster;
    private MemberChangeParameters lastUsed;

    private TwoAdministrators newTeam() throws IOException {
        cluster = SimulatedCluster.calm(1, 3);
        Set<String> configured = new HashSet<>();
        return new TwoAdministrators(
                directory,
                invocation -> new SimulatedKind(
                        invocation,
                        operation -> {
                            lastUsed = operation.parameters(MemberChangeParameters.class);
                            return new MemberChangeSteps(
                                            lastUsed,
                                            ID,
                                            cluster,
                                            node -> new InterruptedMembershipTest.FakeProvisioner(
                                                    cluster, node.id(), configured))
                                    .changeSteps();
                        },
                        Optional.of(adoption(invocation, Optional.empty()))));
    }

    private Adoption adoption(Invocation invocation, Optional<MemberChangeRequest> request) {
        return new MemberChangeAdoption(
                invocation.context(),
                cluster,
                request,
                (host, replaced, checksum) -> INSTALLATION,
                node -> node.id() + ":7000");
    }

    private void repeatReplace(TwoAdministrators team) {
        team.repeatAsSecond(
                invocation -> adoption(invocation, Optional.of(MemberChangeRequest.replace("node2", HOST, true))));
    }

    private static String setAsidePath(NodeEntry node) {
        return node.dataDirectory() + ".removed.20270101-030000";
    }

    private static MemberChangeParameters replacement(TwoAdministrators team) {
        NodeEntry old = team.inventory().get(1);
        MemberLocation location = new MemberLocation(
                "new",
                "http://new:8080",
                "eva@new",
                null,
                team.inventory().get(0).dataDirectory().toString(),
                true);
        return new MemberChangeParameters(
                FIRST,
                SimulatedCluster.ID,
                List.of(new JoiningNode(location, "new:7000", "a1", null, false, false, false, 0, INSTALLATION, null)),
                List.of(new LeavingNode("node2", MemberLocation.of(old), setAsidePath(old), false, false, false)),
                List.of());
    }

    private static MemberChangeParameters rebuild(TwoAdministrators team) {
        NodeEntry node = team.inventory().get(1);
        JoiningNode rebuilt = new JoiningNode(
                MemberLocation.of(node), "node2:7000", "b2", setAsidePath(node), true, false, true, 0, null, null);
        return new MemberChangeParameters(FIRST, SimulatedCluster.ID, List.of(rebuilt), List.of(), List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotStopAVoterThatTheQuorumNowNeeds(boolean abort) throws IOException {
        try (TwoAdministrators team = newTeam()) {
            team.interrupt(rebuild(team), new Loss(1, false));
            cluster.node("node3").down();

            assertThatThrownBy(abort ? () -> abortAsSecond(team) : team::resumeAsSecond)
                    .hasMessageContaining("would lose quorum");
            assertThat(cluster.node("node2").isUp()).isTrue();
        }
    }

    @Test
    void shouldNotPutBackADirectoryThatAnotherOperationSetAside() throws IOException {
        try (TwoAdministrators team = newTeam()) {
            team.interrupt(rebuild(team), new Loss(1, true));
            cluster.node("node2").setStartGuard(new StartGuard(StartGuard.Purpose.JOIN, "0a0a0a0a"));

            assertThatThrownBy(() -> abortAsSecond(team)).hasMessageContaining("was not put back");
        }
    }

    @Test
    void shouldTakeARebuiltNodesAddressFromItsHost() throws IOException {
        try (TwoAdministrators team = newTeam()) {
            team.interrupt(rebuild(team), new Loss(1, false));
            team.alterRecord("node2:7000", "elsewhere:7000");

            assertThatThrownBy(team::resumeAsSecond).hasMessageContaining("the address elsewhere:7000");
        }
    }

    private static void abortAsSecond(TwoAdministrators team) {
        team.as(
                TwoAdministrators.SECOND,
                invocation -> TwoAdministrators.abort(invocation, TwoAdministrators.recorded(invocation)));
    }

    @Test
    void shouldFinishAReplacementAfterEachStep() {
        forEachLoss(9, loss -> {
            try (TwoAdministrators team = newTeam()) {
                cluster.keepTolerance();
                team.interrupt(replacement(team), loss);

                repeatReplace(team);

                team.assertFinished(9);
                assertThat(cluster.nodes())
                        .filteredOn(SimulatedNode::isVoter)
                        .extracting(SimulatedNode::id)
                        .containsExactly("node1", "node3", "new");
                assertThat(cluster.violations).isEmpty();
            }
        });
    }

    @Test
    void shouldFinishARebuildAfterEachStep() {
        forEachLoss(5, loss -> {
            try (TwoAdministrators team = newTeam()) {
                team.interrupt(rebuild(team), loss);

                team.resumeAsSecond();

                team.assertFinished(5);
                assertThat(cluster.node("node2").isVoter()).isTrue();
                assertThat(cluster.node("node2").data.content()).isEqualTo(SimulatedData.Content.JOINED);
                assertThat(cluster.violations).isEmpty();
            }
        });
    }

    @Test
    void shouldFinishTheRebuildOfAReinstalledMemberAfterEachStep() {
        forEachLoss(7, loss -> {
            try (TwoAdministrators team = newTeam()) {
                NodeEntry node = team.inventory().get(1);
                JoiningNode reinstalled = new JoiningNode(
                        MemberLocation.of(node),
                        "node2:7000",
                        "b2",
                        setAsidePath(node),
                        false,
                        false,
                        true,
                        0,
                        new AgentInstallSpec("1", "1.4.0", "1", "node1", "/etc/raftkv/config.yaml", List.of()),
                        null);
                team.interrupt(
                        new MemberChangeParameters(
                                FIRST, SimulatedCluster.ID, List.of(reinstalled), List.of(), List.of()),
                        loss);

                team.resumeAsSecond();

                team.assertFinished(7);
                assertThat(cluster.node("node2").isVoter()).isTrue();
                assertThat(cluster.node("node2").data.content()).isEqualTo(SimulatedData.Content.JOINED);
                assertThat(cluster.violations).isEmpty();
            }
        });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "new:7000 | new:7000",
                "new:7000; reboot | 'new:7000; reboot'",
                "--wipe | HOST",
                "new\\u001b[2K | HOST"
            })
    void shouldAdviseASecondAdministratorToRepeatTheRealCommand(String address, String printed) throws IOException {
        try (TwoAdministrators team = newTeam()) {
            team.interrupt(replacement(team), new Loss(1, false));
            team.alterRecord("new:7000", address);

            assertThatThrownBy(team::resumeAsSecond)
                    .isInstanceOfSatisfying(
                            CtlException.class,
                            refusal -> assertThat(
                                            refusal.remedySteps().orElseThrow().lines())
                                    .first()
                                    .asString()
                                    .endsWith(": raftkvctl replace node2 new " + printed
                                            + " --http http://new:8080 --wipe"));
        }
    }

    @Test
    void shouldIgnoreTheRecordsHostFileAndConfigEdits() throws IOException {
        try (TwoAdministrators team = newTeam()) {
            team.interrupt(replacement(team), new Loss(1, false));
            team.alterRecord("eva@new", "root@elsewhere");
            team.alterRecord("/etc/raftkv/config.yaml", "/etc/shadow");
            team.alterRecord("raft.node_id", "auth.enabled");

            assertThatThrownBy(team::resumeAsSecond).hasMessageContaining("name its inputs");
            repeatReplace(team);

            assertThat(lastUsed.arrivals().get(0).place().ssh()).isEqualTo("bob@new");
            assertThat(lastUsed.arrivals().get(0).outfit()).isEqualTo(INSTALLATION);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "-030000, -030000/../../etc",
        "\"deletes\":false, \"deletes\":true",
        "\"id\":\"node2\", \"id\":\"node3\"",
        "new:7000, elsewhere:7000",
        "\"mark\":\"1\", \"mark\":\"../../tmp/x\"",
        "\"place\", \"x\""
    })
    void shouldRefuseAnAlteredRecord(String original, String replacement) throws IOException {
        try (TwoAdministrators team = newTeam()) {
            team.interrupt(replacement(team), new Loss(1, false));
            team.alterRecord(original, replacement);

            assertThatThrownBy(() -> repeatReplace(team)).hasMessageContaining("does not match");
            assertThat(cluster.node("new").program()).isNull();
        }
    }
}
