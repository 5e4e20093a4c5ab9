package io.raftkv.ctl.service.config;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.raftkv.config.ConfigFile;
import io.raftkv.config.EffectiveSetting;
import io.raftkv.ctl.base.output.CtlException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * Sets or removes one key in the text of an agent's configuration file, preserving all other lines and comments.
 *
 * @param key the dotted key, such as {@code cache.max_size}
 * @param value the value as the operator entered it, or {@code null} to remove the key so that its default applies
 */
public record ConfigEdit(String key, String value) {
    private static final int INDENT = 2;
    /** Settings that require a staged migration, because nodes with different values may be unable to communicate. */
    private static final Set<String> MIGRATION_SETTINGS =
            Set.of("tls.enabled", "tls.plain", "raft.tls.enabled", "raft.tls.plain", "auth.anonymous");

    /** Parses the value of {@code --set}. */
    public static ConfigEdit parse(String pair) {
        int equals = pair.indexOf('=');
        if (equals < 1) {
            throw CtlException.usage("--set " + pair + ": KEY=VALUE is expected");
        }
        ConfigEdit edit = new ConfigEdit(pair.substring(0, equals).strip(), pair.substring(equals + 1));
        // A limit of a few bytes is valid, but can make every key inaccessible.
        if (ConfigFile.isSize(edit.key) && edit.value.strip().matches("[1-9]\\d{0,2}")) {
            throw CtlException.usage(pair + ": a size below 1000 needs a unit", "append KiB or MiB, or B for bytes");
        }
        return edit;
    }

    /** @throws CtlException if another command must change the setting */
    public void requireSettable() {
        if (MIGRATION_SETTINGS.contains(key)) {
            throw CtlException.refused(
                    key + " cannot be changed on its own: nodes or clients could no longer communicate",
                    "raftkvctl access enable, or raftkvctl access disable");
        }
        if (ConfigFile.isSecret(key)) {
            throw CtlException.usage(
                    key + " is a secret and must not be passed on the command line",
                    "it is set in /etc/raftkv/raftkv.env on each host, and changed with: raftkvctl access rotate");
        }
    }

    @JsonIgnore
    public boolean isPerNode() {
        return read("", "").settings().stream()
                .anyMatch(setting -> setting.key().equals(key) && setting.perNode());
    }

    public String describe() {
        return value == null ? "unset " + key : "set " + key + "=" + value;
    }

    /**
     * Applies the edits and returns the new text.
     *
     * @param name the file name, for messages
     * @throws CtlException if an agent would not start with the result, or the text cannot be edited automatically
     */
    public static String apply(String name, String text, List<ConfigEdit> edits) {
        String changed = text;
        try {
            for (ConfigEdit edit : edits) {
                changed = edit.apply(changed);
            }
        } catch (YAMLException | IndexOutOfBoundsException e) {
            throw CtlException.usage(name + " is not valid YAML: " + e.getMessage(), e);
        }
        requireNoOtherChanges(name, text, changed, edits);
        return changed;
    }

    private String apply(String text) {
        List<String> lines = new ArrayList<>(Arrays.asList(text.split("\n", -1)));
        List<String> path = List.of(key.split("\\."));
        Optional<MappingNode> root = Optional.ofNullable(new Yaml().compose(new StringReader(text)))
                .filter(MappingNode.class::isInstance)
                .map(MappingNode.class::cast);
        MappingNode parent = root.orElse(null);
        int depth = 0;
        while (parent != null) {
            Optional<NodeTuple> entry = entry(parent, path.get(depth));
            if (entry.isEmpty()) {
                break;
            }
            Node valueNode = entry.get().getValueNode();
            if (depth == path.size() - 1) {
                replaceEntry(lines, entry.get());
                return String.join("\n", lines);
            }
            if (!(valueNode instanceof MappingNode next) || next.getValue().isEmpty()) {
                if (value != null) {
                    int line = entry.get().getKeyNode().getStartMark().getLine();
                    lines.set(line, lines.get(line).replaceFirst(":.*$", ":"));
                    insert(lines, line + 1, column(entry.get()) + INDENT, path.subList(depth + 1, path.size()));
                }
                return String.join("\n", lines);
            }
            if (next.getFlowStyle() == FlowStyle.FLOW && addsOrRemovesKey(next, path.subList(depth + 1, path.size()))) {
                return apply(asBlock(text, entry.get(), next));
            }
            parent = next;
            depth++;
        }
        if (value != null) {
            boolean atTop = parent == null || depth == 0;
            int line = atTop ? end(lines) : lastLine(parent) + 1;
            int column = atTop ? 0 : column(parent.getValue().get(0));
            insert(lines, line, column, path.subList(depth, path.size()));
        }
        return String.join("\n", lines);
    }

    /** Returns whether the edit adds or removes a key in the section, as opposed to changing a value. */
    private boolean addsOrRemovesKey(MappingNode section, List<String> path) {
        Optional<Node> valueNode = Optional.of(section);
        for (String name : path) {
            valueNode = valueNode
                    .filter(MappingNode.class::isInstance)
                    .flatMap(mapping -> entry((MappingNode) mapping, name))
                    .map(NodeTuple::getValueNode);
        }
        return valueNode.isPresent() == (value == null);
    }

