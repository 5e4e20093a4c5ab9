package io.raftkv.node.member;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Formats;
import io.raftkv.api.TokenApi;
import io.raftkv.node.member.MemberDirectory.MemberRecord;
import io.raftkv.node.member.SystemRecords.Versioned;
import java.util.Collection;
import java.util.TreeSet;

/**
 * Which versions of the formats every member reads. Members run different programs during an upgrade, and one that
 * meets a log entry or a snapshot that it cannot read stops. So a leader writes nothing later than {@link #common}, and
 * admits nobody who does not read that.
 */
final class CommonFormats {
    private final Collection<Versioned<MemberRecord>> members;

    private final boolean hasTokens;

    /** @param members running or not, because all of them will read the log */
    CommonFormats(Collection<Versioned<MemberRecord>> members, boolean hasTokens) {
        this.members = members;
        this.hasTokens = hasTokens;
    }

    /** The newest version of a format that all members read; of tokens, only once there are some. */
    int common(String format) {
        if (format.equals(TokenApi.FORMAT)) {
            return hasTokens ? TokenApi.FORMAT_VERSION : Formats.FIRST;
        }
        return members.stream()
                .mapToInt(member -> member.value().node().reads().newest(format))
                .min()
                .orElse(Formats.FIRST);
    }

    /** @throws ApiException when this node could not read what the cluster writes */
    void require(String nodeId, String version, Formats reads) {
        TreeSet<String> formats = new TreeSet<>(reads.newest().keySet());
        members.forEach(
                member -> formats.addAll(member.value().node().reads().newest().keySet()));
        for (String format : formats) {
            int common = common(format);
            if (common < reads.oldest(format) || common > reads.newest(format)) {
                throw new ApiException(
                        ErrorCode.CONFLICT,
                        nodeId + " runs raftkv-agent " + version + ", which reads the format '" + format
                                + "' from version " + reads.oldest(format) + " to " + reads.newest(format)
                                + ", but this cluster writes version " + common
                                + ". Remedy: install the version there that the members run (raftkvctl node list)");
            }
        }
    }
}
