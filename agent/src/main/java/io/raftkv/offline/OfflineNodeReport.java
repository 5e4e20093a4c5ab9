package io.raftkv.offline;

import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.node.bootstrap.FenceReason;
import io.raftkv.node.bootstrap.FenceRecord;
import io.raftkv.node.bootstrap.StoredIdentity;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.TermAndVote;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotCandidate;
import io.raftkv.wal.SegmentInfo;
import io.raftkv.wal.WalReport;
import io.raftkv.wal.WalVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Summarizes a stopped node for {@code offline inspect}. Unknown fields are omitted.
 *
 * @param raft {@code whole}, or the problem with {@code raft/}
 * @param supersededBy the epoch in which the cluster continued without this node
 * @param higherEpoch the highest epoch that has superseded or suspended this node
 * @param recordsProblem the reason that member names are unavailable, or an empty string
 * @param start {@code ok}, or the reason that an agent would refuse to start on this directory
 */
record OfflineNodeReport(
        String dataDir,
        String raft,
        String nodeId,
        String address,
        Boolean raftEnabled,
        String clusterId,
        Long epoch,
        Boolean foundedEpoch,
        String fenced,
        Long supersededBy,
        Long higherEpoch,
        String instanceId,
        Long starts,
        String identityWritten,
        Long term,
        String vote,
        OfflineNodeReport.Log wal,
        OfflineNodeReport.State state,
        List<InspectedMember> members,
        List<OfflineNodeReport.Removed> tombstones,
        String recordsProblem,
        List<OfflineNodeReport.Snapshot> snapshots,
        String start) {
    /** A summary of the WAL. Torn bytes were never acknowledged, and are not truncated until the next start. */
    record Log(
            long firstIndex,
            long lastIndex,
            long lastTerm,
            String lastStamp,
            int segments,
            long bytes,
            String verdict,
            Long tornBytes) {}

    /** The state after applying the snapshot and the log, taken from its header without reading every key. */
    record State(long index, long revision, long keyCount) {}

    record Removed(String name, String address, String removed) {}

    /**
     * @param problem empty if the manifest, file names and sizes are valid; {@code offline check} also verifies the
     *     contents
     */
    record Snapshot(
            String directory,
            Long index,
            Long term,
            Long epoch,
            Long keyCount,
            String stateHash,
            Long bytes,
            String created,
            boolean broughtIn,
            boolean chosen,
            String problem) {}

    static OfflineNodeReport of(Disk disk, DataDirectoryReport reading) throws IOException {
        ReplayedMemberRecords records = ReplayedMemberRecords.of(disk, reading);
        Optional<StoredIdentity> identity = reading.identity();
        Path identityFile = reading.path().resolve("raft/identity");
        return new OfflineNodeReport(
                reading.path().toString(),
                identity.isPresent() ? "whole" : reading.raftText(),
                identity.map(StoredIdentity::nodeId).orElse(null),
                identity.map(StoredIdentity::address).orElse(null),
                identity.map(StoredIdentity::raftEnabled).orElse(null),
                reading.clusterId().map(Object::toString).orElse(null),
                identity.map(StoredIdentity::epoch).orElse(null),
                identity.map(StoredIdentity::isFounder).orElse(null),
                identity.map(StoredIdentity::fence).map(OfflineNodeReport::text).orElse(null),
                identity.map(StoredIdentity::fence)
                        .filter(fence -> fence.kind() == FenceReason.SUPERSEDED)
                        .map(FenceRecord::epoch)
                        .orElse(null),
                identity.filter(stored -> stored.highestEpoch() > stored.epoch())
                        .map(StoredIdentity::highestEpoch)
                        .orElse(null),
                identity.map(StoredIdentity::instanceId).orElse(null),
                identity.map(StoredIdentity::bootCounter).orElse(null),
                identity.isPresent()
                        ? TextOutputBuilder.time(
                                Files.getLastModifiedTime(identityFile).toMillis())
                        : null,
                reading.termAndVote().map(TermAndVote::term).orElse(null),
                reading.termAndVote()
                        .flatMap(TermAndVote::vote)
                        .map(vote -> records.nameOf(vote.toString()))
                        .orElse(null),
                reading.log().map(OfflineNodeReport::log).orElse(null),
                records.state().map(OfflineNodeReport::state).orElse(null),
                members(reading, records),
                records.contents().tombstones().values().stream()
                        .map(tombstone -> tombstone.value())
                        .map(removed -> new Removed(
                                removed.nodeId(), removed.address(), TextOutputBuilder.time(removed.removedMillis())))
                        .toList(),
                records.problem(),
                reading.snapshots().stream()
                        .map(snapshot -> snapshot(reading, snapshot))
                        .toList(),
                reading.refusal().map(Throwable::getMessage).orElse("ok"));
    }

    /** Returns the members of the active configuration, with names from the member records. */
    static List<InspectedMember> members(DataDirectoryReport reading, ReplayedMemberRecords records) {
        List<InspectedMember> members = new ArrayList<>();
        reading.members().ifPresent(configuration -> {
            String self = reading.identity().orElseThrow().address();
            configuration.voters().forEach(peer -> members.add(member(peer, "Voter", self, records)));
            configuration.nonvoters().forEach(peer -> members.add(member(peer, "Nonvoter", self, records)));
            configuration.oldVoters().stream()
                    .filter(peer -> !configuration.voters().contains(peer))
                    .forEach(peer -> members.add(member(peer, "leaving", self, records)));
        });
        return members;
    }

    private static InspectedMember member(
            PeerAddress peer, String suffrage, String self, ReplayedMemberRecords records) {
        String address = peer.toString();
        return new InspectedMember(records.nameOf(address), address, suffrage, address.equals(self));
    }

    private static String text(FenceRecord fence) {
        String reason = switch (fence.kind()) {
            case REMOVED -> "removed";
            case SUPERSEDED -> "superseded by epoch " + fence.epoch();
            case OLD_COPY -> "an old copy";
            case OTHER_INSTANCE -> "replaced by another data directory";
        };
        return reason + ", reported by " + fence.toldBy();
    }

    private static Log log(WalReport report) {
        return new Log(
                report.firstIndex(),
                report.lastIndex(),
                report.lastTerm(),
                TextOutputBuilder.time(report.lastStampMillis()),
                report.segments().size(),
                report.segments().stream().mapToLong(SegmentInfo::sizeBytes).sum(),
                report.verdict().describe(),
                report.verdict() instanceof WalVerdict.TornTail torn ? torn.lengthBytes() : null);
    }

    private static State state(StateHeader header) {
        return new State(header.applied().index(), header.revision(), header.keyCount());
    }

    private static Snapshot snapshot(DataDirectoryReport reading, SnapshotCandidate found) {
        boolean chosen = reading.isChosen(found);
        String name = found.directory().getFileName().toString();
        return found.snapshot()
                .map(PublishedSnapshot::manifest)
                .map(manifest -> new Snapshot(
                        name,
                        manifest.index(),
                        manifest.term(),
                        manifest.epoch(),
                        manifest.keyCount(),
                        manifest.stateHash(),
                        manifest.sizeBytes(),
                        TextOutputBuilder.time(manifest.createdMillis()),
                        found.broughtIn(),
                        chosen,
                        ""))
                .orElseGet(() -> new Snapshot(
                        name, null, null, null, null, null, null, null, found.broughtIn(), false, found.problem()));
    }

    TextOutputBuilder lines() {
        TextOutputBuilder textOutputBuilder = new TextOutputBuilder()
                .field("node", nodeId == null ? "unknown: " + raft : nodeId + " at " + address)
                .field("data dir", dataDir)
                .field("cluster", clusterId)
                .field("epoch", epoch == null ? null : epoch + (foundedEpoch ? ", bootstrapped by this node" : ""))
                .field("fenced", fenced)
                .field("instance", instanceId)
                .field("last boot", starts == null ? null : "start " + starts + ", " + identityWritten)
                .field("term", term == null ? null : term + ", vote " + (vote == null ? "none" : "for " + vote))
                .field("log", wal == null ? "none" : logText());
        if (state != null) {
            textOutputBuilder.field(
                    "state",
                    "index " + state.index() + ", " + state.keyCount() + " keys, revision " + state.revision());
        }
        textOutputBuilder
                .field("records", recordsProblem.isEmpty() ? null : "cannot be read: " + recordsProblem)
                .field("start", start.equals("ok") ? "an agent can start on this directory" : "REFUSED: " + start);
        textOutputBuilder.table(
                List.of("MEMBER", "ADDRESS", "SUFFRAGE", ""),
                members.stream()
                        .map(member -> List.of(
                                member.name(), member.address(), member.suffrage(), member.self() ? "this node" : ""))
                        .toList());
        textOutputBuilder.table(
                List.of("REMOVED", "ADDRESS", "WHEN"),
                tombstones.stream()
                        .map(removed -> List.of(removed.name(), removed.address(), orDash(removed.removed())))
                        .toList());
        return textOutputBuilder.table(
                List.of("SNAPSHOT", "TERM", "EPOCH", "KEYS", "BYTES", "STATE HASH", "CREATED", "STATUS"),
                snapshots.stream().map(OfflineNodeReport::row).toList());
    }

    private String logText() {
        boolean empty = wal.lastIndex() < wal.firstIndex();
        String range = empty
                ? "empty, the next entry is " + wal.firstIndex()
                : wal.firstIndex() + " to " + wal.lastIndex() + ", last term " + wal.lastTerm()
                        + (wal.lastStamp() == null ? "" : ", last stamp " + wal.lastStamp());
        return range + "; segments: " + wal.segments() + ", bytes: " + wal.bytes() + "; " + wal.verdict()
                + (wal.tornBytes() == null ? "" : ", never acknowledged, removed at the next start");
    }

    private static List<String> row(Snapshot snapshot) {
        String status = snapshot.problem().isEmpty()
                ? (snapshot.chosen() ? "valid, the next start uses it" : "valid")
                        + (snapshot.broughtIn() ? ", copied in" : "")
                : "INVALID: " + snapshot.problem();
        return List.of(
                snapshot.directory(),
                orDash(snapshot.term()),
                orDash(snapshot.epoch()),
                orDash(snapshot.keyCount()),
                orDash(snapshot.bytes()),
                orDash(snapshot.stateHash()),
                orDash(snapshot.created()),
                status);
    }

    private static String orDash(Object value) {
        return value == null ? "-" : value.toString();
    }
}
