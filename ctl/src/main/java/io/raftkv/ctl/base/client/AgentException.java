package io.raftkv.ctl.base.client;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.RequestEffect;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Signals that an agent returned an error response. */
public final class AgentException extends CtlException {
    private static final long serialVersionUID = 1L;

    /** Matches the agent's advice for HTTP clients. The groups are the problem, the verb and a permitted prefix. */
    private static final Pattern PREFIX_ADVICE =
            Pattern.compile("(.*this token may (list|watch) only below .*): add prefix=(.+)");

    private final ErrorCode errorCode;

    AgentException(ErrorCode errorCode, String message) {
        this(
                errorCode,
                message,
                PREFIX_ADVICE
                        .matcher(errorCode == ErrorCode.FORBIDDEN ? String.valueOf(message) : "")
                        .results()
                        .findFirst());
    }

    private AgentException(ErrorCode errorCode, String message, Optional<MatchResult> advice) {
        super(
                ExitCode.of(errorCode),
                advice.map(match -> match.group(1)).orElse(message),
                advice.map(AgentException::prefixRemedy)
                        .or(() -> RejoinAdvice.in(String.valueOf(message)).map(Remedy::text))
                        .orElse(remedyFor(errorCode)));
        this.errorCode = errorCode;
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

    private static String prefixRemedy(MatchResult advice) {
        String prefix = advice.group(3);
        return "raftkvctl kv " + advice.group(2) + " "
                + (prefix.matches("[\\w./:@-]+") ? prefix : "'" + prefix.replace("'", "'\\''") + "'");
    }

    /** Returns the remedy, or {@code null} if the agent's message is sufficient. */
    private static String remedyFor(ErrorCode code) {
        return switch (code) {
            case UNAUTHENTICATED ->
                "raftkvctl login --host NODE, or provide a token with --token-file FILE or RAFTKVCTL_TOKEN_FILE";
            case FORBIDDEN -> "use a token whose role or key prefixes permit this request";
            case TOKEN_NOT_FOUND -> "raftkvctl token list; for a JWT, add --jwt";
            case NO_LEADER -> "raftkvctl status   # shows which members are down";
            case NO_SPACE ->
                "free disk space on the node, or delete keys (raftkvctl kv delete --prefix PREFIX);"
                        + " writes then resume automatically";
            case LEASE_HELD -> "raftkvctl lease show; once that operation has ended, retry this one";
            case LEASE_LOST -> "another operation acquired the lease; check what it changed before you continue";
            case OUTCOME_UNKNOWN -> "the change may have been applied; check before you retry";
            case SUPERSEDED -> RejoinAdvice.of("ID").text();
            case UNKNOWN_PATH -> "this agent does not support the request; compare the versions: raftkvctl version";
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
