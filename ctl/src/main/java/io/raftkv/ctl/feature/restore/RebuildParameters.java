package io.raftkv.ctl.feature.restore;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * The journaled parameters of {@code recover cluster}. They contain no secrets.
 *
 * @param provisioning the result of {@link ClusterProvisioner#prepare}
 * @param kit {@code null} without a recovery kit
 * @param securing see {@link RebuildTarget#securing}
 * @param keptAdmins the restored admin tokens that are not revoked
 * @param clientChanges the changes that applications need
 */
record RebuildParameters(
        RestoreParameters restore,
        JsonNode provisioning,
        KitReference kit,
        boolean requiresTokens,
        boolean securing,
        List<String> keptAdmins,
        List<String> clientChanges) {}
