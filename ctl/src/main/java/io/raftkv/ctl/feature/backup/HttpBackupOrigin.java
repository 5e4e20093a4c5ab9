package io.raftkv.ctl.feature.backup;

import io.raftkv.backup.BackupContent;
import io.raftkv.backup.BackupProgress;
import io.raftkv.backup.BackupStart.Continuation;
import io.raftkv.ctl.base.client.BackupStream;
import io.raftkv.ctl.base.client.BackupTransferException;
import io.raftkv.ctl.base.client.BackupTransferOptions;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.Check;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Running agents, over HTTP: only their ports have to be reachable. Every attempt goes to the next agent. */
final class HttpBackupOrigin implements BackupOrigin {

    private final List<BackupSourceAgent> sources;
    private final BackupTransferOptions terms;
    private final Consumer<BackupSourceAgent> onSourceSelected;
    private int attempts;

    /**
     * @param sources in the order in which to try them
     * @param onSourceSelected hears which one is used, before anything is asked of it
     */
    public HttpBackupOrigin(
            List<BackupSourceAgent> sources,
            BackupTransferOptions terms,
            Consumer<BackupSourceAgent> onSourceSelected) {
        Check.argument(!sources.isEmpty(), "no node to take the backup from");
        this.sources = List.copyOf(sources);
        this.terms = terms;
        this.onSourceSelected = onSourceSelected;
    }

    @Override
    public BackupContent prepare() {
        return content(open(Optional.empty()));
    }

    @Override
    public BackupContent prepareIncremental(Continuation parent) throws IOException {
        try {
            return content(open(Optional.of(parent)));
        } catch (CtlException e) {
            // Whatever it was: if it also prevents a full backup, it will be reported again.
            throw new ContinuationRefusedException(e.getMessage(), e);
        }
    }

    private static BackupContent content(BackupStream stream) {
        return new BackupContent() {
            @Override
            public long sizeBytes() {
                return stream.contentBytes();
            }

            @Override
            public void writeTo(OutputStream target, BackupProgress progress) throws IOException {
                try (stream) {
                    long total = stream.contentBytes();
                    stream.copyTo(target, done -> progress.progress(done, Math.max(done, total)));
                }
            }

            @Override
            public void verifyReceived(String sha256) throws BackupTransferException {
                stream.verifyChecksum(sha256);
            }
        };
    }

    /** The next one that begins to answer; when none does, what the last one said. */
    private BackupStream open(Optional<Continuation> parent) {
        for (int tried = 1; ; tried++) {
            BackupSourceAgent source = sources.get(attempts % sources.size());
            attempts++;
            onSourceSelected.accept(source);
            try {
                return source.agent().backup(terms, parent);
            } catch (CtlException e) {
                if (tried >= sources.size()) {
                    throw e;
                }
            }
        }
    }
}
