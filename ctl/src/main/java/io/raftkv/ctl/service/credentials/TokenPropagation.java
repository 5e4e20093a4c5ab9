package io.raftkv.ctl.service.credentials;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.access.TokenChangeResponse;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * On which nodes a change of tokens is in force. Each checks tokens by itself, so one that is cut off goes by what it knew.
 *
 * @param inForce ids of those that have applied it
 * @param behind ids of the others
 */
public record TokenPropagation(List<String> inForce, List<String> behind) {
    private static final Duration WAIT_MAX = Duration.ofSeconds(5);
    private static final Duration LOOK_EVERY = Duration.ofMillis(50);
    private static final int ATTEMPTS_MAX = 3;

    /**
     * Makes the change, and asks every node for it. A change whose answer was lost is sent again, which is harmless.
     *
     * @param agents with a token that was valid before the change; it may be the one that the change ends
     */
    public static TokenPropagation of(Context context, AgentClient agents, Supplier<TokenChangeResponse> request) {
        Map<String, Optional<AgentClient>> nodes = nodes(context, agents);
        TokenChangeResponse change = repeated(request);
        List<String> ids = List.copyOf(nodes.keySet());
        List<Boolean> applied = Parallel.each(
                ids, id -> nodes.get(id).filter(node -> applies(node, change)).isPresent());
        TokenPropagation spread = new TokenPropagation(new ArrayList<>(), new ArrayList<>());
        for (int i = 0; i < ids.size(); i++) {
            (applied.get(i) ? spread.inForce : spread.behind).add(ids.get(i));
        }
        return spread;
    }

    /** Every member by its id, at the address that the context has for it, or else at its own; empty if it has none. */
    public static Map<String, Optional<AgentClient>> nodes(Context context, AgentClient agents) {
        Map<String, Optional<AgentClient>> nodes = new TreeMap<>();
        for (NodeView member : agents.nodes().nodes()) {
            Optional<String> url = context.node(member.id()).map(NodeEntry::http);
            nodes.put(
                    member.id(),
                    url.or(() -> Optional.ofNullable(member.http()))
                            .map(at -> agents.at(at).withTimeout(WAIT_MAX)));
        }
        return nodes;
    }

    private static TokenChangeResponse repeated(Supplier<TokenChangeResponse> request) {
        for (int attempt = 1; ; attempt++) {
            try {
                return request.get();
            } catch (CtlException e) {
                if (e.exitCode() != ExitCode.TIMEOUT || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private static boolean applies(AgentClient node, TokenChangeResponse change) {
        Deadline end = Deadline.in(WAIT_MAX);
        try {
            while (node.tokens(false).revision() < change.revision()) {
                if (end.isOver()) {
                    return false;
                }
                end.pause(LOOK_EVERY);
            }
            return true;
        } catch (AgentException refused) {
            return refused.errorCode() == ErrorCode.UNAUTHENTICATED; // the change has ended the token that asks
        } catch (CtlException silent) {
            return false;
        }
    }

    /**
     * Warns of the nodes that lack it.
     *
     * @param ends whether the change ends a secret, which those nodes go on taking
     */
    public ExitCode conclude(Output output, boolean ends) {
        for (String node : behind) {
            output.warn(node + " is unreachable or has not applied the change yet. "
                    + (ends
                            ? "Until it has caught up, it may accept the old secret for stale reads. To"
                                    + " prevent that: raftkvctl node stop " + node
                            : "It accepts the new secret once it has caught up"));
        }
        return ends && !behind.isEmpty() ? ExitCode.PARTIAL : ExitCode.OK;
    }

    public String words() {
        return inForce.isEmpty() ? "no node has confirmed the change" : "applied on " + String.join(", ", inForce);
    }
}
