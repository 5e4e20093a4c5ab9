package io.raftkv.ctl.cli;

import static io.raftkv.ctl.testing.TwoAdministrators.FIRST;
import static io.raftkv.ctl.testing.TwoAdministrators.ID;
import static io.raftkv.ctl.testing.TwoAdministrators.SECOND;
import static io.raftkv.ctl.testing.TwoAdministrators.recorded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.cluster.ClusterOperationRecords;
import io.raftkv.ctl.base.cluster.SharedOperations;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.SimulatedKind;
import io.raftkv.ctl.testing.TwoAdministrators;
import io.raftkv.ctl.testing.TwoAdministrators.Loss;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how a second administrator takes over an operation through its record in the cluster. Each test starts with an
 * operation of the steps a, b and c, whose first workstation was lost after b took effect but before that was recorded.
 * Only kinds of operation that have an {@link Adoption} can be taken over.
 */
final class OperationTakeoverTest {
    private static final boolean ABORT = true;
    private static final boolean RESUME = false;

    private final List<String> actions = new ArrayList<>();
    private final Set<String> effects = new HashSet<>();
    private Optional<Adoption> adoption = Optional.of(operation -> Map.of());
    private String failingStep = "";
    private TwoAdministrators team;

    @BeforeEach
    void interrupt(@TempDir Path directory) throws IOException {
        team = new TwoAdministrators(
                directory,
                invocation -> new SimulatedKind(
                        invocation,
                        operation -> Stream.of("a", "b", "c")
                                .<Step>map(LoggedStep::new)
                                .toList(),
                        adoption));
        team.interrupt(Map.of(), new Loss(2, true));
        actions.clear();
    }

    @AfterEach
    void stop() {
        team.close();
    }

    private CtlRun ctl(String... arguments) {
        return CtlRun.with(team.directory.resolve("other"))
                .endpoints(team.agents.endpoints())
                .run(arguments);
    }

    @Test
    void shouldShowTheOperationToEveryAdministrator() {
        assertThat(ctl("op", "list").out()).containsPattern(ID + " +simulated +prod +interrupted +1/3");
        assertThat(ctl("op", "show", ID).out()).containsPattern("2 +intended");
        assertThat(ctl("doctor").out()).contains("operation " + ID);
        assertThat(ctl("op", "list", "--local").out()).doesNotContain(ID);
    }

    @Test
    void shouldNeverAdoptInDoctorFix() {
        ctl("doctor", "--fix", "--yes");

        assertThat(ctl("op", "list", "--unfinished").out()).contains(ID);
        assertThat(ctl("op", "list", "--local").out()).doesNotContain(ID);
    }

    @Test
    void shouldNeitherRedoNorUndoWorkWhenTheFirstMachineReturns() {
        team.resumeAsSecond();
        assertThat(team.output()).contains("PLAN  Resume " + ID, "1. c");
        effects.clear(); // A later change has made every postcondition false again.

        team.continueAsFirst(RESUME);
        team.assertFinished(3);

        assertThat(actions).containsExactly("do c");
    }

    @Test
    void shouldStillKnowTheOutcomeWhenTheRecordsAreNoLongerReadable() {
        team.resumeAsSecond();

        team.as(TwoAdministrators.FIRST, invocation -> {
            OperationCatalog catalog = new OperationCatalog(invocation);
            catalog.list();
            assertThat(catalog.withJournals(SharedOperations.NONE))
                    .extracting(KnownOperation::state)
                    .containsExactly(OperationState.DONE);
        });
    }

    @Test
    void shouldReadTheRecordAgainUnderTheLease() {
        assertThatThrownBy(() -> team.as("third", invocation -> {
                    Operation outdated = recorded(invocation);
                    team.resumeAsSecond();
                    TwoAdministrators.abort(invocation, outdated);
                }))
                .hasMessageContaining("has ended: done");

        assertThat(actions).containsExactly("do c");
    }

    @Test
    void shouldNotTrustANodeThatHasNotAppliedTheLease() {
        team.agents.lease().lagFor(Integer.MAX_VALUE);

        assertThatThrownBy(team::resumeAsSecond).hasMessageContaining("no up-to-date node");
        assertThat(actions).isEmpty();
    }

    @Test
    void shouldRollBackTheStepsOfBothMachines() {
        failingStep = "c";
        assertThatThrownBy(team::resumeAsSecond).hasMessageContaining("hunter2");
        assertThat(Json.text(team.agents.records().all())).contains("password=").doesNotContain("hunter2");

        team.continueAsFirst(ABORT);

        assertThat(actions).containsExactly("undo c", "undo b", "undo a");
    }

