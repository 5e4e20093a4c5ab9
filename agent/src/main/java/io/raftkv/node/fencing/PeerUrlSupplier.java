package io.raftkv.node.fencing;

import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.NodeIdentity;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Supplies the other members' base URLs from the member records. Falls back to the WAL and the configuration while
 * there are no such records.
 */
public final class PeerUrlSupplier implements Supplier<Set<String>> {
    private final NodeIdentity self;
    private final MemberRecordCache directory;
    private final MatchIndexCache matchIndexes;
    private final List<String> joinAddr;

    public PeerUrlSupplier(
            NodeIdentity self, MemberRecordCache directory, MatchIndexCache matchIndexes, List<String> joinAddr) {
        this.self = self;
        this.directory = directory;
        this.matchIndexes = matchIndexes;
        this.joinAddr = joinAddr;
    }

    @Override
    public Set<String> get() {
        Set<String> urls = new LinkedHashSet<>();
        directory.contents().members().values().forEach(member -> {
            if (!member.value().nodeId().equals(self.nodeId()) && member.value().http() != null) {
                urls.add(member.value().http());
            }
        });
        if (urls.isEmpty()) {
            urls.addAll(joinAddr);
            urls.addAll(matchIndexes.urls());
            urls.remove(self.http());
        }
        return urls;
    }

    /**
     * Returns the URLs to contact before the engine starts. The state then reflects only the snapshot and lacks later
     * members, so an early copy of the bootstrap node's disk would otherwise contact no peer and vote.
     *
     * @param onDisk the URLs found in the snapshot and the WAL
     */
    public Set<String> beforeStart(Set<String> onDisk) {
        Set<String> urls = get();
        urls.addAll(onDisk);
        urls.addAll(matchIndexes.urls());
        urls.remove(self.http());
        return urls;
    }
}
