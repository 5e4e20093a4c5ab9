package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a node does and leaves undone in order to be fast soon. How fast it is, the benchmarks say. */
class FastStartIT {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    /** Each took a tenth of a start, and a new version of a library may bring it back. */
    @Test
    void shouldStartWithoutLoadingJmxServerOrCldrLocales() throws IOException {
        Path classes = cluster.home().resolve("classes").toAbsolutePath();
        cluster.equip(node -> node.setEnvironment("JAVA_OPTS", "-Xlog:class+load:file=" + classes));
        TestNode node = cluster.single();

        assertThat(node.get("/metrics").text()).contains("jvm_memory_used_bytes", "process_cpu_seconds_total");

        assertThat(Files.readAllLines(classes))
                .anyMatch(line -> line.contains("org.eclipse.jetty.http.MimeTypes "))
                .noneMatch(line -> line.contains("JmxMBeanServer "))
                .noneMatch(line -> line.contains("CLDRLocaleProviderAdapter "));
    }
}
