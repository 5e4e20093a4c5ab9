package io.raftkv.ctl.base.context;

import io.raftkv.disk.OutputFile;
import io.raftkv.disk.OutputMode;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The IDs of the clusters that first responded at each context's endpoints. They are kept in the state directory, because
 * earlier versions reject unknown keys in the context file. Each context has a file with the ID and then the endpoints,
 * one per line. A file that cannot be read or written only means that the ID is unknown.
 */
public record LearnedClusterIds(Path directory) {

    public static LearnedClusterIds of(Map<String, String> environment) {
        return new LearnedClusterIds(StateDirectoryLocator.of(environment).resolve("cluster-ids"));
    }

    /** Returns the learned ID, unless all of the context's endpoints have been changed since. */
    public Optional<String> find(Context context) {
        List<String> lines = read(context);
        return Collections.disjoint(lines, context.endpoints()) ? Optional.empty() : Optional.of(lines.get(0));
    }

    /** Returns the context's own cluster ID, or else the learned ID. */
    public Optional<String> expected(Context context) {
        return context.clusterId().or(() -> find(context));
    }

    /** Records the ID in place of any other. */
    public void learn(Context context, String clusterId) {
        String text = clusterId + "\n" + String.join("\n", context.endpoints());
        if (text.equals(String.join("\n", read(context)))) {
            return;
        }
        try {
            Files.createDirectories(directory);
            OutputFile.write(
                    directory.resolve(context.name()),
                    OutputMode.DEFAULT,
                    (text + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException readOnlyStateDirectory) {
            // The ID stays as it was.
        }
    }

    public void forget(String context) {
        try {
            Files.deleteIfExists(directory.resolve(context));
        } catch (IOException readOnlyStateDirectory) {
            // The next command is refused, and prints how to set the ID.
        }
    }

    private List<String> read(Context context) {
        try {
            return List.of(
                    TextFileReader.read(directory.resolve(context.name())).split("\n"));
        } catch (IOException unknown) {
            return List.of();
        }
    }
}
