package io.raftkv.ctl.lab.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the guards of the Kubernetes example's shell functions against a fake {@code kubectl}. */
final class KubernetesFunctionsTest {
    private static final String KUBECTL = """
            kubectl() {
                case $* in
                    'get configmap/'*) echo raftkv-0.raftkv:8080,raftkv-1.raftkv:8080,raftkv-2.raftkv:8080 ;;
                    'get statefulset/'*) echo "$SCALE" ;;
                    'get secret raftkv-client '*) ;;
                    get*) echo value ;;
                    'exec --stdin pod/raftkv-1 '*) return 1 ;;
                    exec*) ;;
                    *) echo "kubectl $*" >&3; return 1 ;;
                esac
            }
            exec 3>&1
            NODE_TIMEOUT=0
            . "$0"
            """;

    @TempDir
    private Path home;

    @ParameterizedTest
    @ValueSource(
            strings = {"update_image raftkv:next", "restart_nodes", "stop_nodes", "start_nodes", "keep_only raftkv-0"})
    void shouldChangeNothingWhileTheStatefulSetHasUnlistedPods(String command) throws IOException {
        assertThat(run("SCALE=5; " + command))
                .isEqualTo(
                        "The StatefulSet was scaled to 5 replicas manually. Remove the extra nodes, or run: set_node_count 5\n");
    }

    @Test
    void shouldPassTheOtherNodesTokensToTheKeptNodeBeforeSettingTheirDataAside() throws IOException {
        String volumes = """
 _running_nodes() { :; }
 on_volume() {
     case $* in
         *--import*) echo "$1 imports $(tr -d '\\n')" ;;
         *'offline tokens'*) echo "noise"; echo "{$1}"; [[ $1 != raftkv-2 ]] ;;
         *) echo "$1 is set aside" ;;
     esac
 }
 """;

        assertThat(run(volumes + "SCALE=0; keep_only raftkv-0").lines())
                .containsExactly(
                        "raftkv-0 imports {raftkv-1}{raftkv-2}",
                        "Token revocations that only the other nodes have are unknown.",
                        "raftkv-1 is set aside",
                        "raftkv-2 is set aside");
    }

    @Test
    void shouldStartAllNodesAfterAScaleDown() throws IOException {
        assertThat(run("SCALE=1; start_nodes")).contains("--replicas=3");
    }

    @Test
    void shouldRespectTheDisruptionBudgetForAnUnreadyPod() throws IOException {
        assertThat(run("SCALE=3; restart_nodes raftkv-1"))
                .contains("pods/raftkv-1/eviction")
                .doesNotContain("kubectl delete");
    }

    @Test
    void shouldNotGenerateNewSecretsForAnExistingCluster() throws IOException {
        assertThat(run("export -f kubectl; \"${0%/*}/create-secrets\" wrong")).startsWith("A cluster exists");
        assertThat(home).isEmptyDirectory();
    }

    private String run(String script) throws IOException {
        Path functions =
                Path.of("../packaging/container/kubernetes/functions.sh").toAbsolutePath();
        Process shell = new ProcessBuilder("bash", "-c", KUBECTL + script, functions.toString())
                .directory(home.toFile())
                .redirectErrorStream(true)
                .start();
        return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
