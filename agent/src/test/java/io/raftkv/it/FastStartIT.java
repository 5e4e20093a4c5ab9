package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a node does and leaves undone in order to be fast soon. How fast it is, the benchmarks say. */
class FastStartIT {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldPractiseServingClientsAndLeaveNoTraceOfIt() throws IOException {
        cluster.equip(node -> node.set("log.level", "debug")
                .set("log.access", "true")
                .setEnvironment("JAVA_OPTS", "-Draftkv.understudy=true"));
        TestNode member = cluster.voters(1).get(0);

        member.await(
                "it has practised",
                Duration.ofMinutes(1),
                () -> member.logText().contains("request warm-up"));

        assertThat(member.logText())
                .contains("request warm-up finished requests=384")
                .doesNotContain("/keys/{key}");
        assertThat(member.get("/metrics").text().lines())
                .filteredOn(line -> line.startsWith("kvstore_http_requests_total") && line.contains("/keys/{key}"))
                .isNotEmpty()
                .allMatch(line -> line.endsWith(" 0.0"));
        assertThat(member.json("/keys").path("count").asInt(-1)).isZero();
        assertThat(cluster.shell("ss -Hltnp | grep -F 'pid=" + member.pid()
                                + ",' | awk '{ sub(/.*:/, \"\", $4); print $4 }'")
                        .lines()
                        .map(Integer::valueOf))
                .containsExactlyInAnyOrder(member.httpPort(), member.raftPort());
    }

    /** Each took a tenth of a start, and a new version of a library may bring it back. */
    @Test
    void shouldStartWithoutAJmxServerAndWithoutTheLocalesOfTheWorld() throws IOException {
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
