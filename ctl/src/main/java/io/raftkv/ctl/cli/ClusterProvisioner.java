package io.raftkv.ctl.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.base.cluster.RecordCheck;
import io.raftkv.ctl.base.context.NodeEntry;
import java.io.IOException;
import java.util.List;

/** Exposes the steps of {@code cluster create} to a feature that starts the new nodes with restored data. */
public interface ClusterProvisioner {
    /** Returns the inventory entries for SSH destinations. */
    List<NodeEntry> inventory(List<String> hosts, boolean https);

    /**
     * Checks the hosts and copies the package to them, without installing it.
     *
     * @return the parameters for the other methods, which the caller journals
     */
    JsonNode prepare(ProvisioningRequest request) throws IOException;

    /**
     * Like {@link #prepare}, but for hosts on which another administrator has begun the steps.
     *
     * @param recorded that administrator's parameters, which are untrusted
     */
    JsonNode adopt(ProvisioningRequest request, JsonNode recorded, RecordCheck check);

    ProvisioningSteps steps(JsonNode parameters, String operation);

    /** Deletes the temporary files on the hosts, whether or not the steps have run. */
    void cleanUp(JsonNode parameters, String operation);
}
