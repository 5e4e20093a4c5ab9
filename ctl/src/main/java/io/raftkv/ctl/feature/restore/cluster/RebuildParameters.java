package io.raftkv.ctl.feature.restore.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.feature.restore.run.RestoreParameters;
import io.raftkv.ctl.service.diagnosis.FormerHost;
import java.util.List;

/**
 * The journaled parameters of {@code recover cluster}. They contain no secrets.
 *
 * @param provisioning the result of {@link ClusterProvisioner#prepare}
 * @param kit {@code null} without a recovery kit
 * @param securing see {@link RebuildTarget#securing}
 * @param keptAdmins the restored admin tokens that are not revoked
 * @param clientChanges the changes that applications need
 * @param formerHosts the lost cluster's hosts that the new cluster does not use; absent from older journals
 */
record RebuildParameters(
        RestoreParameters restore,
        JsonNode provisioning,
        KitReference kit,
        boolean requiresTokens,
        boolean securing,
        List<String> keptAdmins,
        List<String> clientChanges,
        List<FormerHost> formerHosts) {
    RebuildParameters {
        formerHosts = formerHosts == null ? List.of() : List.copyOf(formerHosts);
    }

    RebuildParameters withFormerHosts(List<FormerHost> hosts) {
        return new RebuildParameters(
                restore, provisioning, kit, requiresTokens, securing, keptAdmins, clientChanges, hosts);
    }
}
