package io.raftkv.ctl.base.cluster;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks the values in another administrator's operation record against this user's inventory. See {@link Adoption}. */
public record RecordCheck(Operation recorded, Context context) {
    private static final Pattern SET_ASIDE_SUFFIX = Pattern.compile("\\.(backup|removed)\\.\\d{8}-\\d{6}(-\\d+)?");
    private static final Pattern WORD = Pattern.compile("[\\w\\[][\\w.:+~\\[\\]-]{0,299}");

    /** @param what names the value for the error */
    public void require(boolean valid, String what) {
        Adoption.require(valid, recorded, what);
    }

    /** Returns this user's inventory entry for a node in the record. */
    public NodeEntry entry(String id) {
        return context.node(word(id))
                .orElseThrow(() -> CtlException.refused(
                        "operation " + recorded.id() + " involves " + id + ", which is not in the inventory of context "
                                + context.name() + "; nothing was changed",
                        ContextDrift.remedy(context.name())
                                + command(
                                        "; to abandon the operation: raftkvctl op abort --as-it-stands %s",
                                        recorded.id())));
    }

    /** Accepts {@code null}, or a path that raftkvctl could have chosen to set this node's data aside. */
    public String setAsidePath(NodeEntry node, String path) {
        Path data = node.dataDirectory();
        require(
                path == null
                        || Stream.of(data, data.resolve("set-aside").resolve(data.getFileName()))
                                .map(Path::toString)
                                .anyMatch(prefix -> path.startsWith(prefix)
                                        && SET_ASIDE_SUFFIX
                                                .matcher(path.substring(prefix.length()))
                                                .matches()),
                "the directory " + path);
        return path;
    }

    /** Accepts {@code null}, or an ID, address, version or checksum that cannot be a path, an option or shell syntax. */
    public String word(String value) {
        require(value == null || WORD.matcher(value).matches(), "the value '" + value + "'");
        return value;
    }
}
