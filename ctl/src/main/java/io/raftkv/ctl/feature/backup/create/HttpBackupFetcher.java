package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.ErrorCode;
import io.raftkv.backup.BackupContent;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupStart.Continuation;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.BackupRequestOptions;
import io.raftkv.ctl.base.client.BackupStream;
import io.raftkv.ctl.base.client.BackupTransferException;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.backup.BackupFetcher;
import io.raftkv.ctl.service.backup.ContinuationRefusedException;
import io.raftkv.util.Check;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Streams a backup from running agents over HTTP, so only their ports must be reachable. Each attempt uses the next
 * agent.
 */
final class HttpBackupFetcher implements BackupFetcher {

    private final List<BackupSourceAgent> sources;
    private final BackupRequestOptions terms;
    private final Consumer<BackupSourceAgent> onSourceSelected;
    private int attempts;

    /**
     * Creates an origin.
     *
     * @param sources the agents in order of preference
     * @param onSourceSelected notified of each selected agent before any request is sent to it
     */
    public HttpBackupFetcher(
            List<BackupSourceAgent> sources, BackupRequestOptions terms, Consumer<BackupSourceAgent> onSourceSelected) {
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
            boolean permanent = Stream.concat(Stream.of(e), Stream.of(e.getSuppressed()))
                    .allMatch(failure -> failure instanceof AgentException refusal
                            && refusal.errorCode() == ErrorCode.NO_CONTINUATION);
            throw new ContinuationRefusedException(e.getMessage(), permanent, e);
        }
    }

    private static BackupContent content(BackupStream stream) {
        return new BackupContent() {
            @Override
            public long sizeBytes() {
                return stream.contentBytes();
            }

            @Override
            public void writeTo(OutputStream target, BackupProgressListener progress) throws IOException {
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

    /**
     * Opens a stream from the next agent that responds. If none does, throws the last agent's error, with the others
     * suppressed.
     */
    private BackupStream open(Optional<Continuation> parent) {
        List<CtlException> earlier = new ArrayList<>();
        while (true) {
            BackupSourceAgent source = sources.get(attempts % sources.size());
            attempts++;
            onSourceSelected.accept(source);
            try {
                return source.agent().backup(terms, parent);
            } catch (CtlException e) {
                if (earlier.size() + 1 == sources.size()) {
                    earlier.forEach(e::addSuppressed);
                    throw e;
                }
                earlier.add(e);
            }
        }
    }
}
