package io.raftkv.config;

import java.nio.file.Path;
import java.util.Optional;

/** A fake host whose name, memory and name resolution a test can set. */
final class TestHost implements HostInfo {
    String name = "host4";
    String loopback = "";
    String unresolved;
    long memoryBytes = 64L << 30;
    boolean hasRaftState;

    @Override
    public String name() {
        return name;
    }

    @Override
    public Optional<Boolean> isLoopback(String hostName) {
        return hostName.equals(unresolved) ? Optional.empty() : Optional.of(hostName.equals(loopback));
    }

    @Override
    public boolean hasRaftState(Path dataDirectory) {
        return hasRaftState;
    }

    @Override
    public long memoryBytes() {
        return memoryBytes;
    }
}
