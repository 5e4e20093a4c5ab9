package io.raftkv.ctl.service.rolling;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.cluster.ConnectedCluster;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.Sha256;
import java.util.List;

/** Rewrites one file on each node while the node is stopped. The original is saved next to the file for rollback. */
public abstract class NodeFileEdit implements NodeUpdate {
    public static final String ORIGINAL_SUFFIX = ".before";

    private final ConnectedCluster cluster;
    private final List<NodeFile> files;

    protected NodeFileEdit(ConnectedCluster cluster, List<NodeFile> files) {
        this.cluster = cluster;
        this.files = files;
    }

    /** Returns the new text of a node's file. Must be idempotent. */
    protected abstract String rewrite(NodeFile file, String text);

    /**
     * Validates the edited files with each node's agent.
     *
     * @throws CtlException if any agent would not start with its edited file as its configuration
     */
    public void requireValid(List<String> nodes) {
        Parallel.map(nodes, this::problems).stream()
                .flatMap(List::stream)
                .findFirst()
                .ifPresent(problem -> {
                    throw CtlException.refused(problem);
                });
    }

    private List<String> problems(String node) {
        RemoteFile file = file(node);
        AgentInstaller agent = cluster.hosts().service(cluster.entry(node)).software();
        return file.validate(rewrite(originalFile(node), file.text()), file.permissions(), agent).stream()
                .map(problem -> node + " would not start with this change: " + problem)
                .toList();
    }

    private NodeFile originalFile(String node) {
        return files.stream()
                .filter(each -> each.node().equals(node))
                .findFirst()
                .orElseThrow();
    }

    private RemoteFile file(String node) {
        return new RemoteFile(
                cluster.hosts().host(cluster.entry(node)), originalFile(node).path());
    }

    private boolean isOriginal(String node, byte[] saved) {
        return Sha256.of(saved).equals(originalFile(node).sha256());
    }

    @Override
    public boolean isApplied(String node) {
        String current = file(node).text();
        return rewrite(originalFile(node), current).equals(current);
    }

    @Override
    public void apply(String node) {
        RemoteFile file = file(node);
        byte[] current = file.bytes();
        if (isOriginal(node, current)) {
            file.withSuffix(ORIGINAL_SUFFIX).write(current, file.permissions());
        }
        file.resolveLinks().write(rewrite(originalFile(node), file.decode(current)), file.permissions());
    }

    @Override
    public boolean isRolledBack(String node) {
        return isOriginal(node, file(node).bytes());
    }

    @Override
    public void rollBack(String node) {
        RemoteFile file = file(node);
        byte[] original = file.withSuffix(ORIGINAL_SUFFIX).bytes();
        if (!isOriginal(node, original)) {
            throw CtlException.refused(
                    node + ": the saved configuration in " + file.path() + ORIGINAL_SUFFIX
                            + " was modified outside this operation",
                    command("fix the configuration manually, then: raftkvctl node restart %s", node));
        }
        file.resolveLinks().write(original, file.permissions());
    }

    /** Deletes the saved originals. Call this only when rollback is no longer possible. */
    public void deleteOriginals() {
        files.forEach(each -> file(each.node()).withSuffix(ORIGINAL_SUFFIX).delete());
    }
}
