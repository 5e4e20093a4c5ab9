package io.raftkv.ctl.base.host;

import io.raftkv.api.node.ConfigResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Inspects and replaces the agent binary on a node's host. A binary is identified by a checksum, which distinguishes
 * even builds of the same version. All changes are idempotent.
 */
public interface AgentInstaller {
    /** Returns the checksum of the binary that the service starts, or empty if none is installed. */
    Optional<String> installed();

    /** Returns whether the given binary is installed. */
    default boolean isInstalled(String checksum) {
        return installed().equals(Optional.of(checksum));
    }

    /** Returns the checksum of the previous binary, if it is still on the host. */
    Optional<String> previous();

    /**
     * Uploads a package without affecting the running agent.
     *
     * @return the binary's checksum
     */
    String stage(AgentPackage agentPackage, Duration timeout);

    /** Saves the installed binary so that {@link #install} can restore it. */
    void saveForRollback();

    /** Runs a staged or saved binary only to query its version and formats and to validate the node's configuration. */
    AgentBinaryReport inspect(String checksum);

    /**
     * Validates a configuration file with the installed binary, and returns its error messages. An empty list means
     * that the agent would start.
     */
    List<String> validate(String configuration);

    /**
     * Returns the effective settings that the installed binary derives from this configuration file and the service's
     * environment.
     *
     * @return empty if the agent would not start
     */
    default Optional<ConfigResponse> settings(String configuration) {
        return Optional.empty();
    }

    /** Returns an administrator JWT signed with the service's secret. */
    String signToken(String name, Duration ttl);

    /** Describes, for a plan, the host policies that installing this binary overrides, and other side effects. */
    default List<String> policyOverrides(String checksum) {
        return List.of();
    }

    /**
     * Waits until no other process is using the package manager that this binary's installation needs.
     *
     * @throws HostException on timeout
     */
    void awaitPackageManager(String checksum, Duration timeout);

    /**
     * Replaces the installed binary with a staged or saved one, keeping the configuration. The service must be stopped.
     */
    void install(String checksum, Duration timeout);

    /**
     * Downloads a package of the installed binary to a local directory, for installing the same version on another
     * node.
     */
    AgentPackage fetch(Path directory);

    /** Like {@link #fetch}, but for the package that the host keeps for a rollback, if there is one. */
    default Optional<AgentPackage> fetchPrevious(Path directory) {
        return Optional.empty();
    }

    /** Uninstalls the binary, keeping the configuration and data. The service must be stopped. */
    void remove();

    /** Deletes all stored packages except the installed and previous ones. */
    void prune();
}
