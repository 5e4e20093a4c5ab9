package io.raftkv.ctl.base.host;

import io.raftkv.api.node.ConfigResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The agent's program on the machine of one node, and how another one takes its place. A program is known by a mark that
 * no other build has, whatever their versions say. Each change can be repeated.
 */
public interface AgentInstallation {
    /** The mark of the program that the service starts; empty where there is none. */
    Optional<String> installed();

    /** Marks in the journals of version 1.1 are shorter: they tell the code, and not the rest of its package. */
    default boolean isInstalled(String checksum) {
        return installed()
                .filter(current -> current.equals(checksum) || current.startsWith(checksum + "-"))
                .isPresent();
    }

    /** The mark of the one that it replaced, if that is still there. */
    Optional<String> previous();

    /**
     * Brings a package there. Nothing that runs is touched.
     *
     * @return the mark of its program
     */
    String stage(AgentPackage agentPackage, Duration timeout);

    /** Keeps what is installed, so that {@link #install} can bring it back. */
    void saveForRollback();

    /** Runs a program that was brought or kept, only to hear what it says of itself and of the node's configuration. */
    AgentBinaryReport inspect(String checksum);

    /** Why the installed program would not start with this configuration file, in its own words; empty if it would. */
    List<String> validate(String configuration);

    /**
     * What the installed program would start with, given this configuration file and the variables of its service.
     *
     * @return empty where it cannot tell: it would not start, or is of version 1.0 or 1.1
     */
    default Optional<ConfigResponse> settings(String configuration) {
        return Optional.empty();
    }

    /** An administrator's JWT, signed with the secret that the node's service has. */
    String signToken(String name, Duration ttl);

    /** The rules of the host that are set aside to install this program, in words for a plan. */
    default List<String> policyOverrides(String checksum) {
        return List.of();
    }

    /**
     * Waits while the host could not install this program, because its package manager works for somebody else.
     *
     * @throws HostException when that does not end in time
     */
    void awaitPackageManager(String checksum, Duration timeout);

    /**
     * Puts a program that was brought or kept in the place of the one that is there. The configuration stays. Only while
     * the service is down.
     */
    void install(String checksum, Duration timeout);

    /** A package of what is installed, copied into a directory of this machine: for another node of the same version. */
    AgentPackage fetch(Path directory);

    /** Takes the program away. Configuration and data stay. Only while the service is down. */
    void remove();

    /** Deletes what is neither installed nor the one before. */
    void prune();
}
