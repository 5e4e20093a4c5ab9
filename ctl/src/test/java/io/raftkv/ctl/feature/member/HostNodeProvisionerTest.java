package io.raftkv.ctl.feature.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.feature.member.HostNodeProvisioner.NodeVariables;
import org.junit.jupiter.api.Test;

final class HostNodeProvisionerTest {
    @Test
    void shouldCopySecretsAndSharedVariablesButNotNodeSpecificOnes() {
        String copied = NodeVariables.removeFrom("""
                # Secrets of the agent
                RAFTKV_JWT_SECRET="with = and # in it"
                RAFTKV_RAFT__NODE_ID=node1
                  RAFTKV_SERVER__HTTP_ADDR=node1:8080
                RAFTKV_LOG__LEVEL=debug
                """);

        assertThat(copied).isEqualTo("""
                # Secrets of the agent
                RAFTKV_JWT_SECRET="with = and # in it"
                RAFTKV_LOG__LEVEL=debug
                """);
    }
}
