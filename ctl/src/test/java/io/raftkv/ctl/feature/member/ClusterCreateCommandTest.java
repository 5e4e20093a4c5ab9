package io.raftkv.ctl.feature.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.testing.CtlRun;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterCreateCommandTest {
    @ParameterizedTest
    @CsvSource({
        "kv1.example.com kv2.example.com, kv1 kv2",
        "kv.fra.example.com kv.ams.example.com kv, kv.fra kv.ams kv",
        "10.0.0.1 kv.fra [::1], node1 kv node3"
    })
    void shouldDeriveNodeIdsFromShortestDistinctHostNames(String names, String ids) {
        assertThat(HostClusterProvisioner.ids(List.of(names.split(" ")))).containsExactly(ids.split(" "));
    }

    @Test
    void shouldRejectDuplicateHost() {
        assertThatThrownBy(() -> HostClusterProvisioner.ids(List.of("kv.fra", "kv.fra")))
                .isInstanceOf(CtlException.class);
    }

    /**
     * Only a secured cluster accepts {@code --tls-name}, so the error reveals the mode before any host is contacted.
     */
    @ParameterizedTest
    @CsvSource({
        "true, --dry-run, true",
        "true, --yes, true",
        "true, --no-input, true",
        "true, --access=unsecured, false",
        "false, --dry-run, true",
        "false, --access=secured, true"
    })
    void shouldSecureClusterUnlessAskedNotTo(boolean terminal, String option, boolean secured, @TempDir Path home) {
        CtlRun.Setup setup = terminal ? CtlRun.with(home).terminal() : CtlRun.with(home);
        String missing = home.resolve("agent.deb").toString();

        CtlRun run = setup.run(
                "cluster", "create", "localhost", "--name=prod", "--package", missing, "--tls-name=kv.test", option);

        assertThat(run.err()).contains(secured ? missing : "--tls-name requires a secured cluster");
    }

    @Test
    void shouldOfferOnlyTheCurrentAccessModes(@TempDir Path home) {
        CtlRun.Setup setup = CtlRun.with(home);

        assertThat(setup.run("cluster", "create", "--access=ajar").err())
                .contains("'ajar' is not one of secured, unsecured")
                .doesNotContain("closed");
        assertThat(setup.run("cluster", "create", "--help").out())
                .contains("unsecured")
                .doesNotContain("closed");
    }
}
