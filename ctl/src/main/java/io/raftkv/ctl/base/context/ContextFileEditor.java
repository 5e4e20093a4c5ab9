package io.raftkv.ctl.base.context;

import io.raftkv.ctl.base.output.CtlException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.comments.CommentType;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.ScannerImpl;
import org.yaml.snakeyaml.tokens.CommentToken;

/**
 * Edits the text of a context file, replacing only the changed lines so that comments and layout are preserved. Not
 * thread-safe.
 */
final class ContextFileEditor {
    private static final String CURRENT = "current_context";

    private final List<String> lines;

    private ContextFileEditor(String text) {
        this.lines = new ArrayList<>(Arrays.asList(text.split("\n", -1)));
        if (!lines.get(lines.size() - 1).isEmpty()) {
            lines.add("");
        }
    }

    /** Returns text that parses to {@code desired} and differs as little as possible from the given text. */
    static String apply(String text, ContextFile desired) {
        try {
            ContextFile old = ContextYamlCodec.parse(desired.path(), text);
            ContextFileEditor edit = new ContextFileEditor(text);
            edit.updateList("contexts", old.contexts(), desired.contexts(), ContextYamlCodec::map);
            edit.updateList("repositories", old.repositories(), desired.repositories(), ContextYamlCodec::map);
            if (!old.currentContext().equals(desired.currentContext())) {
                edit.updateCurrentContext(desired.currentContext());
            }
            String changed = String.join("\n", edit.lines);
            if (isSame(ContextYamlCodec.parse(desired.path(), changed), desired)) {
                return changed;
            }
        } catch (CtlException | IndexOutOfBoundsException e) {
            // The layout is unsupported, such as a list in brackets, so rewrite the whole file.
        }
        return allComments(text) + ContextYamlCodec.format(desired);
    }

    private static String allComments(String text) {
        StringBuilder allComments = new StringBuilder();
        ScannerImpl scanner = new ScannerImpl(new StreamReader(text), new LoaderOptions().setProcessComments(true));
        while (scanner.checkToken()) {
            if (scanner.getToken() instanceof CommentToken comment
                    && comment.getCommentType() != CommentType.BLANK_LINE) {
                allComments.append('#').append(comment.getValue()).append('\n');
            }
        }
        return allComments.toString();
    }

    /** Compares two files, ignoring the order of their entries. */
    private static boolean isSame(ContextFile one, ContextFile other) {
        return one.currentContext().equals(other.currentContext())
                && Set.copyOf(one.contexts()).equals(Set.copyOf(other.contexts()))
                && Set.copyOf(one.repositories()).equals(Set.copyOf(other.repositories()));
    }

    private <T> void updateList(String key, List<T> old, List<T> desired, Function<T, Map<String, Object>> map) {
        List<T> added = new ArrayList<>(desired);
        added.removeAll(old);
        if (added.isEmpty() && old.size() == desired.size()) {
            return;
        }
        Optional<NodeTuple> entry = entry(key);
        List<Node> items = entry.map(NodeTuple::getValueNode)
                .filter(SequenceNode.class::isInstance)
                .map(node -> ((SequenceNode) node).getValue())
                .orElse(List.of());
        int column = 0;
        int end = lines.size() - 1;
        if (!items.isEmpty()) {
            end = end(items.get(items.size() - 1));
            column = Math.max(0, lines.get(line(items.get(0))).indexOf('-'));
        } else if (entry.isPresent()) {
            int line = line(entry.get().getKeyNode());
            lines.set(line, lines.get(line).replaceFirst(":\\s*\\[\\s*]", ":"));
            end = line + 1;
        } else if (!added.isEmpty()) {
            lines.add(end++, key + ":");
        }
        if (!added.isEmpty()) {
            String indent = " ".repeat(column);
            String block = ContextYamlCodec.dump(added.stream().map(map).toList());
            lines.addAll(end, block.lines().map(line -> indent + line).toList());
        }
        for (int i = items.size() - 1; i >= 0; i--) {
            if (!desired.contains(old.get(i))) {
                lines.subList(line(items.get(i)), end(items.get(i))).clear();
            }
        }
    }

    private void updateCurrentContext(Optional<String> name) {
        Optional<NodeTuple> entry = entry(CURRENT);
        int line = entry.or(this::first).map(each -> line(each.getKeyNode())).orElse(lines.size() - 1);
        if (entry.isPresent() && name.isPresent()) {
            Node value = entry.get().getValueNode();
            String old = lines.get(line);
            lines.set(
                    line,
                    old.substring(0, value.getStartMark().getColumn())
                            + ContextYamlCodec.dump(name.get()).strip()
                            + old.substring(value.getEndMark().getColumn()));
        } else if (entry.isPresent()) {
            lines.remove(line);
        } else {
            name.ifPresent(text ->
                    lines.add(line, ContextYamlCodec.dump(Map.of(CURRENT, text)).strip()));
        }
    }

    private Stream<NodeTuple> entries() {
        Node root = ContextYamlCodec.reader().compose(new StringReader(String.join("\n", lines)));
        return root instanceof MappingNode mapping ? mapping.getValue().stream() : Stream.empty();
    }

    private Optional<NodeTuple> first() {
        return entries().findFirst();
    }

    private Optional<NodeTuple> entry(String key) {
        return entries()
                .filter(each -> each.getKeyNode() instanceof ScalarNode name
                        && name.getValue().equals(key))
                .findFirst();
    }

    private static int line(Node node) {
        return node.getStartMark().getLine();
    }

    /** Returns the line after a node. The parser's own end mark for a block includes trailing comments. */
    private static int end(Node node) {
        if (node instanceof MappingNode mapping
                && mapping.getFlowStyle() == FlowStyle.BLOCK
                && !mapping.getValue().isEmpty()) {
            List<NodeTuple> entries = mapping.getValue();
            return end(entries.get(entries.size() - 1).getValueNode());
        }
        if (node instanceof SequenceNode sequence
                && sequence.getFlowStyle() == FlowStyle.BLOCK
                && !sequence.getValue().isEmpty()) {
            return end(sequence.getValue().get(sequence.getValue().size() - 1));
        }
        return node.getEndMark().getLine() + 1;
    }
}
