package io.raftkv.ctl.lab.container;

import static io.raftkv.ctl.lab.container.ContainerHost.runbook;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the examples with Docker Compose and with a Kubernetes API server. */
@Tag("release-containers")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class LabContainerExamplesIT {
    private static final String COMPOSE = "docker() { docker-compose --progress quiet \"${@:2}\"; }\n";

    @TempDir
    Path home;

    @Test
    void shouldCreateRestoreAndUpgradeWithCompose() throws Exception {
        try (ContainerHost host = new ContainerHost(home, "compose", ContainerHost.KUBERNETES_PROGRAMS)) {
            host.buildImage();
            host.buildNextImage();
            host.require("podman system service --time 0 $DOCKER_HOST >~/service.log 2>&1 &");
            host.await("test -S /run/podman.sock");
            // Any UID and GID must work, even on new volumes.
            host.require("sed -i 's/^  read_only: true/&\\n  user: \"1234:5678\"/' compose.yaml");

            host.require(COMPOSE + runbook("Create a cluster with Compose"));
            host.require("podman healthcheck run raftkv-raftkv-0-1");
            assertThat(host.require("podman port --all | grep -e '->'").lines())
                    .hasSize(3)
                    .allMatch(port -> port.contains("-> 127.0.0.1:"));
            host.await(COMPOSE + "ctl backup verify latest");
            host.require(COMPOSE + """
    curl --fail --request PUT --data good http://127.0.0.1:8081/keys/word
    docker compose stop backup # Uploads the last changes.
    ctl kv put word bad
    """);
            host.require(COMPOSE + runbook("Restore a backup") + "docker compose start backup");
            host.await(COMPOSE + "ctl backup status");
            host.require(COMPOSE + runbook("Upgrade"));

            assertThat(host.require("curl --silent http://127.0.0.1:8082/keys/word"))
                    .isEqualTo("good");
            assertThat(host.require("podman exec raftkv-raftkv-0-1 printenv RELEASE"))
                    .isEqualTo("next");
        }
    }

    @Test
    void shouldCreateEveryPodUnderTheRestrictedSecurityLevel() throws Exception {
        try (ContainerHost host = new ContainerHost(home, "kubernetes", ContainerHost.KUBERNETES_PROGRAMS)) {
            host.require("start-control-plane");
            assertThat(host.run("kubectl run unrestricted --image raftkv:local").output())
                    .contains("violates PodSecurity");

            host.require("./create-secrets ~/secrets; rm ~/secrets/node.pem; ./create-secrets ~/secrets");
            assertThat(host.run("./create-secrets ~/other").output()).contains("already exist");
            host.require("kubectl apply --warnings-as-errors --filename={cluster,tools,backup,maintenance}.yaml");

            host.await("test $(kubectl get pods --output name | wc -l) = 6");
            host.require("stop_nodes");
            host.await("test $(kubectl get pods --output name | wc -l) = 3");
            host.require("start_nodes; kubectl wait --for=create pod/raftkv-2; kubectl get pvc data-raftkv-{0,1,2}");
            assertThat(host.run("on_volume raftkv-1 true").output()).contains("\"raftkv-maintenance\" already exists");
        }
    }
}
