package io.raftkv.ctl.feature.timeline;

import static io.raftkv.ctl.feature.timeline.TimelineFixture.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Json;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationOutcome;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.journal.StepPhase;
import io.raftkv.ctl.base.journal.StepState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The timeline takes an operation's outcome from its record, and claims none without a record. */
final class RecordedOperationsTest {
    private final TimelineFixture cluster = new TimelineFixture();

    /** Records an operation from 01:00 to 01:05, whose second step is in the given phase. */
    private void record(String id, OperationState state, StepPhase second) {
        JournalRecord.Begun begun = Json.mapper()
                .convertValue(
                        Map.of(
                                "type",
                                "begun",
                                "id",
                                id,
                                "title",
                                "Change prod",
                                "steps",
                                List.of("a", "b"),
                                "operator",
                                new OperatorIdentity("bob", null, "ops2", null),
                                "at_millis",
                                at("01:00").toEpochMilli()),
                        JournalRecord.Begun.class);
        long last = at("01:05").toEpochMilli();
        Optional<JournalRecord.Ended> ended = switch (state) {
            case DONE, ABORTED, FAILED ->
                Optional.of(new JournalRecord.Ended(OperationOutcome.valueOf(state.name()), null, last));
            default -> Optional.empty();
        };
        boolean aborting = state == OperationState.ABORTED || state == OperationState.HALF_ABORTED;
        cluster.operations.add(new KnownOperation(
                new Operation(begun, List.of(step(1, StepPhase.DONE), step(2, second)), aborting, ended, last),
                state,
                false));
    }

    private static StepState step(int number, StepPhase phase) {
        return new StepState(
                number,
                "step",
                "restart node" + number,
                phase,
                true,
                Optional.empty(),
                Optional.empty(),
                phase == StepPhase.FAILED ? Optional.of("no route to host") : Optional.empty());
    }

    private void acquireLease(String time, String operator) {
        cluster.request(
                time, operator, "9f2c", AdminAction.ACQUIRE_LEASE, 200, "operation", "Change prod (operation 9f2c)");
    }

    @ParameterizedTest
    @CsvSource({
        "DONE,DONE,01:05,NOTICE,completed",
        "RUNNING,INTENDED,'',NOTICE,still running at step 2 of 2 (restart node2)",
        "INTERRUPTED,INTENDED,'',WARNING,not finished: interrupted at step 2 of 2 (restart node2)",
        "HALF_ABORTED,UNDONE,'',WARNING,not finished: interrupted in its rollback",
        "ABORTED,UNDONE,01:05,WARNING,rolled back",
        "ABORTED,NOT_UNDONE,01:05,WARNING,rolled back except for 1 step"
    })
    void shouldShowTheRecordedOutcome(
            OperationState state, StepPhase phase, String end, TimelineSeverity level, String outcome) {
        record("9f2c", state, phase);
        acquireLease("01:00:01", "bob@ops2");

        List<TimelineEntry> entries = TimelineBuilder.grouped(cluster.sources(), TimelineFixture.TIME_RANGE);

        assertThat(TimelineFixture.lines(entries))
                .containsExactly("01:00-" + end + " bob@ops2: Change prod (operation 9f2c), " + outcome);
        assertThat(entries.get(0).weight()).isEqualTo(level);
    }

    @Test
    void shouldNotPresentTheElectionAfterAPowerFailureAsPartOfAnOperation() {
        record("9f2c", OperationState.FAILED, StepPhase.FAILED);
        acquireLease("01:00:01", "bob@ops2");
        // node2 lost power before the record of its own election was replicated.
        cluster.request("01:01", "bob@ops2", "9f2c", "POST /cluster/transfer", 200)
                .event("01:01", "node1", HistoryEvent.LEADER_LOST, "term", "4")
                .event("01:01:03", "node3", HistoryEvent.LEADER_WON, "term", "6")
                .event("01:01:04", "node3", HistoryEvent.MEMBER_SILENT, "member", "node2");
        cluster.down.add("node2");

        assertThat(cluster.reported())
                .containsExactly(
                        "01:00-01:05 bob@ops2: Change prod (operation 9f2c), abandoned at step 2 of 2 (restart node2), which failed: no route to host",
                        "01:01:03 node3 became leader, replacing node1 (term 6), after 3.0s without a leader",
                        "01:01:04- node2 stopped responding to the leader; it has not recovered");
    }

    @Test
    void shouldClaimNoOutcomeWithoutARecord() {
        acquireLease("01:00:01", "bob@ops2");
        cluster.request("01:00:37", "bob@ops2", "9f2c", AdminAction.RELEASE_LEASE, 200);

        assertThat(cluster.reported())
                .containsExactly("01:00-01:00:37 bob@ops2: Change prod (operation 9f2c), outcome unknown");
    }

    @Test
    void shouldNotUseTheRecordOfAnotherOperationWithTheSameId() {
        record("9f2c", OperationState.DONE, StepPhase.DONE);
        acquireLease("09:00:01", "ann@ops3");

        assertThat(cluster.reported()).hasSize(2).last().asString().endsWith("outcome unknown");
    }

    @Test
    void shouldShowWhoFinishedTheOperationOfAFailedCommand() {
        record("9f2c", OperationState.DONE, StepPhase.DONE);
        cluster.command("01:00", "01:01", "9f2c", 12, "config apply");
        acquireLease("01:04", "ann@ops3");

        assertThat(cluster.reported())
                .containsExactly(
                        "01:00-01:04 eva@ops1: config apply (operation 9f2c), failed with exit code 12; the operation's outcome: completed; continued by ann@ops3");
    }

    @Test
    void shouldNeverMergeOperations() {
        List.of("a1", "a2", "a3", "a4").forEach(id -> record(id, OperationState.DONE, StepPhase.DONE));

        assertThat(cluster.reported()).hasSize(4);
    }

    @Test
    void shouldOmitInternalWritesUnlessTheyWereDenied() {
        cluster.request("01:00", "bob@ops2", null, "PUT /admin/records", 204, "name", "host/node2")
                .request("01:01", "bob@ops2", "9f2c", "PUT /admin/records", 204, "name", "operation/9f2c")
                .request("01:02", "bob@ops2", null, "DELETE /admin/records", 204, "name", "operation/1a1a")
                .request("01:03", "ann@ops3", null, "PUT /admin/records", 401, "name", "operation/9f2c");

        assertThat(cluster.reported()).singleElement().asString().contains("ann@ops3 was denied access");
        assertThat(TimelineFixture.lines(TimelineBuilder.ungrouped(cluster.sources(), TimelineFixture.TIME_RANGE)))
                .hasSize(2)
                .noneMatch(line -> line.contains("operation/"));
    }
}
