package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.SupportedFormats;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Checks that members can read the format versions that the cluster writes. Members run different binaries during an
 * upgrade, and a member stops at a log entry or snapshot that it cannot read. A cluster therefore writes the first
 * version of each format until a feature needs a later one, and then admits only nodes that read the later version.
 */
public final class FormatCompatibilityChecker {
    private FormatCompatibilityChecker() {}

    /**
     * Returns the members that cannot read these versions, including stopped members, since all will read the log. A
     * node that has not yet asked to join is checked when it does.
     */
    public static List<String> incompatibleMembers(Map<String, Integer> versions, MemberRecordCache directory) {
        return directory.contents().members().values().stream()
                .map(VersionedRecord::value)
                .filter(member -> member.instanceId() != null)
                .filter(member -> versions.entrySet().stream()
                        .anyMatch(format -> member.node().reads().newest(format.getKey()) < format.getValue()))
                .map(MemberRecord::nodeId)
                .toList();
    }

    /**
     * @param written the formats that the cluster writes in a version later than the first
     * @throws ApiException if the node cannot read the cluster's formats
     */
    public static void requireCompatible(
            Map<String, Integer> written, String nodeId, String version, SupportedFormats reads) {
        TreeSet<String> formats = new TreeSet<>(reads.newest().keySet());
        formats.addAll(written.keySet());
        for (String format : formats) {
            int common = written.getOrDefault(format, SupportedFormats.INITIAL_VERSION);
            if (common < reads.oldest(format) || common > reads.newest(format)) {
                throw new ApiException(
                        ErrorCode.CONFLICT,
                        nodeId + " runs raftkv-agent " + version + ", which reads the format '" + format
                                + "' from version " + reads.oldest(format) + " to " + reads.newest(format)
                                + ", but this cluster writes version " + common
                                + ". Remedy: install the members' version on that node (raftkvctl node list)");
            }
        }
    }
}
