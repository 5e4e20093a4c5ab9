package io.raftkv.ctl.feature.operation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.host.FreePortFinder;
import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.JournalRetention;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationOutcome;
import io.raftkv.ctl.base.journal.OperationStore;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.NoOpStep;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the {@code op} commands on local journals, without a cluster. Most journals have a kind that this version does
 * not support, so they can be shown and abandoned, but not resumed or rolled back.
 */
final class OpCommandTest {
    private static final OperatorIdentity EVA = new OperatorIdentity("eva", null, "ops1", "192.0.2.7");
    private static final String ID = "9f2c";

    @TempDir
    private Path home;

    private Path ops;
    private OperationStore store;

    private String unusedEndpoint;

    @BeforeEach
    void makeStore() throws IOException {
        unusedEndpoint = "http://127.0.0.1:" + FreePortFinder.choose(1).get(0);
        ops = home.resolve(".local/state/raftkvctl/ops");
        store = new OperationStore(new LocalDisk(), ops, Clock.systemUTC(), JournalRetention.DEFAULT);
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home).endpoints(unusedEndpoint).run(arguments);
    }

    private LockedOperation begin(String id) throws IOException {
        return begin(id, "endpoints");
    }

    private LockedOperation begin(String id, String context) throws IOException {
        Procedure procedure = new Procedure(
                "conversion",
                "Convert prod",
                "context prod " + id,
                Optional.of("7f3a"),
                Json.mapper().createObjectNode(),
                List.of(new NoOpStep("install on node2"), new NoOpStep("bounce node2").describedAs("restart node2")),
                List.of());
        return store.begin(procedure, id, context, EVA, "raftkvctl 1.9.0");
    }

    /** The first step is done, and the second step may have had an effect. */
    private void writeInterruptedJournal() throws IOException {
        try (LockedOperation open = begin(ID)) {
            open.append(new JournalRecord.Intended(1, 1000));
            open.append(new JournalRecord.Done(1, false, 4000));
            open.append(new JournalRecord.Intended(2, 5000));
        }
    }

    private void writeEndedJournal(String id, OperationOutcome as) throws IOException {
        try (LockedOperation open = begin(id)) {
            open.append(new JournalRecord.Ended(as, "because", System.currentTimeMillis()));
        }
    }

    private byte[] journal() throws IOException {
        try (var files = Files.list(ops)) {
            Path journal = files.filter(file -> file.getFileName().toString().startsWith(ID)
                            && !file.toString().endsWith(".lock"))
                    .findFirst()
                    .orElseThrow();
            return Files.readAllBytes(journal);
        }
    }

    @Test
    void shouldListNothingWhenNoOperationExists() {
        CtlRun run = run("op", "list");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("no operation was started on this machine\n");
        assertThat(run.err()).isEmpty();
        assertThat(run("op", "list", "--unfinished").out())
                .isEqualTo("there is no unfinished operation on this machine\n");
        assertThat(run("op", "list", "-o", "name").out()).isEmpty();
        assertThat(run("op", "list", "-o", "json").out()).contains("\"operations\"");
        assertThat(ops).doesNotExist();
    }

    @Test
    void shouldListUnfinishedAndFinishedOperations() throws IOException {
        writeEndedJournal("aaaa", OperationOutcome.DONE);
        writeInterruptedJournal();

        CtlRun run = run("op", "list");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.outLines().get(0)).matches("ID +KIND +CONTEXT +STATE +STEPS +AGE +WHAT");
        assertThat(run.out())
                .containsPattern("9f2c +conversion +endpoints +interrupted +1/2 +\\S+ +Convert prod")
                .containsPattern("aaaa +conversion +endpoints +done +0/2 ");
        assertThat(run("op", "list", "--unfinished", "-o", "name").outLines()).containsExactly(ID);
        assertThat(run("op", "list", "-o", "wide").out()).contains("eva on ops1 from 192.0.2.7");
        JsonNode json = Json.mapper()
                .readTree(run("op", "list", "--unfinished", "-o", "json").out());
        assertThat(json.path("kind").asText()).isEqualTo("OperationList");
        assertThat(json.at("/operations/0/state").asText()).isEqualTo("interrupted");
        assertThat(json.at("/operations/0/steps_done").asInt()).isEqualTo(1);
    }

    @Test
    void shouldWarnAboutDamagedJournalAndListOthers() throws IOException {
        writeInterruptedJournal();
        writeEndedJournal("aaaa", OperationOutcome.DONE);
        try (var files = Files.list(ops)) {
            Path journal = files.filter(file -> file.getFileName().toString().startsWith("aaaa")
                            && !file.toString().endsWith(".lock"))
                    .findFirst()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(journal);
            bytes[bytes.length / 3] ^= 1;
            Files.write(journal, bytes);
        }

        CtlRun run = run("op", "list");

        assertThat(run.code()).isEqualTo(ExitCode.DAMAGED);
        assertThat(run.out()).containsPattern("aaaa .*damaged").contains(ID);
        assertThat(run.err()).startsWith("warning: ").contains("aaaa");
        assertThat(run("op", "show", "aaaa").code()).isEqualTo(ExitCode.DAMAGED);
    }

    @Test
    void shouldShowProgressAndResumeHint() throws IOException {
        writeInterruptedJournal();

        CtlRun run = run("op", "show", ID);

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.out())
                .startsWith("9f2c  Convert prod\n")
                .contains("context  endpoints  cluster 7f3a\n")
                .contains("by eva on ops1 from 192.0.2.7\n")
                .containsPattern("1 +done +3\\.0s +install on node2")
                .containsPattern("2 +intended +- +restart node2")
                .endsWith("  resume: raftkvctl op resume 9f2c   roll back: raftkvctl op abort 9f2c\n");
        JsonNode json =
                Json.mapper().readTree(run("op", "show", ID, "-o", "json").out());
        assertThat(json.at("/operation/id").asText()).isEqualTo(ID);
        assertThat(json.at("/steps/1/name").asText()).isEqualTo("bounce node2");
        assertThat(json.at("/steps/1/description").asText()).isEqualTo("restart node2");
        assertThat(json.at("/steps/1/state").asText()).isEqualTo("intended");
        assertThat(json.at("/steps/1/may_have_acted").asBoolean()).isTrue();
    }

    @Test
    void shouldAdviseTheParentCommandInsteadOfTheNextPhase() throws IOException {
        String offboard = "raftkvctl access offboard bob --kit /new.kit";

        assertThat(resumeSecretRotation("aaaa", Optional.empty())).contains("continue with: raftkvctl access rotate");
        assertThat(resumeSecretRotation("bbbb", Optional.of(offboard)))
                .contains("continue with: " + offboard)
                .doesNotContain("access rotate");
    }

    private String resumeSecretRotation(String id, Optional<String> parentCommand) throws IOException {
        Object parameters =
                Map.of("turn", "ACCEPT", "files", List.of(), "rolling", Map.of("cluster", "prod", "nodes", List.of()));
        Procedure round = Procedure.ofContext(
                "secret", "Rotate", "prod", null, parameters, List.of(new NoOpStep("restart")), List.of());
        try (LockedOperation open = store.begin(Operation.begin(JournalRecord.Begun.of(
                round,
                id,
                "prod",
                EVA,
                "raftkvctl 1.3.0",
                System.currentTimeMillis(),
                parentCommand,
                Optional.empty())))) {
            open.append(new JournalRecord.Ended(OperationOutcome.DONE, null, System.currentTimeMillis()));
        }
        return run("op", "resume", id, "--timeout", "100ms").out();
    }

    @Test
    void shouldNotSuggestResumingFinishedOperation() throws IOException {
        writeEndedJournal(ID, OperationOutcome.ABORTED);
        assertThat(run("op", "show", ID).out()).contains("aborted, because").doesNotContain("op resume");
    }

    @ParameterizedTest
    @ValueSource(strings = {"show", "resume", "abort"})
    void shouldReportUnknownOperation(String verb) {
        CtlRun run = run("op", verb, "beef");

        assertThat(run.code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains("beef").contains("raftkvctl op list");
        assertThat(run("op", verb, "../ops/x").code()).isNotEqualTo(ExitCode.OK);
        assertThat(run("op", verb).code()).isEqualTo(ExitCode.USAGE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"resume", "abort"})
    void shouldRefuseOperationLockedByAnotherProcess(String verb) throws IOException {
        try (LockedOperation open = begin(ID)) {
            CtlRun run = run("op", verb, ID, "--yes");

            assertThat(run.code()).isEqualTo(ExitCode.LOCKED);
            assertThat(run.err()).contains("process " + ProcessHandle.current().pid());
            assertThat(open.operation().ended()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"resume", "abort"})
    void shouldRefuseUnknownOperationKind(String verb) throws IOException {
        writeInterruptedJournal();
        byte[] before = journal();

        CtlRun run = run("op", verb, ID, "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err())
                .contains("has the kind conversion, which this version does not support")
                .contains("raftkvctl 1.9.0");
        assertThat(journal()).isEqualTo(before);
    }

    @Test
    void shouldAbandonOperationWithoutRollbackWhenConfirmed() throws IOException {
        writeInterruptedJournal();
        byte[] before = journal();
        assertThat(run("op", "abort", ID, "--as-it-stands").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        CtlRun plan = run("op", "abort", ID, "--as-it-stands", "--dry-run");
        assertThat(plan.code()).isEqualTo(ExitCode.OK);
        assertThat(plan.out())
                .startsWith("PLAN  Abandon 9f2c: Convert prod\n")
                .contains("not rolled back: install on node2", "not rolled back: restart node2");
        assertThat(journal()).isEqualTo(before);

        CtlRun run = run("op", "abort", ID, "--as-it-stands", "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).contains("failed, abandoned by ");
        assertThat(store.read(ID).isUnfinished()).isFalse();
        assertThat(run("op", "abort", ID, "--as-it-stands", "--yes").code())
                .as("again")
                .isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldNotAbandonCompletedOperation() throws IOException {
        writeEndedJournal(ID, OperationOutcome.DONE);

        CtlRun run = run("op", "abort", ID, "--as-it-stands", "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("operation 9f2c has ended: ");
    }
}
