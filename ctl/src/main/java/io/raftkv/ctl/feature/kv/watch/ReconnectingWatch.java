package io.raftkv.ctl.feature.kv.watch;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.NodeFailureKind;
import io.raftkv.ctl.base.client.WatchChangeBatch;
import io.raftkv.ctl.base.client.WatchStream;
import io.raftkv.ctl.base.client.WatchStreamQuery;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import java.io.Closeable;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Watches a prefix on any available node and returns its bookmarks. Before the first bookmark, it times out like any
 * other request. After that, it retries through every outage, because a watch may run unattended for months.
 */
final class ReconnectingWatch implements Closeable {
    /** If a stream does not start within this time, the next node is tried. */
    private static final Duration STREAM_START_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    /**
     * Delays reporting a gap, because a newly started node has little history while the others may still be electing a
     * leader.
     */
    private static final int ROUNDS_BEFORE_GAP = 2;

    private static final int ROUNDS_PER_RECONNECT = 3;

    private final Invocation invocation;
    private final Deadline initialDeadline;
    private final LongSupplier listCurrentKeys;
    private List<Endpoint> endpoints;
    private WatchStreamQuery query;
    private WatchStream stream;
    private int current;
    private boolean established;

    /** @param listCurrentKeys replaces a reset that is too large for an agent, and returns the revision to resume after */
    ReconnectingWatch(Invocation invocation, WatchStreamQuery query, LongSupplier listCurrentKeys) {
        this.listCurrentKeys = listCurrentKeys;
        this.invocation = invocation;
        this.endpoints = invocation.client().endpoints();
        this.initialDeadline = Deadline.in(invocation.timeout());
        this.query = query;
    }

    /** Blocks until the next bookmark arrives. */
    WatchChangeBatch next() throws WatchGapException, IOException {
        for (int round = 0; ; round++) {
            CtlException bestError = null;
            for (int tried = 0; tried < endpoints.size(); tried++) {
                try {
                    return nextFromCurrentNode(round);
                } catch (CtlException e) {
                    close();
                    if (NodeFailureKind.of(e) == NodeFailureKind.FINAL) {
                        throw e;
                    }
                    invocation.output().verbose(endpoints.get(current) + ": " + e.getMessage());
                    bestError = bestError == null || NodeFailureKind.of(e).compareTo(NodeFailureKind.of(bestError)) > 0
                            ? e
                            : bestError;
                    current = (current + 1) % endpoints.size();
                }
            }
            awaitNextRound(round, bestError);
        }
    }

    /**
     * Returns the next bookmark for a caller that does not need the changes themselves. After a gap, resumes at the
     * current revision and returns a reset with no keys.
     */
    WatchChangeBatch nextAcrossGaps() throws IOException {
        try {
            return next();
        } catch (WatchGapException gap) {
            query = query.from(OptionalLong.empty());
            return new WatchChangeBatch(nextAcrossGaps().revision(), true, List.of());
        }
    }

    private WatchChangeBatch nextFromCurrentNode(int round) {
        Endpoint endpoint = endpoints.get(current);
        try {
            WatchChangeBatch bookmark = readBookmark(endpoint);
            if (round > 1 && established) {
                invocation.info("watch resumed on " + endpoint);
            }
            established = true;
            query = query.from(OptionalLong.of(bookmark.revision()));
            return bookmark;
        } catch (SocketTimeoutException e) {
            throw new CtlException(ExitCode.TIMEOUT, endpoint + " stopped responding", null, e);
        } catch (IOException e) {
            throw new CtlException(ExitCode.FAILURE, "connection to " + endpoint + " lost", null, e);
        }
    }

    private WatchChangeBatch readBookmark(Endpoint endpoint) throws IOException {
        try {
            if (stream == null) {
                AgentClient agent = invocation.client().at(endpoint.toString());
                stream = agent.withTimeout(STREAM_START_TIMEOUT).watch(query);
            }
            return stream.next();
        } catch (AgentException e) {
            if (!query.initial() || e.errorCode() != ErrorCode.TOO_LARGE) {
                throw e;
            }
            close();
            return new WatchChangeBatch(listCurrentKeys.getAsLong(), false, List.of());
        }
    }

    /** @param bestError the most informative error of this round */
    private void awaitNextRound(int round, CtlException bestError) throws WatchGapException {
        NodeFailureKind nodeFailure = NodeFailureKind.of(bestError);
        if (nodeFailure == NodeFailureKind.GAP && (!established || round >= ROUNDS_BEFORE_GAP)) {
            throw new WatchGapException(query.after().orElseThrow());
        }
        if (!established && (nodeFailure != NodeFailureKind.PASSING || initialDeadline.isExpired())) {
            throw nodeFailure == NodeFailureKind.NO_ROUTE ? watchesDisabled(bestError) : bestError;
        }
        if (round == 1
                && established
                && nodeFailure != NodeFailureKind.GAP) { // the first round includes the node that has just failed
            invocation.warn("no node can serve the watch (" + bestError.getMessage() + "); retrying");
        }
        Deadline.in(RETRY_DELAY).pause(RETRY_DELAY);
        if (established && (round + 1) % ROUNDS_PER_RECONNECT == 0) {
            reconnect();
        }
    }

    /** Reads the context again, because the nodes may have been replaced since the watch started. */
    private void reconnect() {
        Optional<String> cluster = invocation.pinnedCluster();
        invocation.reconnect();
        if (cluster.isPresent() && !cluster.equals(invocation.pinnedCluster())) {
            throw CtlException.refused(
                    "context '" + invocation.context().name() + "' no longer refers to cluster " + cluster.get()
                            + ", so the watch cannot resume at its revision",
                    "start the watch again");
        }
        endpoints = invocation.client().endpoints();
        current = 0;
    }

    private static CtlException watchesDisabled(CtlException cause) {
        return new CtlException(
                cause.exitCode(),
                "watches are disabled on all reachable nodes",
                "set watch.history to more than 0",
                cause);
    }

    @Override
    public void close() throws IOException {
        if (stream != null) {
            stream.close();
            stream = null;
        }
    }
}