    /** Rewrites a flow-style mapping in block style, with one key per line. */
    private static String asBlock(String text, NodeTuple section, MappingNode flowMapping) {
        StringBuilder block = new StringBuilder(
                text.substring(0, offset(text, flowMapping.getStartMark())).stripTrailing());
        for (NodeTuple each : flowMapping.getValue()) {
            block.append('\n')
                    .append(" ".repeat(column(section) + INDENT))
                    .append(
                            text,
                            offset(text, each.getKeyNode().getStartMark()),
                            offset(text, each.getValueNode().getEndMark()));
        }
        return block + text.substring(offset(text, flowMapping.getEndMark()));
    }

    private static int offset(String text, Mark mark) {
        return text.offsetByCodePoints(0, mark.getIndex());
    }

    private static Optional<NodeTuple> entry(MappingNode mapping, String name) {
        return mapping.getValue().stream()
                .filter(each -> each.getKeyNode() instanceof ScalarNode scalar
                        && scalar.getValue().equals(name))
                .findFirst();
    }

    private static int column(NodeTuple entry) {
        return entry.getKeyNode().getStartMark().getColumn();
    }

    /** Returns the index at which to append lines, before any final empty line. */
    private static int end(List<String> lines) {
        boolean endsWithNewline = lines.get(lines.size() - 1).isEmpty();
        return endsWithNewline ? lines.size() - 1 : lines.size();
    }

    /** Returns a node's last line, excluding the trailing comments that the parser counts as part of a block. */
    private static int lastLine(Node node) {
        if (node instanceof MappingNode mapping
                && mapping.getFlowStyle() == FlowStyle.BLOCK
                && !mapping.getValue().isEmpty()) {
            List<NodeTuple> entries = mapping.getValue();
            NodeTuple last = entries.get(entries.size() - 1);
            return Math.max(last.getKeyNode().getStartMark().getLine(), lastLine(last.getValueNode()));
        }
        if (node instanceof SequenceNode list && list.getFlowStyle() == FlowStyle.BLOCK) {
            return lastLine(list.getValue().get(list.getValue().size() - 1));
        }
        return node.getEndMark().getLine();
    }

    private void replaceEntry(List<String> lines, NodeTuple entry) {
        Node old = entry.getValueNode();
        int first = entry.getKeyNode().getStartMark().getLine();
        if (value == null) {
            lines.subList(first, Math.max(first, lastLine(old)) + 1).clear();
            return;
        }
        String line = lines.get(first);
        boolean empty = old.getStartMark().getIndex() == old.getEndMark().getIndex();
        boolean singleLine =
                old.getStartMark().getLine() == first && old.getEndMark().getLine() == first;
        if (singleLine && !empty) {
            lines.set(
                    first,
                    line.substring(0, old.getStartMark().getColumn())
                            + yamlValue()
                            + line.substring(old.getEndMark().getColumn()));
            return;
        }
        lines.subList(first + 1, Math.max(first, lastLine(old)) + 1).clear();
        lines.set(first, " ".repeat(column(entry)) + key.substring(key.lastIndexOf('.') + 1) + ": " + yamlValue());
    }

    private void insert(List<String> lines, int at, int column, List<String> path) {
        int line = at;
        int indent = column;
        for (String name : path.subList(0, path.size() - 1)) {
            lines.add(line++, " ".repeat(indent) + name + ":");
            indent += INDENT;
        }
        lines.add(line, " ".repeat(indent) + path.get(path.size() - 1) + ": " + yamlValue());
    }

    /** Returns the value itself if it is a list such as {@code [a, b]} or parses back unchanged, and quotes it otherwise. */
    private String yamlValue() {
        try {
            Node plain = new Yaml().compose(new StringReader("key: " + value));
            if (plain instanceof MappingNode mapping && mapping.getValue().size() == 1) {
                Node parsed = mapping.getValue().get(0).getValueNode();
                boolean isList = parsed instanceof SequenceNode list && list.getFlowStyle() == FlowStyle.FLOW;
                if (isList
                        || (parsed instanceof ScalarNode scalar
                                && scalar.getValue().equals(value))) {
                    return value;
                }
            }
        } catch (YAMLException notPlain) {
            // Fall through and quote the value.
        }
        return "'" + value.replace("'", "''") + "'";
    }

    /**
     * Checks with the agent's own parser that the result is valid and that no other setting changed, whatever the
     * file's layout.
     */
    private static void requireNoOtherChanges(String name, String text, String changed, List<ConfigEdit> edits) {
        ConfigFile after = read(name, changed);
        if (!after.problems().isEmpty()) {
            throw CtlException.usage("an agent would not start with this change: "
                    + after.problems().get(0));
        }
        Map<String, EffectiveSetting> before = new HashMap<>();
        read(name, text).settings().forEach(setting -> before.put(setting.key(), setting));
        for (EffectiveSetting setting : after.settings()) {
            boolean edited = edits.stream().anyMatch(edit -> edit.key().equals(setting.key()));
            boolean same = before.get(setting.key()).value().equals(setting.value());
            if (!edited && !same) {
                throw CtlException.refused(
                        name + " cannot be edited automatically because of its YAML structure: " + setting.key()
                                + " would change, too",
                        "edit the file manually, then: raftkvctl node restart --all");
            }
        }
    }

    private static ConfigFile read(String name, String text) {
        return ConfigFile.read(name, new StringReader(text));
    }
}
