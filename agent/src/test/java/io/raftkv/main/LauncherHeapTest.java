package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the heap size that the launcher script chooses: half of {@code limits.memory} if that is set, and otherwise a
 * quarter of the available memory, up to 1 GiB.
 *
 * <p>A temporary directory replaces {@code /proc} and {@code /sys}, and describes a host with 16 GiB. A fake
 * {@code java} prints the agent's {@code -Xmx} option. If the launcher starts a second JVM to parse the configuration,
 * the fake creates {@code java.asked} and runs the real parser.
 */
class LauncherHeapTest {
    private static final Path LAUNCHER = Path.of("src/main/dist/bin/raftkv-agent");
    private static final Path INPUTS = Path.of("src/test/resources/inputs");

    @TempDir
    private Path root;

    @BeforeEach
    void createFakeHost() throws Exception {
        write("proc/meminfo", "MemTotal:       16777216 kB\n");
        write("proc/self/cgroup", "0::/system.slice/raftkv-agent.service\n");
        String launcher = Files.readString(LAUNCHER).replaceAll("/(proc|sys)/", root + "/$1/");
        executable("dist/bin/raftkv-agent", launcher);
        write("dist/lib/launcher.sh", Files.readString(Path.of("core/src/main/dist/lib/launcher.sh")));
        executable(
                "java/bin/java", """
                #!/bin/sh
                case "$*" in
                    *HeapSize*) : >"$0.asked"; CLASSPATH='%s' exec '%s/bin/java' "$@" ;;
                esac
                for option in "$@"; do
                    case $option in -Xmx*) echo "$option" ;; esac
                done
                """.formatted(System.getProperty("java.class.path"), System.getProperty("java.home")));
    }

    @Test
    void shouldDefaultToQuarterOfHostMemoryUpToOneGibibyte() throws Exception {
        assertThat(heapOption()).isEqualTo("-Xmx1024m");
        write("proc/meminfo", "MemTotal:       2097152 kB\n");
        assertThat(heapOption()).isEqualTo("-Xmx512m");
    }

    @Test
    void shouldHonorServiceAndParentSliceLimits() throws Exception {
        write("sys/fs/cgroup/system.slice/memory.max", "max\n");
        write("sys/fs/cgroup/system.slice/raftkv-agent.service/memory.max", "1073741824\n");
        assertThat(heapOption()).isEqualTo("-Xmx256m");
        write("sys/fs/cgroup/system.slice/memory.max", "805306368\n");
        assertThat(heapOption()).isEqualTo("-Xmx192m");
    }

    @Test
    void shouldHonorCgroupV1LimitInsideAndOutsideContainer() throws Exception {
        write("proc/self/cgroup", "4:cpu:/\n3:memory:/system.slice/raftkv-agent.service\n0::/\n");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
        write("sys/fs/cgroup/memory/system.slice/raftkv-agent.service/memory.limit_in_bytes", "1073741824\n");
        assertThat(heapOption()).isEqualTo("-Xmx256m");
        write("proc/self/cgroup", "3:memory:/docker/abc\n");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "536870912\n");
        assertThat(heapOption()).isEqualTo("-Xmx128m");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "limits:\n  memory: 768MiB\n",
                "limits:\r\n  memory: \"768MiB\"\r\n",
                "limits: {max_key_size: 1KiB, memory: 768MiB}\n",
                "limits:\n  memory:\n    ${SIZE}\n",
                "limits:\n  memory: 805306368 # bytes\n"
            })
    void shouldReadMemoryLimitInAnyYamlNotation(String file) throws Exception {
        Path config = write("config.yaml", file);
        assertThat(heapOption("--config", config.toString())).isEqualTo("-Xmx384m");
    }

    @Test
    void shouldReadMemoryLimitFromFileWithCrlf() throws Exception {
        assertThat(heapOption(
                        "--config=" + INPUTS.resolve("04-crlf-memory.yaml").toAbsolutePath()))
                .isEqualTo("-Xmx384m");
    }

    @Test
    void shouldPreferTheCommandLine() throws Exception {
        Path config = write("config.yaml", "limits:\n  memory: 3GiB\n");

        assertThat(heapOption("--config", config.toString(), "--set", "limits.memory=768MiB"))
                .isEqualTo("-Xmx384m");
    }

    @Test
    void shouldStartNoSecondJvmWhenMemoryLimitIsAuto() throws Exception {
        Path config = write("config.yaml", "# memory\nlimits:\n  memory: auto   # half of the memory\n");
        assertThat(heapOption("--config", config.toString())).isEqualTo("-Xmx1024m");
        assertThat(root.resolve("java/bin/java.asked")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"3GiB|-Xmx1536m", "\"768MiB\"   # memory|-Xmx384m"})
    void shouldStartNoSecondJvmForAPlainSize(String size, String expected) throws Exception {
        Path config = write("config.yaml", "limits:\r\n  memory: " + size + "\r\n");
        assertThat(heapOption("--config", config.toString())).isEqualTo(expected);
        assertThat(root.resolve("java/bin/java.asked")).doesNotExist();
    }

    private String heapOption(String... arguments) throws Exception {
        List<String> command =
                new ArrayList<>(List.of(root.resolve("dist/bin/raftkv-agent").toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder launcher = new ProcessBuilder(command).redirectErrorStream(true);
        launcher.environment().keySet().removeIf(name -> name.startsWith("RAFTKV_") || name.equals("JAVA_OPTS"));
        launcher.environment().putAll(Map.of("JAVA_HOME", root.resolve("java").toString(), "SIZE", "768MiB"));
        Process process = launcher.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.strip();
    }

    private void executable(String file, String content) throws IOException {
        assertThat(write(file, content).toFile().setExecutable(true)).isTrue();
    }

    private Path write(String file, String content) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.getParent());
        return Files.writeString(path, content);
    }
}
