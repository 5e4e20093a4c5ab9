package io.raftkv.ctl.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.check.Sha256;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.cli.OperationKind;
import io.raftkv.ctl.cli.OperationKind.LeaseCover;
import io.raftkv.ctl.context.NodeEntry;
import io.raftkv.ctl.hosts.RemoteFile;
import io.raftkv.ctl.journal.Operation;
import io.raftkv.ctl.journal.Procedure;
import io.raftkv.ctl.node.NodeEdit;
import io.raftkv.ctl.node.RollingChange;
import io.raftkv.ctl.node.RollingChange.ChangedNode;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** {@code config apply}: the same keys changed in the files of many nodes, one node after another. */
public final class ConfigApply implements OperationKind {
    /** Where the text of before is kept, beside each file. */
    private static final String BEFORE = ".before";

    private final Invocation invocation;

    public ConfigApply(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public String name() {
        return "config";
    }

    /**
     * The file that one node is started with.
     *
     * @param sha256 of what it was when the operation began
     */
    record NodeFile(String node, String path, String sha256) {}

    /** As stored in the journal. */
    private record Parameters(JsonNode nodes, List<ConfigEdit> edits, List<NodeFile> files) {
        Parameters {
            edits = List.copyOf(edits);
            files = List.copyOf(files);
        }

        static Parameters of(JsonNode json) {
            return Procedure.readParameters(json, Parameters.class);
        }

        RollingChange rolling() {
            return RollingChange.of(nodes);
        }

        String words() {
            return edits.stream().map(ConfigEdit::words).collect(Collectors.joining(", "));
        }
    }

    private record Applied(String cluster, List<String> nodes, List<ConfigEdit> changes) {}

    /**
     * Looks at the file of every node, and lets the node's own agent check what it would become.
     *
     * @throws CtlException when one of them would not start with it; nothing was changed then
     */
    Procedure procedure(RollingChange rolling, List<ConfigEdit> edits) {
        List<NodeFile> files = new ArrayList<>();
        for (String node : rolling.ids()) {
            String path = Optional.ofNullable(
                            invocation.client().at(entry(node).http()).config().file())
                    .orElseThrow(() -> new CtlException(
                            ExitCode.REFUSED,
                            node + " was started without a configuration file",
                            "its settings are on its command line, or in its environment"));
            RemoteFile there = new RemoteFile(invocation.hosts().host(entry(node)), path);
            byte[] saved = there.bytes();
            List<String> problems = there.problemsWith(
                    ConfigEdit.apply(node + ": " + path, there.decoded(saved), edits),
                    there.rights(),
                    invocation.hosts().service(entry(node)).software());
            if (!problems.isEmpty()) {
                throw new CtlException(ExitCode.REFUSED, node + " would not start with that: " + problems.get(0));
            }
            files.add(new NodeFile(node, path, Sha256.of(saved)));
        }
        return procedure(new Parameters(rolling.toJson(), edits, files));
    }

    private Procedure procedure(Parameters parameters) {
        RollingChange rolling = parameters.rolling();
        NodeEdit edit = new Files(parameters);
        List<String> consequences = new ArrayList<>(
                parameters.edits().stream().map(ConfigEdit::words).toList());
        consequences.addAll(rolling.consequences(edit));
        consequences.add("each file is kept as it was, beside the new one: "
                + parameters.files().get(0).path() + BEFORE);
        return new Procedure(
                name(),
                "Change the configuration of " + String.join(", ", rolling.ids()) + " of " + rolling.cluster(),
                "context " + rolling.cluster(),
                Optional.of(rolling.clusterId()),
                Json.mapper().valueToTree(parameters),
                rolling.steps(invocation.cluster(), edit),
                consequences);
    }

    @Override
    public Procedure rebuild(Operation operation) {
        return procedure(Parameters.of(operation.begun().parameters()));
    }

    @Override
    public LeaseCover lease(JsonNode parameters) {
        return Parameters.of(parameters).rolling().lease();
    }

    @Override
    public Report report(Operation done) {
        Parameters parameters = Parameters.of(done.begun().parameters());
        RollingChange rolling = parameters.rolling();
        return Report.of("ConfigApplied", new Applied(rolling.cluster(), rolling.ids(), parameters.edits()))
                .line(String.join(", ", rolling.ids()), " of ", rolling.cluster(), " run with: ", parameters.words())
                .names(rolling.ids());
    }

    private NodeEntry entry(String node) {
        return NodeArgument.entry(invocation.context(), node);
    }

    /** The configuration files of all nodes, changed in the same way. */
    private final class Files implements NodeEdit {
        private final Parameters parameters;

        Files(Parameters parameters) {
            this.parameters = parameters;
        }

        @Override
        public String words(ChangedNode node) {
            return "change its configuration";
        }

        private NodeFile begunWith(String node) {
            return parameters.files().stream()
                    .filter(each -> each.node().equals(node))
                    .findFirst()
                    .orElseThrow();
        }

        private RemoteFile file(String node) {
            return new RemoteFile(
                    invocation.hosts().host(entry(node)), begunWith(node).path());
        }

        private boolean isOfBefore(String node, byte[] saved) {
            return Sha256.of(saved).equals(begunWith(node).sha256());
        }

        private String changed(String node, String text) {
            return ConfigEdit.apply(node + ": " + begunWith(node).path(), text, parameters.edits());
        }

        @Override
        public boolean isMade(String node) {
            String now = file(node).text();
            return changed(node, now).equals(now);
        }

        @Override
        public void make(String node) {
            RemoteFile file = file(node);
            byte[] now = file.bytes();
            if (isOfBefore(node, now)) {
                file.beside(BEFORE).write(now, file.rights());
            }
            file.followed().write(changed(node, file.decoded(now)), file.rights());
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
                        node + ": somebody has changed " + file.path() + BEFORE
                                + ", which held the configuration of before",
                        "put the configuration right by hand, then: raftkvctl node restart " + node);
            }
            file.followed().write(before, file.rights());
        }
    }
}
