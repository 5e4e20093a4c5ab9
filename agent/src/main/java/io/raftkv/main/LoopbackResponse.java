package io.raftkv.main;

public record LoopbackResponse(int status, String body) {
    public boolean isSuccess() {
        return status / 100 == 2;
    }
}
