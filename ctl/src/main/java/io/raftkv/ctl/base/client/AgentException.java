package io.raftkv.ctl.base.client;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.RequestEffect;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.Map;

/** Signals that an agent returned an error response. */
public final class AgentException extends CtlException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode errorCode;
    private final transient Map<String, String> details;

    AgentException(ErrorCode errorCode, String message) {
        this(errorCode, message, Map.of());
    }

    /** A denial's details replace the advice that the agent gives to HTTP clients. */
    AgentException(ErrorCode errorCode, String message, Map<String, String> details) {
        super(
                ExitCode.of(errorCode),
                details.getOrDefault("denial", message),
                details.containsKey("prefix") ? prefixRemedy(details) : remedyFor(errorCode));
        this.errorCode = errorCode;
        this.details = details;
    }

    /** Returns one of the error's machine-readable values, or an empty string. */
    public String detail(String name) {
        return details.getOrDefault(name, "");
    }

    public ErrorCode errorCode() {
        return errorCode;
    }

    @Override
    public String code() {
        return errorCode.name();
    }

    /** Returns whether the request may succeed on another endpoint, or on this one later. */
    public boolean isRetryable() {
        return errorCode.effect() == RequestEffect.NONE
                && switch (errorCode) {
                    case RATE_LIMITED, OVERLOADED, NOT_READY, DRAINING, SUPERSEDED, NO_LEADER, TIMEOUT -> true;
                    case BAD_REQUEST,
                            UNAUTHENTICATED,
                            FORBIDDEN,
                            KEY_NOT_FOUND,
                            NODE_NOT_FOUND,
                            TOKEN_NOT_FOUND,
                            UNKNOWN_PATH,
                            METHOD_NOT_ALLOWED,
                            CONFLICT,
                            QUORUM_AT_RISK,
                            NO_CONTINUATION,
                            LEASE_HELD,
                            LEASE_LOST,
                            SESSION_LOST,
                            NOT_SUPPORTED,
                            COMPACTED,
                            CONDITION_FAILED,
                            TOO_LARGE,
                            UNSUPPORTED_BODY,
                            INTERNAL,
                            OUTCOME_UNKNOWN,
                            NO_SPACE -> false;
                };
    }

    private static String prefixRemedy(Map<String, String> details) {
        String verb = "watch".equals(details.get("verb")) ? "watch" : "list";
        return command("raftkvctl kv %s %s", verb, details.get("prefix"));
    }

    /** Returns the remedy, or {@code null} if the agent's message is sufficient. */
    private static String remedyFor(ErrorCode code) {
        return switch (code) {
            case UNAUTHENTICATED ->
                "raftkvctl login --host NODE, or provide a token with --token-file FILE or RAFTKVCTL_TOKEN_FILE";
            case FORBIDDEN -> "use a token whose role or key prefixes permit this request";
            case TOKEN_NOT_FOUND -> "raftkvctl token list; for a JWT, add --jwt";
            case NO_LEADER, SUPERSEDED -> Remedy.DOCTOR.text();
            case NO_SPACE ->
                "free disk space on the node, or delete keys (raftkvctl kv delete --prefix PREFIX);"
                        + " writes then resume automatically";
            case LEASE_HELD -> "raftkvctl lease show; once that operation has ended, retry this one";
            case LEASE_LOST -> "another operation acquired the lease; check what it changed before you continue";
            case OUTCOME_UNKNOWN -> "the change may have been applied; check before you retry";
            case UNKNOWN_PATH ->
                "compare the versions: raftkvctl version; agents before 1.6.0 need this program in version 1.6.0";
            case BAD_REQUEST,
                    KEY_NOT_FOUND,
                    NODE_NOT_FOUND,
                    METHOD_NOT_ALLOWED,
                    CONFLICT,
                    QUORUM_AT_RISK,
                    NO_CONTINUATION,
                    SESSION_LOST,
                    NOT_SUPPORTED,
                    COMPACTED,
                    CONDITION_FAILED,
                    TOO_LARGE,
                    UNSUPPORTED_BODY,
                    RATE_LIMITED,
                    INTERNAL,
                    OVERLOADED,
                    NOT_READY,
                    DRAINING,
                    TIMEOUT -> null;
        };
    }

    /** Checks whether the agent rejected a particular key or value, so that other writes may still succeed. */
    public boolean concernsOneKey() {
        return errorCode() == ErrorCode.TOO_LARGE || errorCode() == ErrorCode.BAD_REQUEST;
    }
}
