package io.raftkv.ctl.service.credentials;

import static io.raftkv.util.ShellCommand.command;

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
 * Records which nodes have applied a token change. Each node validates tokens locally, so a partitioned node keeps
 * using its outdated tokens.
 *
 * @param inForce the IDs of the nodes that have applied the change
 * @param behind the IDs of the other nodes
 */
public record TokenPropagationStatus(List<String> inForce, List<String> behind) {
    private static final Duration WAIT_MAX = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final int ATTEMPTS_MAX = 3;

    /**
     * Sends the change and waits for every node to apply it. If the response is lost, the change is resent, which is
     * safe.
     *
     * @param agents a client whose token was valid before the change; the change may invalidate that token
     */
    public static TokenPropagationStatus applyAndAwait(
            Context context, AgentClient agents, Supplier<TokenChangeResponse> request) {
        Map<String, Optional<AgentClient>> nodes = nodes(context, agents);
        TokenChangeResponse change = sendWithRetries(request);
        List<String> inForce = Parallel.filter(
                nodes.keySet(),
                id -> nodes.get(id).filter(node -> awaitApplied(node, change)).isPresent());
        List<String> behind = new ArrayList<>(nodes.keySet());
        behind.removeAll(inForce);
        return new TokenPropagationStatus(inForce, behind);
    }

    /**
     * Returns a client for each member ID, using the context's address or else the advertised one. The value is empty
     * if no address is known.
     */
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

    private static TokenChangeResponse sendWithRetries(Supplier<TokenChangeResponse> request) {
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

    private static boolean awaitApplied(AgentClient node, TokenChangeResponse change) {
        Deadline deadline = Deadline.in(WAIT_MAX);
        try {
            while (node.tokens(false).revision() < change.revision()) {
                if (deadline.isExpired()) {
                    return false;
                }
                deadline.pause(POLL_INTERVAL);
            }
            return true;
        } catch (AgentException refused) {
            // The change has invalidated the caller's own token.
            return refused.errorCode() == ErrorCode.UNAUTHENTICATED;
        } catch (CtlException unreachable) {
            return false;
        }
    }

    /**
     * Warns about the nodes that have not applied the change, and returns the exit code.
     *
     * @param withdrawsAccess whether the change withdraws a secret or permission, which those nodes still accept
     */
    public ExitCode warnAboutLaggingNodes(Output output, boolean withdrawsAccess) {
        for (String node : behind) {
            output.warn(node + " is unreachable or has not applied the change yet. "
                    + (withdrawsAccess
                            ? "Until it has caught up, it may allow stale reads with the old secret or permissions. To"
                                    + command(" prevent that: raftkvctl node stop %s", node)
                            : "It applies the change once it has caught up"));
        }
        return withdrawsAccess && !behind.isEmpty() ? ExitCode.PARTIAL : ExitCode.OK;
    }

    public String description() {
        return inForce.isEmpty() ? "no node has confirmed the change" : "applied on " + String.join(", ", inForce);
    }
}
