package io.raftkv.main;

/** The status and body of a response to a {@link LoopbackClient}. */
public record LoopbackResponse(int status, String body) {
    public boolean isSuccess() {
        return status / 100 == 2;
    }
}
