package io.raftkv.ctl.feature.kv;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.NodeFailure;
import io.raftkv.ctl.base.client.WatchBookmark;
import io.raftkv.ctl.base.client.WatchStream;
import io.raftkv.ctl.base.client.WatchStreamQuery;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import java.io.Closeable;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * The bookmarks of a prefix, from whichever node serves. Until the first one it gives up like any other request. From then on it
 * outlasts every outage, because it runs for months with nobody to start it again.
 */
final class ReconnectingWatch implements Closeable {
    /** A new stream begins within seconds, or another node is better. */
    private static final Duration BEGINNING_MAX = Duration.ofSeconds(5);

    private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(500);
    /** A node that has just started knows little, while the others may still be electing a leader. */
    private static final int ROUNDS_BEFORE_A_GAP = 2;

    private final Invocation invocation;
    private final List<Endpoint> endpoints;
    private final Deadline firstBookmark;
    private WatchStreamQuery query;
    private WatchStream stream;
    private int current;
    private boolean begun;

    ReconnectingWatch(Invocation invocation, WatchStreamQuery query) {
        this.invocation = invocation;
        this.endpoints = invocation.client().endpoints();
        this.firstBookmark = Deadline.in(invocation.timeout());
        this.query = query;
    }

    /** Waits for the next one, for as long as it takes. */
    WatchBookmark next() throws WatchGapException, IOException {
        for (int round = 0; ; round++) {
            CtlException best = null;
            for (int tried = 0; tried < endpoints.size(); tried++) {
                try {
                    return nextOfCurrent(round);
                } catch (CtlException e) {
                    close();
                    if (NodeFailure.of(e) == NodeFailure.FINAL) {
                        throw e;
                    }
                    invocation.output().detail(endpoints.get(current) + ": " + e.getMessage());
                    best = best == null || NodeFailure.of(e).compareTo(NodeFailure.of(best)) > 0 ? e : best;
                    current = (current + 1) % endpoints.size();
                }
            }
            awaitNextRound(round, best);
        }
    }

    /** For a reader that needs no content: after a gap it goes on from now, with a reset that has no keys. */
    WatchBookmark nextAcrossGaps() throws IOException {
        try {
            return next();
        } catch (WatchGapException gap) {
            query = query.from(OptionalLong.empty());
            return new WatchBookmark(nextAcrossGaps().revision(), true, List.of());
        }
    }

    private WatchBookmark nextOfCurrent(int round) {
        Endpoint endpoint = endpoints.get(current);
        try {
            if (stream == null) {
                AgentClient agent = invocation.client().at(endpoint.toString());
                stream = agent.withTimeout(BEGINNING_MAX).watch(query);
            }
            WatchBookmark bookmark = stream.next();
            if (round > 1 && begun) {
                invocation.say("watch resumed on " + endpoint);
            }
            begun = true;
            query = query.from(OptionalLong.of(bookmark.revision()));
            return bookmark;
        } catch (SocketTimeoutException e) {
            throw new CtlException(ExitCode.TIMEOUT, endpoint + " stopped responding", null, e);
        } catch (IOException e) {
            throw new CtlException(ExitCode.FAILURE, "connection to " + endpoint + " lost", null, e);
        }
    }

    /** @param best what tells most, of all that the nodes have said in this round */
    private void awaitNextRound(int round, CtlException best) throws WatchGapException {
        NodeFailure obstacle = NodeFailure.of(best);
        if (obstacle == NodeFailure.GAP && (!begun || round >= ROUNDS_BEFORE_A_GAP)) {
            throw new WatchGapException(query.after().orElseThrow());
        }
        if (!begun && (obstacle != NodeFailure.PASSING || firstBookmark.isOver())) {
            throw obstacle == NodeFailure.NO_ROUTE ? withoutWatches(best) : best;
        }
        if (round == 1
                && begun
                && obstacle != NodeFailure.GAP) { // the first round includes the node that has just gone
            invocation.warn("no node can serve the watch (" + best.getMessage() + "); retrying");
        }
        Deadline.in(BETWEEN_ROUNDS).pause(BETWEEN_ROUNDS);
    }

    private static CtlException withoutWatches(CtlException answer) {
        return new CtlException(
                answer.exitCode(),
                "no reachable node supports watches: the nodes run version 1.1 or older, or have watch.history: 0",
                "raftkvctl version; raftkvctl runbook show upgrade",
                answer);
    }

    @Override
    public void close() throws IOException {
        if (stream != null) {
            stream.close();
            stream = null;
        }
    }
}
