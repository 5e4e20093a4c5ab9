package io.raftkv.ctl.base.client;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.RequestEffect;
import io.raftkv.ctl.base.output.CtlException;

/**
 * Classifies a failed call to one node, for callers that fail over between nodes. Later constants are more informative
 * about the cluster than earlier ones.
 */
public enum NodeFailureKind {
    UNREACHABLE,
    /** The node has disabled the route. */
    NO_ROUTE,
    /** The failure is transient. */
    PASSING,
    /** The node no longer retains the changes that a watch requested. */
    GAP,
    /** Every node would return the same error. */
    FINAL;

    public static NodeFailureKind of(CtlException problem) {
        if (!(problem instanceof AgentException agentError)) {
            boolean unreachable = problem.exitCode() == ExitCode.FAILURE || problem.exitCode() == ExitCode.TIMEOUT;
            return unreachable ? UNREACHABLE : FINAL;
        }
        if (agentError.errorCode() == ErrorCode.UNKNOWN_PATH) {
            return NO_ROUTE;
        }
        if (agentError.errorCode() == ErrorCode.COMPACTED) {
            return GAP;
        }
        return agentError.isRetryable() ? PASSING : FINAL;
    }

    /** Classifies the failure of an idempotent call, for which an unknown outcome is retryable. */
    public static NodeFailureKind ofIdempotent(CtlException problem) {
        boolean unknown = problem instanceof AgentException agentError
                && agentError.errorCode().effect() == RequestEffect.UNKNOWN;
        return unknown ? PASSING : of(problem);
    }
}
