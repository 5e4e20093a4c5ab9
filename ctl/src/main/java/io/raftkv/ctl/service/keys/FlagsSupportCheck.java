package io.raftkv.ctl.service.keys;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.output.CtlException;
import java.util.Optional;

/** Checks that a cluster stores flags before a command writes them, so that the command does not stop halfway. */
public final class FlagsSupportCheck {
    private FlagsSupportCheck() {}

    /** @throws CtlException if the cluster does not store flags */
    public static void require(AgentClient client) {
        Optional<String> missingStep = missingStep(client);
        if (missingStep.isPresent()) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "the keys have flags, which this cluster cannot store because the Consul API is not enabled;"
                            + " nothing was written",
                    missingStep.get() + ", then repeat the command");
        }
    }

    /** Returns what the operator must do before the cluster stores flags, or empty if it already stores them. */
    public static Optional<String> missingStep(AgentClient client) {
        String enable = "run 'raftkvctl consul enable'";
        try {
            return client.consulSettings().enabled() ? Optional.empty() : Optional.of(enable);
        } catch (AgentException e) {
            if (e.errorCode() == ErrorCode.UNKNOWN_PATH) {
                return Optional.of("upgrade the agents and " + enable);
            }
            throw e;
        }
    }
}
