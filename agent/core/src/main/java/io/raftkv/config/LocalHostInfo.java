package io.raftkv.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the properties of the host that this process runs on. */
final class LocalHostInfo implements HostInfo {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    @Override
    public String name() {
        try {
            String name = Files.readString(HOST_NAME).strip();
            if (!name.isEmpty()) {
                return name;
            }
        } catch (IOException notLinux) {
            // Fall back to the resolver, which is slower.
        }
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    @Override
    public Optional<Boolean> isLoopback(String host) {
        try {
            return Optional.of(InetAddress.getByName(host).isLoopbackAddress());
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    @Override
    public long memoryBytes() {
        return MachineMemory.usableBytes(Path.of("/"));
    }
}
