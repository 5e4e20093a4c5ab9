package io.raftkv.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Provides the host properties that the configuration depends on. Tests substitute their own implementation. */
interface HostInfo {
    /** Returns the name by which other hosts probably know this host. */
    String name();

    /** Returns whether a name resolves to a loopback address, or empty if it does not resolve. */
    Optional<Boolean> isLoopback(String host);

    /** Returns the memory available to this process: the lesser of the cgroup limit and physical RAM. */
    long memoryBytes();

    /** Returns whether the data directory has been used by a cluster member. */
    default boolean hasRaftState(Path dataDirectory) {
        return Files.isDirectory(dataDirectory.resolve("raft"));
    }

    /** Determines the available memory from physical RAM and any cgroup v1 or v2 limit. */
    final class MachineMemory {
        private static final long FALLBACK_BYTES = 1L << 30;
        private static final String V1_CONTROLLER = ":memory:";
        private static final String V2_HIERARCHY = "0::";

        private MachineMemory() {}

        /**
         * Returns the available memory.
         *
         * @param root the directory that contains {@code proc} and {@code sys}
         */
        static long usableBytes(Path root) {
            long smallest = ramBytes(root);
            for (String line : lines(root.resolve("proc/self/cgroup"))) {
                OptionalLong limit = OptionalLong.empty();
                if (line.startsWith(V2_HIERARCHY)) {
                    limit = smallestLimit(
                            root.resolve("sys/fs/cgroup"), line.substring(V2_HIERARCHY.length()), "memory.max");
                } else if (line.contains(V1_CONTROLLER)) {
                    String group = line.substring(line.indexOf(V1_CONTROLLER) + V1_CONTROLLER.length());
                    limit = smallestLimit(root.resolve("sys/fs/cgroup/memory"), group, "memory.limit_in_bytes");
                }
                smallest = Math.min(smallest, limit.orElse(Long.MAX_VALUE));
            }
            return smallest;
        }

        /**
         * Returns the smallest limit between the cgroup and the mount point, because a limit applies to all
         * descendants.
         */
        private static OptionalLong smallestLimit(Path mount, String group, String file) {
            Path mounted = mount.normalize();
            // In a container, the path refers to the host's hierarchy and is not visible; the mount point itself is the
            // cgroup.
            Path groupDirectory = mounted.resolve(group.replaceFirst("^/+", "")).normalize();
            Stream<Path> ancestors =
                    Stream.iterate(groupDirectory, path -> path != null && path.startsWith(mounted), Path::getParent);
            return ancestors
                    .flatMapToLong(path ->
                            lines(path.resolve(file)).stream().limit(1).flatMapToLong(MachineMemory::parseLimit))
                    .min();
        }

        private static LongStream parseLimit(String text) {
            try {
                return LongStream.of(Long.parseLong(text.strip()));
            } catch (NumberFormatException noLimit) {
                // "max", or a number beyond 2^63: no limit.
                return LongStream.empty();
            }
        }

        private static long ramBytes(Path root) {
            for (String line : lines(root.resolve("proc/meminfo"))) {
                if (line.startsWith("MemTotal:")) {
                    return Long.parseLong(line.replaceAll("\\D", "")) << 10;
                }
            }
            return FALLBACK_BYTES;
        }

        private static List<String> lines(Path file) {
            try {
                return Files.readAllLines(file);
            } catch (IOException absent) {
                return List.of();
            }
        }
    }
}
