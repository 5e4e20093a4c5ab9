package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.SupportedFormats;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Which versions of the formats a cluster writes, and who reads them. Members run different programs during an upgrade, and
 * one that meets a log entry or a snapshot that it cannot read stops. So a cluster writes the first version of everything
 * until somebody uses what needs a later one, and from then on admits nobody who does not read that.
 */
public final class FormatNegotiation {
    private FormatNegotiation() {}

    /**
     * The members that do not read these versions, running or not, because all of them will read the log. Who has not asked
     * to join yet is checked when it does.
     */
    public static List<String> incompatibleMembers(Map<String, Integer> versions, MemberDirectory directory) {
        return directory.contents().members().values().stream()
                .map(VersionedRecord::value)
                .filter(member -> member.instanceId() != null)
                .filter(member -> versions.entrySet().stream()
                        .anyMatch(format -> member.node().reads().newest(format.getKey()) < format.getValue()))
                .map(MemberRecord::nodeId)
                .toList();
    }

    /**
     * @param written the formats of which the cluster writes a later version than the first
     * @throws ApiException when this node could not read what the cluster writes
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
