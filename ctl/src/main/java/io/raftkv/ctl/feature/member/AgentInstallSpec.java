package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.service.config.ConfigEdit;
import java.util.List;

/**
 * Describes the binary and configuration to install on a new host.
 *
 * @param mark the identifier of the binary that was copied to the host
 * @param version the binary's version, or its package name
 * @param before the identifier of the previously installed binary, or {@code null} if none
 * @param source the member to copy the configuration from, or {@code null} to use a file on the new host
 * @param file the path of that configuration file, or {@code null} for the package's default
 * @param edits the changes to apply to the configuration
 */
record AgentInstallSpec(
        String mark, String version, String before, String source, String file, List<ConfigEdit> edits) {
    AgentInstallSpec {
        edits = List.copyOf(edits);
    }

    /** Returns a copy with the binary that another administrator found on the host. */
    AgentInstallSpec replacing(String previous) {
        return new AgentInstallSpec(mark, version, previous, source, file, edits);
    }
}
