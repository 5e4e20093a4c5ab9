package io.raftkv.ctl.feature.playground;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.host.FreePortFinder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The stored definition of a playground, which never changes after it is written.
 *
 * @param agent the path of the agent binary
 */
record PlaygroundSpec(String name, String agent, List<PlaygroundNode> nodes) {
    PlaygroundSpec {
        nodes = List.copyOf(nodes);
    }

    /** Creates a definition with nodes {@code node1}, {@code node2} and so on, using ports that are currently free. */
    static PlaygroundSpec of(String name, Path agent, int count) throws IOException {
        List<Integer> ports = FreePortFinder.choose(2 * count);
        List<PlaygroundNode> nodes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            nodes.add(new PlaygroundNode("node" + (i + 1), ports.get(2 * i), ports.get(2 * i + 1)));
        }
        return new PlaygroundSpec(name, agent.toString(), nodes);
    }

    /** @return the definition, or empty if the file does not exist */
    static Optional<PlaygroundSpec> read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(Json.mapper().readValue(Files.readAllBytes(file), PlaygroundSpec.class));
        } catch (JsonProcessingException e) {
            throw new IOException(file + " is not a valid playground file: " + e.getOriginalMessage(), e);
        }
    }

    void write(Path file) throws IOException {
        Files.write(file, Json.mapper().writerWithDefaultPrettyPrinter().writeValueAsBytes(this));
    }

    Optional<PlaygroundNode> node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
    }
}
