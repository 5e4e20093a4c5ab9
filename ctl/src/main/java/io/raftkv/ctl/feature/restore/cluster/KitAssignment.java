package io.raftkv.ctl.feature.restore.cluster;

import java.util.List;

/**
 * Assigns the files of a node in the recovery kit to a new node.
 *
 * @param source the node's ID in the kit
 * @param files the paths of the source's TLS files and drop-ins
 * @param certificateNames the names for a reissued certificate, or empty if none is reissued
 * @param overridden the prefixes of the configuration keys that the operation sets, and that {@code raftkv.env} must
 *     not override
 */
record KitAssignment(
        String node, String source, List<String> files, List<String> certificateNames, List<String> overridden) {}
