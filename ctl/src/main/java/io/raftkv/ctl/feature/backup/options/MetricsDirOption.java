package io.raftkv.ctl.feature.backup.options;

import io.raftkv.ctl.base.output.Output;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/**
 * The {@code --metrics-dir} option, which sets where a command writes its metrics on exit. A failure to write them does
 * not change the command's result.
 */
public final class MetricsDirOption {
    @Option(
            names = "--metrics-dir",
            paramLabel = "DIR",
            description = "With a repository: write backup metrics to this directory for node_exporter's"
                    + " textfile collector.")
    public Path directory;

    @FunctionalInterface
    public interface MetricsWriter {
        void writeInto(Path directory) throws IOException;
    }

    public void write(Output output, MetricsWriter writer) {
        if (directory == null) {
            return;
        }
        try {
            writer.writeInto(directory);
        } catch (IOException | RuntimeException e) {
            output.warn("--metrics-dir: the metrics were not written: " + ErrorMessages.of(e));
        }
    }
}
