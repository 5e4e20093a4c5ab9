package io.raftkv.config;

import java.nio.file.Path;
import java.util.Optional;

/** A machine that a test describes. */
final class TestHost implements HostInfo {
    String name = "host4";
    String loopback = "";
    String unresolved;
    long memoryBytes = 64L << 30;
    boolean served;

    @Override
    public String name() {
        return name;
    }

    @Override
    public Optional<Boolean> isLoopback(String asked) {
        return asked.equals(unresolved) ? Optional.empty() : Optional.of(asked.equals(loopback));
    }

    @Override
    public boolean hasRaftState(Path dataDirectory) {
        return served;
    }

    @Override
    public long memoryBytes() {
        return memoryBytes;
    }
}
