package io.raftkv.http.codec;

import java.util.stream.Stream;

/** The gRPC status codes that the agent sends, with the HTTP status that etcd's JSON gateway uses for each. */
public enum GrpcCode {
    OK(0, 200),
    UNKNOWN(2, 500),
    INVALID_ARGUMENT(3, 400),
    NOT_FOUND(5, 404),
    PERMISSION_DENIED(7, 403),
    RESOURCE_EXHAUSTED(8, 429),
    FAILED_PRECONDITION(9, 400),
    OUT_OF_RANGE(11, 400),
    UNIMPLEMENTED(12, 501),
    INTERNAL(13, 500),
    UNAVAILABLE(14, 503),
    UNAUTHENTICATED(16, 401);

    public final int httpStatus;
    public final int number;

    GrpcCode(int number, int httpStatus) {
        this.number = number;
        this.httpStatus = httpStatus;
    }

    static GrpcCode of(int number) {
        return Stream.of(values())
                .filter(code -> code.number == number)
                .findFirst()
                .orElse(UNKNOWN);
    }
}
