package io.raftkv.ctl.base.journal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/** An operation that this process has exclusive access to until it is closed. */
public final class LockedOperation implements Closeable {
    private final Path path;
    private final JournalFile journal;
    private final Closeable lock;

    LockedOperation(Path path, JournalFile journal, Closeable lock) {
        this.path = path;
        this.journal = journal;
        this.lock = lock;
    }

    public Operation operation() {
        return journal.operation();
    }

    /** Appends a record and fsyncs it. */
    public void append(JournalRecord record) throws JournalWriteException {
        try {
            journal.append(record);
        } catch (IOException e) {
            throw new JournalWriteException(path, e);
        }
    }

    /** Appends the progress that another machine has made. */
    public void catchUpWith(Operation shared) throws JournalWriteException {
        for (JournalRecord record : operation().missingRecords(shared)) {
            append(record);
        }
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            journal.close();
        }
    }
}
