package io.raftkv.ctl.feature.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Verbosity;
import io.raftkv.ctl.cli.ExtensionRegistry;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.FakeHosts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterLifecycleOperationTest {
    /** The host is unreachable, so the creation fails after it has started its journal. */
    @Test
    void shouldRunACreationInTheNewContextInsteadOfTheCurrentOne(@TempDir Path home) throws IOException {
        Map<String, String> environment = Map.of(
                "HOME", home.toString(), "RAFTKVCTL_SSH", FakeHosts.in(home).ssh());
        PrintStream discarded = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        Console console = new Console(InputStream.nullInputStream(), discarded, discarded, false, false, false);
        Output output = new Output(console, OutputFormat.TABLE, Verbosity.NORMAL, false);
        try (FakeCluster staging = FakeCluster.of(1);
                FakeCluster prod = FakeCluster.of(1);
                Invocation invocation =
                        new Invocation(ExtensionRegistry.EMPTY, new GlobalOptions(), environment, output)) {
            invocation
                    .contextStore()
                    .writable()
                    .with(Context.of("staging", List.of(staging.endpoints())))
                    .withCurrent("staging")
                    .save();
            MemberLocation host = new MemberLocation("node1", prod.endpoints(), "host1", null, null, false);
            AgentInstallSpec agent = new AgentInstallSpec("0a1b", "agent.deb", null, null, null, List.of());
            JoiningNode node = new JoiningNode(host, "host1:7000", null, null, false, false, false, 0, agent, null);
            MemberChangeParameters change =
                    new MemberChangeParameters("prod", null, List.of(node), List.of(), List.of());
            ClusterLifecycleOperation creation = new ClusterLifecycleOperation(invocation);

            assertThatThrownBy(() -> creation.execute(change, creation.procedure(change, "9f2c"), "9f2c", () -> {}))
                    .isInstanceOf(CtlException.class);

            assertThat(OperationRunner.store(environment).list())
                    .extracting(
                            stored -> stored.operation().orElseThrow().begun().context())
                    .containsExactly("prod");
            assertThat(staging.node(1).requests()).isEmpty();
        }
    }
}
