package io.raftkv.ctl.base.journal;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/**
 * One line of an operation journal ({@code agent/docs/formats/operation.md}). Times are milliseconds since the Unix
 * epoch. Steps are numbered from 1, as in the plan.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = JournalRecord.Begun.class, name = "begun"),
    @JsonSubTypes.Type(value = JournalRecord.Resumed.class, name = "resumed"),
    @JsonSubTypes.Type(value = JournalRecord.Intended.class, name = "intended"),
    @JsonSubTypes.Type(value = JournalRecord.Done.class, name = "done"),
    @JsonSubTypes.Type(value = JournalRecord.Failed.class, name = "failed"),
    @JsonSubTypes.Type(value = JournalRecord.AbortBegun.class, name = "abort_begun"),
    @JsonSubTypes.Type(value = JournalRecord.Undone.class, name = "undone"),
    @JsonSubTypes.Type(value = JournalRecord.Ended.class, name = "ended")
})
public sealed interface JournalRecord {
    int FORMAT_VERSION = 1;

    long atMillis();

    /**
     * Records the start of the operation. This is always the first record.
     *
     * @param steps the step names
     * @param descriptions the steps' display texts; empty in journals written before 1.3
     * @param parentCommand the command line that continues the larger procedure that started this operation, or
     *     {@code null}
     * @param epoch the cluster's epoch when the operation began, or {@code null} if it is unknown
     */
    record Begun(
            int formatVersion,
            String id,
            String kind,
            String title,
            String subject,
            String context,
            String clusterId,
            OperatorIdentity operator,
            String program,
            long atMillis,
            JsonNode parameters,
            List<String> steps,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> descriptions,
            @JsonInclude(JsonInclude.Include.NON_NULL) String parentCommand,
            Long epoch)
            implements JournalRecord {
        public Begun {
            steps = List.copyOf(steps);
            descriptions = descriptions == null ? List.of() : List.copyOf(descriptions);
        }

        /** Creates the record without an epoch. */
        public Begun(
                int formatVersion,
                String id,
                String kind,
                String title,
                String subject,
                String context,
                String clusterId,
                OperatorIdentity operator,
                String program,
                long atMillis,
                JsonNode parameters,
                List<String> steps,
                List<String> descriptions,
                String parentCommand) {
            this(
                    formatVersion,
                    id,
                    kind,
                    title,
                    subject,
                    context,
                    clusterId,
                    operator,
                    program,
                    atMillis,
                    parameters,
                    steps,
                    descriptions,
                    parentCommand,
                    null);
        }

        /** Returns the record for a procedure that begins now. */
        public static Begun of(
                Procedure procedure,
                String id,
                String context,
                OperatorIdentity operator,
                String program,
                long atMillis,
                Optional<String> parentCommand,
                Optional<Long> epoch) {
            return new Begun(
                    FORMAT_VERSION,
                    id,
                    procedure.kind(),
                    procedure.title(),
                    procedure.subject(),
                    context,
                    procedure.clusterId().orElse(null),
                    operator,
                    program,
                    atMillis,
                    procedure.parameters(),
                    procedure.stepNames(),
                    procedure.stepDescriptions(),
                    parentCommand.orElse(null),
                    epoch.orElse(null));
        }

        Begun withParameters(JsonNode others) {
            return new Begun(
                    formatVersion,
                    id,
                    kind,
                    title,
                    subject,
                    context,
                    clusterId,
                    operator,
                    program,
                    atMillis,
                    others,
                    steps,
                    descriptions,
                    parentCommand,
                    epoch);
        }

        /** Returns a step's description, or its name if the journal has no description. */
        String description(int step) {
            return (step <= descriptions.size() ? descriptions : steps).get(step - 1);
        }
    }

    /** Records that another process resumed the operation. */
    record Resumed(OperatorIdentity operator, long atMillis) implements JournalRecord {}

    /**
     * Records the intent to run a step, and is fsynced before the action begins. From this point, the step may have
     * taken effect.
     */
    record Intended(int step, long atMillis) implements JournalRecord {}

    /**
     * Records that a step is complete.
     *
     * @param found whether the postcondition already held, so no action was needed
     */
    record Done(int step, boolean found, long atMillis) implements JournalRecord {}

    /**
     * Records that an action failed and its postcondition does not hold, or that an attempt to undo the step failed.
     */
    record Failed(int step, String error, int exitCode, long atMillis) implements JournalRecord {}

    /**
     * Records the start of a rollback, and is fsynced before the first undo. From this point, the operation can only be
     * rolled back.
     */
    record AbortBegun(OperatorIdentity operator, long atMillis) implements JournalRecord {}

    /**
     * Records the result of undoing a step.
     *
     * @param undone false for a step that cannot be rolled back
     */
    record Undone(int step, boolean undone, String remark, long atMillis) implements JournalRecord {}

    /**
     * Records the end of the operation. This is always the last record.
     *
     * @param elsewhere whether the outcome was copied from the shared record, because another machine ended the operation
     */
    record Ended(
            OperationOutcome as,
            String remark,
            long atMillis,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean elsewhere)
            implements JournalRecord {
        public Ended(OperationOutcome as, String remark, long atMillis) {
            this(as, remark, atMillis, false);
        }
    }
}
