package io.raftkv.ctl.base.journal;

import io.raftkv.ctl.base.journal.JournalRecord.Begun;
import io.raftkv.disk.SimulatedDisk;
import io.raftkv.disk.SimulatedDisk.Survival;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/** One operation's journal across process restarts, on a simulated disk that loses unsynced writes in a crash. */
public final class SimulatedJournal {
    private static final Path OPS = Path.of("/ops");
    private static final Path JOURNAL = OPS.resolve("9f2c.journal");

    private final SimulatedDisk disk;

    public SimulatedJournal(long seed) throws IOException {
        disk = new SimulatedDisk(seed);
        disk.createDirectories(OPS);
    }

    public static OperatorIdentity operator() {
        return new OperatorIdentity("eva", null, "here", null);
    }

    /** Begins the operation, or opens it to continue. */
    public LockedOperation open(Procedure procedure) throws IOException {
        if (!hasBegun() && disk.exists(JOURNAL)) {
            disk.delete(JOURNAL); // The first record was lost.
        }
        JournalFile journal = hasBegun()
                ? JournalFile.open(disk, JOURNAL)
                : JournalFile.create(disk, JOURNAL, path -> {}, List.of(begun(procedure)));
        return new LockedOperation(JOURNAL, journal, () -> {});
    }

    private boolean hasBegun() throws IOException {
        return operation().isPresent();
    }

    private static Begun begun(Procedure procedure) {
        return new Begun(
                JournalRecord.FORMAT_VERSION,
                "9f2c",
                procedure.kind(),
                procedure.title(),
                procedure.subject(),
                "prod",
                null,
                operator(),
                "test",
                1,
                procedure.parameters(),
                procedure.stepNames(),
                procedure.stepDescriptions(),
                null);
    }

    public OperationExecutor run(Procedure procedure, LockedOperation open) {
        return new OperationExecutor(
                procedure, open, OperationListener.NONE, () -> false, StepGuard.ALWAYS, Clock.systemUTC());
    }

    /** Returns the operation, or empty if it has not begun. */
    public Optional<Operation> operation() throws IOException {
        return disk.exists(JOURNAL) ? JournalFile.read(disk, JOURNAL) : Optional.empty();
    }

    public Optional<OperationOutcome> ending() throws IOException {
        return operation().flatMap(Operation::ended).map(JournalRecord.Ended::as);
    }

    /** Cuts the power at the given disk operation, where 1 is the next one. */
    public void cutPowerAfter(int operations) {
        disk.cutPowerAt(disk.operations() + operations);
    }

    public void loseProcess() {
        disk.kill();
    }

    public void losePower(Survival survival) {
        disk.crash(survival);
    }
}
