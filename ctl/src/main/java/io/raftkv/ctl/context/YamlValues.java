package io.raftkv.ctl.context;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * A YAML document as maps, lists, texts and {@code null}, with aliases and merges resolved. SnakeYAML's constructors would
 * first set up Java's logging, which takes longer than a request to an agent.
 */
final class YamlValues {
    /** An alias shares the value of its anchor: copies could double with each of them. */
    private final Map<Node, Object> anchored = new IdentityHashMap<>();

    private YamlValues() {}

    /**
     * @param root {@code null} for an empty document
     * @throws YAMLException with the line of what has no such value
     */
    static Object of(Node root) {
        return root == null ? null : new YamlValues().value(root);
    }

    private Object value(Node node) {
        if (anchored.containsKey(node)) {
            return anchored.get(node);
        }
        if (node.isTwoStepsConstruction()) {
            throw new YAMLException(line(node) + "&" + node.getAnchor() + " contains itself");
        }
        if (!Tag.standardTags.contains(node.getTag())) {
            throw new YAMLException(line(node) + "unknown tag " + node.getTag());
        }
        Object value;
        if (node instanceof MappingNode mapping) {
            value = map(mapping);
        } else if (node instanceof SequenceNode sequence) {
            value = list(sequence);
        } else {
            value = node.getTag().equals(Tag.NULL) ? null : ((ScalarNode) node).getValue();
        }
        if (node.getAnchor() != null) {
            anchored.put(node, value);
        }
        return value;
    }

    private List<Object> list(SequenceNode sequence) {
        List<Object> list = new ArrayList<>();
        for (Node item : sequence.getValue()) {
            list.add(value(item));
        }
        return list;
    }

    /** Its own keys win over merged ones, and of those the first. */
    private Map<Object, Object> map(MappingNode mapping) {
        Map<Object, Object> map = new LinkedHashMap<>();
        List<Node> merged = new ArrayList<>();
        for (NodeTuple entry : mapping.getValue()) {
            Node value = entry.getValueNode();
            if (entry.getKeyNode().getTag().equals(Tag.MERGE)) {
                merged.addAll(value instanceof SequenceNode several ? several.getValue() : List.of(value));
                continue;
            }
            Object key = value(entry.getKeyNode());
            if (map.containsKey(key)) {
                throw new DuplicateKeyException(line(entry.getKeyNode()) + "found duplicate key " + key);
            }
            map.put(key, value(value));
        }
        for (Node source : merged) {
            if (!(value(source) instanceof Map<?, ?> defaults)) {
                throw new YAMLException(line(source) + "expected a mapping or list of mappings for merging");
            }
            for (Map.Entry<?, ?> entry : defaults.entrySet()) {
                if (!map.containsKey(entry.getKey())) {
                    map.put(entry.getKey(), entry.getValue());
                }
            }
        }
        return map;
    }

    private static String line(Node node) {
        return "line " + (node.getStartMark().getLine() + 1) + ": ";
    }

    /** A mapping has a key twice. */
    static final class DuplicateKeyException extends YAMLException {
        private static final long serialVersionUID = 1L;

        DuplicateKeyException(String message) {
            super(message);
        }
    }
}
