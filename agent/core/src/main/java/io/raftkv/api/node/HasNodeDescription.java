package io.raftkv.api.node;

/** A message or record that embeds a {@link NodeDescription}. The description's fields are inlined in its JSON. */
public interface HasNodeDescription {
    NodeDescription node();

    default String nodeId() {
        return node().nodeId();
    }

    default String address() {
        return node().address();
    }

    default String http() {
        return node().http();
    }

    default String instanceId() {
        return node().instanceId();
    }

    default long bootId() {
        return node().bootId();
    }

    default String version() {
        return node().version();
    }
}
