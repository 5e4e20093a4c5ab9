package io.raftkv.ctl.base.client;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.RequestEffect;
import io.raftkv.ctl.base.output.CtlException;

/** Why one node did not serve a call, for who goes from node to node. A later one tells more of the cluster than an earlier one. */
public enum NodeFailure {
    UNREACHABLE,
    /** It is too old for the route, or has it switched off. */
    NO_ROUTE,
    /** It may serve in a moment. */
    PASSING,
    /** It no longer knows the changes that a watch asks for. */
    GAP,
    /** All nodes would say the same. */
    FINAL;

    public static NodeFailure of(CtlException problem) {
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

    /** Of a call that does no harm if it takes effect twice. */
    public static NodeFailure ofIdempotent(CtlException problem) {
        boolean unknown = problem instanceof AgentException agentError
                && agentError.errorCode().effect() == RequestEffect.UNKNOWN;
        return unknown ? PASSING : of(problem);
    }
}