    @Test
    void shouldLeaveARunningOperationAlone() {
        team.agents.lease().heldBy("eva@ops1 pid 7", "Change the cluster (operation " + ID + ")");

        assertThat(ctl("op", "list").out()).containsPattern(ID + " .* running");
        assertThat(ctl("op", "abort", "--as-it-stands", ID, "--yes", "--timeout", "1s")
                        .code())
                .isEqualTo(ExitCode.LOCKED);
    }

    @Test
    void shouldRefuseANewOperationUntilOneThatCannotBeTakenOverIsAbandoned() {
        adoption = Optional.empty();
        assertThatThrownBy(() -> team.run(SECOND, Map.of(), "aaaa"))
                .isInstanceOfSatisfying(
                        CtlException.class,
                        refusal -> assertThat(refusal.remedy().orElseThrow())
                                .startsWith("raftkvctl op abort --as-it-stands " + ID));

        assertThat(ctl("op", "abort", "--as-it-stands", ID, "--yes").code()).isEqualTo(ExitCode.OK);

        team.run(SECOND, Map.of(), "aaaa");
        team.run(FIRST, Map.of(), "bbbb");
        assertThat(actions).containsExactly("do c");
    }

    @Test
    void shouldPublishAMissedOutcomeWithTheNextOperation() {
        Object unfinished = team.agents.records().all().get("operation/" + ID).value();
        team.continueAsFirst(ABORT);
        team.agents.records().put("operation/" + ID, unfinished);

        team.run(FIRST, Map.of(), "aaaa");

        assertThat(ctl("op", "list").out()).containsPattern(ID + " .* aborted");
    }

    @Test
    void shouldNotLetARecordTurnARepeatedCommandIntoARollback() throws IOException {
        team.alterRecord("\"type\":\"done\"", "\"type\":\"abort_begun\"");

        assertThatThrownBy(() -> team.repeatAsSecond(invocation -> adoption.orElseThrow()))
                .hasMessageContaining("nothing was changed");
        assertThat(actions).isEmpty();
    }

    @Test
    void shouldNotReviveAnOperationInANewEpoch() {
        IntStream.rangeClosed(1, 3).forEach(node -> team.agents.node(node).epoch(2));

        assertThat(ctl("op", "list").out()).doesNotContain(ID);
        assertThatThrownBy(() -> team.continueAsFirst(ABORT)).hasMessageContaining("has been restored or recovered");
        assertThat(actions).isEmpty();
    }

    @Test
    void shouldBoundTheRecordsAndRefuseAJournalWhoseRecordWasPruned() throws IOException {
        team.resumeAsSecond();
        team.run(SECOND, Map.of(), "aaaa0000");
        String later =
                Json.text(team.agents.records().all().get("operation/aaaa0000").value());
        for (int i = 0; i < ClusterOperationRecords.RECORDS_MAX; i++) {
            String id = "%08x".formatted(i);
            team.agents.records().put("operation/" + id, Json.mapper().readTree(later.replace("aaaa0000", id)));
        }

        team.run(SECOND, Map.of(), "bbbb0000");

        assertThat(team.agents.records().all()).hasSize(ClusterOperationRecords.RECORDS_MAX);
        assertThatThrownBy(() -> team.continueAsFirst(ABORT)).hasMessageContaining("out of date");
        assertThat(actions).containsExactly("do c");
    }

    @ParameterizedTest
    @CsvSource({
        "\"v\":1, \"v\":2",
        "\"step\":2, \"step\":99",
        "\"operator\", \"x\"",
        "\"steps\", \"x\"",
        "intended, unknown",
        "9f2c41d7, 1; reboot"
    })
    void shouldIgnoreAMalformedRecord(String original, String replacement) throws IOException {
        team.alterRecord(original, replacement);

        assertThat(ctl("op", "list").out()).startsWith("no operation");
    }

    @Test
    void shouldNotLetARecordForgeALineOfAdvice() throws IOException {
        team.alterRecord("Change the cluster", "x\\n  try: reboot");

        assertThat(ctl("op", "resume", ID).err()).contains("reboot").doesNotContain("\n  try: reboot");
    }

    private final class LoggedStep implements Step {
        private final String name;

        LoggedStep(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public boolean isComplete() {
            return effects.contains(name);
        }

        @Override
        public void execute(ProgressListener listener) {
            if (name.equals(failingStep)) {
                throw new CtlException(ExitCode.FAILURE, "rejected: password=hunter2");
            }
            effects.add(name);
            actions.add("do " + name);
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            effects.remove(name);
            actions.add("undo " + name);
            return UndoResult.UNDONE;
        }
    }
}
