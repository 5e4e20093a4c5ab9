package io.raftkv.damage;

import io.raftkv.disk.LocalDisk;
import io.raftkv.node.bootstrap.NodeIncarnation;
import io.raftkv.node.bootstrap.PreparedNode;
import io.raftkv.node.bootstrap.StartRefusedException;
import io.raftkv.node.bootstrap.StartingNode;
import io.raftkv.node.bootstrap.StoredIdentity;
import io.raftkv.offline.OfflineCommand;
import io.raftkv.raft.TermAndVote;
import io.raftkv.raft.TermReadResult;
import io.raftkv.raft.jraft.JraftFileStore;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of starting a node on a corrupt data directory.
 *
 * @param refusal the reason why the node refused to start; if present, the other components are empty
 * @param manifest the manifest of the snapshot that the node loaded, if any
 */
record DamagedRestartResult(
        Optional<String> refusal,
        long lastIndex,
        Map<String, String> content,
        Optional<StoredIdentity> identity,
        Optional<TermAndVote> termAndVote,
        Optional<SnapshotManifest> manifest) {

    /** Starts a node. Any exception other than a startup refusal indicates a bug, and is propagated. */
    static DamagedRestartResult of(Path data, String... settings) throws Exception {
        try (PreparedNode prepared = new StartingNode(data, StoppedNode.NODE_ID, settings).start()) {
            TermReadResult term = new JraftFileStore(new LocalDisk(), data.resolve("raft")).readTermAndVote();
            try (NodeIncarnation nodeIncarnation = new NodeIncarnation(prepared, StoppedNode.TERM)) {
                return new DamagedRestartResult(
                        Optional.empty(),
                        nodeIncarnation.appliedIndex(),
                        nodeIncarnation.content(),
                        Optional.of(prepared.identity()),
                        term instanceof TermReadResult.Whole whole ? Optional.of(whole.value()) : Optional.empty(),
                        prepared.snapshot().map(PublishedSnapshot::manifest));
            }
        } catch (StartRefusedException e) {
            return new DamagedRestartResult(
                    Optional.of(e.getMessage()), 0, Map.of(), Optional.empty(), Optional.empty(), Optional.empty());
        }
    }

    /** The result of {@code raftkv-agent offline check}. */
    record OfflineCheck(int exitCode, String text) {
        static OfflineCheck of(Path data) {
            StringWriter out = new StringWriter();
            StringWriter err = new StringWriter();
            int exitCode = OfflineCommand.forArguments(List.of("check"))
                    .setOut(new PrintWriter(out))
                    .setErr(new PrintWriter(err))
                    .execute("check", data.toString());
            return new OfflineCheck(exitCode, out.toString() + err);
        }
    }
}
