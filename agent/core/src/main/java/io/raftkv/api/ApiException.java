package io.raftkv.api;

import java.util.Map;

/**
 * Signals that a request failed for a reason that should be reported to the client. Carries the response's error code.
 */
public class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final transient Map<String, String> details;

    public ApiException(ErrorCode code, String message) {
        this(code, message, Map.of());
    }

    /** @param details see {@link ApiError} */
    public ApiException(ErrorCode code, String message, Map<String, String> details) {
        super(message);
        this.code = code;
        this.details = details;
    }

    public ErrorCode code() {
        return code;
    }

    public Map<String, String> details() {
        return details;
    }
}
