package io.raftkv.ctl.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.backup.BackupProgress;
import io.raftkv.backup.BackupStart.Continuation;
import io.raftkv.backup.BackupWriter.BackupContent;
import io.raftkv.check.Check;
import io.raftkv.ctl.client.AgentClient;
import io.raftkv.ctl.client.BackupStream;
import io.raftkv.ctl.client.BackupStream.BackupCutException;
import io.raftkv.ctl.client.BackupStream.BackupTerms;
import io.raftkv.ctl.hosts.OfflineAgent;
import io.raftkv.ctl.output.CtlException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Where a backup's bytes come from. */
interface BackupOrigin {
    /**
     * Makes a point to back up: a fresh snapshot, and the log after it. Asked again, after a failure, it makes another
     * one.
     *
     * @throws io.raftkv.ctl.output.CtlException if the node refuses, or its files are out of reach
     */
    BackupContent prepare() throws IOException;

    /**
     * The log after the end of another backup.
     *
     * @throws ContinuationRefusedException if that log is not there any more, or is that of another history
     */
    BackupContent prepareAfter(Continuation parent) throws IOException;

    /** Running agents, over HTTP: only their ports have to be reachable. Every attempt goes to the next agent. */
    public final class StreamOrigin implements BackupOrigin {
        /** @param why in words, for the person who reads along */
        public record Source(String nodeId, String why, AgentClient agent) {}

        private final List<Source> sources;
        private final BackupTerms terms;
        private final Consumer<Source> chosen;
        private int attempts;

        /**
         * @param sources in the order in which to try them
         * @param chosen hears which one is used, before anything is asked of it
         */
        public StreamOrigin(List<Source> sources, BackupTerms terms, Consumer<Source> chosen) {
            Check.argument(!sources.isEmpty(), "no node to take the backup from");
            this.sources = List.copyOf(sources);
            this.terms = terms;
            this.chosen = chosen;
        }

        @Override
        public BackupContent prepare() {
            return content(open(Optional.empty()));
        }

        @Override
        public BackupContent prepareAfter(Continuation parent) throws IOException {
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
                public void requireArrived(String sha256) throws BackupCutException {
                    stream.requireArrived(sha256);
                }
            };
        }

        /** The next one that begins to answer; when none does, what the last one said. */
        private BackupStream open(Optional<Continuation> parent) {
            for (int tried = 1; ; tried++) {
                Source source = sources.get(attempts % sources.size());
                attempts++;
                chosen.accept(source);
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

    /** The data directory of a stopped node, here or on its host: the agent's program there writes the archive. */
    public final class StoppedOrigin implements BackupOrigin {
        private final OfflineAgent agent;
        private final String directory;
        private final List<String> options;

        /**
         * What there is to back up.
         *
         * @param sizeBytes before compression, at most
         * @param words up to where, and what is left out
         */
        public record Choice(long lastIndex, long leftOut, long sizeBytes, String words) {}

        /**
         * @param wholeLog take also what is not known to be committed
         * @param workDirectory where the state is rebuilt there, if not in the system's temporary directory
         */
        public StoppedOrigin(OfflineAgent agent, String directory, boolean wholeLog, Optional<String> workDirectory) {
            this.agent = agent.throwaway();
            this.directory = directory;
            this.options = new ArrayList<>(wholeLog ? List.of("--whole-log") : List.of());
            workDirectory.ifPresent(path -> options.add("--work-dir=" + path));
        }

        /**
         * Reads what is there and writes nothing.
         *
         * @throws CtlException {@link ExitCode#LOCKED} while an agent uses the directory
         */
        public Choice choose() {
            StringBuilder answer = new StringBuilder();
            agent.run(
                    arguments("--dry-run", "-o", "json"),
                    line -> answer.append(line).append('\n'));
            try {
                return Json.mapper().readValue(answer.toString(), Choice.class);
            } catch (JsonProcessingException e) {
                throw new CtlException(
                        ExitCode.FAILURE,
                        "raftkv-agent on that host did not return JSON",
                        "check that the CLI and the agent have the same version: raftkv-agent --version",
                        e);
            }
        }

        private List<String> arguments(String... more) {
            List<String> arguments = new ArrayList<>(List.of("backup"));
            arguments.addAll(options);
            arguments.addAll(List.of(more));
            arguments.addAll(List.of("--", directory));
            return arguments;
        }

        @Override
        public BackupContent prepare() {
            long sizeBytes = choose().sizeBytes();
            return new BackupContent() {
                @Override
                public long sizeBytes() {
                    return sizeBytes;
                }

                /** An end without success is an exception: what arrived until then is no archive. */
                @Override
                public void writeTo(OutputStream target, BackupProgress progress) throws IOException {
                    agent.pipe(arguments(), target);
                }
            };
        }

        /** A stopped node always gets a full backup: perhaps no other node is left that could continue a chain. */
        @Override
        public BackupContent prepareAfter(Continuation parent) throws ContinuationRefusedException {
            throw new ContinuationRefusedException("a backup of a stopped node is always a full backup", null);
        }
    }

    /** Gives what came after another backup or, if that is not possible, everything: there is a backup either way. */
    public final class ContinuingOrigin implements BackupOrigin {
        private final BackupOrigin origin;
        private final Continuation parent;
        private final Consumer<String> fullInstead;
        private boolean refused;

        /** @param fullInstead hears why it is everything */
        public ContinuingOrigin(BackupOrigin origin, Continuation parent, Consumer<String> fullInstead) {
            this.origin = origin;
            this.parent = parent;
            this.fullInstead = fullInstead;
        }

        @Override
        public BackupContent prepare() throws IOException {
            if (!refused) {
                try {
                    return prepareAfter(parent);
                } catch (ContinuationRefusedException e) {
                    refused = true;
                    fullInstead.accept(e.getMessage());
                }
            }
            return origin.prepare();
        }

        @Override
        public BackupContent prepareAfter(Continuation other) throws IOException {
            return origin.prepareAfter(other);
        }
    }

    /** A node cannot continue a backup; one that stands alone is possible all the same. */
    public final class ContinuationRefusedException extends IOException {
        private static final long serialVersionUID = 1L;

        /** @param message why, in words that can follow "a full backup instead: " */
        ContinuationRefusedException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
