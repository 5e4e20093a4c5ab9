package io.raftkv.ctl.programs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;

/** Records and prints one JVM's resource usage over time. */
final class ResourceRecorder {
    private final String name;
    private final long pid;
    private final Path directory;
    private final Map<ProcessResource, List<Double>> samples = new EnumMap<>(ProcessResource.class);

    ResourceRecorder(String name, long pid, Path directory) {
        this.name = name;
        this.pid = pid;
        this.directory = directory;
    }

    void sample(int minute) throws IOException, InterruptedException {
        StringBuilder line = new StringBuilder("minute=" + minute + " process=" + name);
        for (ProcessResource resource : ProcessResource.values()) {
            double value = resource.measure(pid, directory);
            samples.computeIfAbsent(resource, unused -> new ArrayList<>()).add(value);
            line.append(String.format(Locale.ROOT, " %s=%.1f", resource.name().toLowerCase(Locale.ROOT), value));
        }
        System.out.println(line);
    }

    /** Compares the minimums of the last two thirds. A leak raises the minimum, but snapshots and uploads do not. */
    void assertLeveledOff(SoftAssertions softly) {
        samples.forEach((resource, values) -> {
            int third = values.size() / 3;
            softly.assertThat(Collections.min(values.subList(2 * third, values.size())))
                    .as("%s of %s", resource, name)
                    .isLessThanOrEqualTo(Collections.min(values.subList(third, 2 * third)) + resource.tolerance());
        });
    }
}
