package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that startup avoids expensive initialization. The benchmarks measure the actual startup time. */
class FastStartIT {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    /** Each of the two took a tenth of the startup time, and a library upgrade could reintroduce either. */
    @Test
    void shouldStartWithoutLoadingJmxServerOrCldrLocales() throws IOException {
        Path classes = cluster.home().resolve("classes").toAbsolutePath();
        cluster.configureNewNodes(node -> node.setEnvironment("JAVA_OPTS", "-Xlog:class+load:file=" + classes));
        TestNode node = cluster.single();

        assertThat(node.get("/metrics").text()).contains("jvm_memory_used_bytes", "process_cpu_seconds_total");

        assertThat(Files.readAllLines(classes))
                .anyMatch(line -> line.contains("org.eclipse.jetty.http.MimeTypes "))
                .noneMatch(line -> line.contains("JmxMBeanServer "))
                .noneMatch(line -> line.contains("CLDRLocaleProviderAdapter "));
    }
}
