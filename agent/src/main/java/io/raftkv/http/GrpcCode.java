package io.raftkv.http;

/** The gRPC status codes that the agent sends. */
public enum GrpcCode {
    OK(0),
    INVALID_ARGUMENT(3),
    NOT_FOUND(5),
    PERMISSION_DENIED(7),
    RESOURCE_EXHAUSTED(8),
    FAILED_PRECONDITION(9),
    OUT_OF_RANGE(11),
    UNIMPLEMENTED(12),
    INTERNAL(13),
    UNAVAILABLE(14),
    UNAUTHENTICATED(16);

    final int number;

    GrpcCode(int number) {
        this.number = number;
    }
}
