package io.raftkv.ctl.service.rolling;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentInstallation;
import io.raftkv.ctl.base.host.Hosts;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.Sha256;
import java.util.List;
import java.util.function.Function;

/** One file of each node gets another text while the node is down. The text of before is kept beside it. */
public abstract class NodeFileEdit implements NodeUpdate {
    public static final String BEFORE = ".before";

    private final Hosts hosts;
    private final Function<String, NodeEntry> inventory;
    private final List<NodeFile> files;

    protected NodeFileEdit(Hosts hosts, Function<String, NodeEntry> inventory, List<NodeFile> files) {
        this.hosts = hosts;
        this.inventory = inventory;
        this.files = files;
    }

    /** What the text of that node's file becomes. Applied to its own result, it changes nothing. */
    protected abstract String changed(NodeFile file, String text);

    /** @throws CtlException if the agent of one of these nodes would not start with its changed file as its configuration */
    public void requireValid(List<String> nodes) {
        Parallel.each(nodes, this::problems).stream()
                .flatMap(List::stream)
                .findFirst()
                .ifPresent(problem -> {
                    throw new CtlException(ExitCode.REFUSED, problem);
                });
    }

    private List<String> problems(String node) {
        RemoteFile file = file(node);
        AgentInstallation agent = hosts.service(entry(node)).software();
        return file.problemsWith(changed(begunWith(node), file.text()), file.rights(), agent).stream()
                .map(problem -> node + " would not start with this change: " + problem)
                .toList();
    }

    private NodeEntry entry(String node) {
        return inventory.apply(node);
    }

    private NodeFile begunWith(String node) {
        return files.stream()
                .filter(each -> each.node().equals(node))
                .findFirst()
                .orElseThrow();
    }

    private RemoteFile file(String node) {
        return new RemoteFile(hosts.host(entry(node)), begunWith(node).path());
    }

    private boolean isOfBefore(String node, byte[] saved) {
        return Sha256.of(saved).equals(begunWith(node).sha256());
    }

    @Override
    public boolean isMade(String node) {
        String now = file(node).text();
        return changed(begunWith(node), now).equals(now);
    }

    @Override
    public void make(String node) {
        RemoteFile file = file(node);
        byte[] now = file.bytes();
        if (isOfBefore(node, now)) {
            file.beside(BEFORE).write(now, file.rights());
        }
        file.followed().write(changed(begunWith(node), file.decoded(now)), file.rights());
    }

    @Override
    public boolean isTakenBack(String node) {
        return isOfBefore(node, file(node).bytes());
    }

    @Override
    public void takeBack(String node) {
        RemoteFile file = file(node);
        byte[] before = file.beside(BEFORE).bytes();
        if (!isOfBefore(node, before)) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    node + ": the saved configuration in " + file.path() + BEFORE
                            + " was modified outside this operation",
                    "fix the configuration manually, then: raftkvctl node restart " + node);
        }
        file.followed().write(before, file.rights());
    }

    /** Once nothing can be taken back any more. */
    public void forgetBefore() {
        files.forEach(each -> file(each.node()).beside(BEFORE).delete());
    }
}
