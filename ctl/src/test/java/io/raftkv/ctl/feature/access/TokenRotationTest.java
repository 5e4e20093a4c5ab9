package io.raftkv.ctl.feature.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Verbosity;
import io.raftkv.ctl.cli.ExtensionRegistry;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a rotation keeps a token's TTL. The token {@code app} has a TTL of one hour, half of which has passed. */
final class TokenRotationTest {
    private static final Duration TTL = Duration.ofHours(1);

    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void createToken() throws IOException {
        cluster = FakeCluster.of(1);
        long since = System.currentTimeMillis() - TTL.toMillis() / 2;
        cluster.tokens().add("app", since, since + TTL.toMillis());
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void shouldKeepTheTtlThroughRepeatedRotationsDespiteAClockOffset() {
        for (int i = 0; i < 3; i++) {
            run(ExitCode.OK, "token rotate app");

            assertThat(cluster.tokens().remaining("app")).isBetween(TTL.minusMinutes(1), TTL);
        }
    }

    @Test
    void shouldChangeTheTtlOnlyOnRequest() {
        run(ExitCode.OK, "token rotate app --expires never");
        run(ExitCode.OK, "token rotate app");

        assertThat(cluster.tokens().get("app").expiresMs()).isNull();
        run(ExitCode.NOT_FOUND, "token rotate other --dry-run");
    }

    @Test
    void shouldKeepTheTtlInAnOffboarding() throws IOException {
        PrintStream discarded = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        Console console = new Console(InputStream.nullInputStream(), discarded, discarded, false, false, false);
        Output output = new Output(console, OutputFormat.TABLE, Verbosity.NORMAL, false);
        try (Invocation invocation =
                new Invocation(ExtensionRegistry.EMPTY, new GlobalOptions(), Map.of("HOME", home.toString()), output)) {
            invocation
                    .contextStore()
                    .writable()
                    .with(Context.of("prod", List.of(cluster.endpoints())))
                    .save();
            invocation.reloadContext();
            TokenOrigins origins = new TokenOrigins(invocation.client().tokens(true));
            OffboardingState state = OffboardingState.begin("c", 1, Set.of(), origins);
            state.names().add("bob");
            OffboardingDirectory directory = new OffboardingDirectory(Files.createDirectory(home.resolve("bob")));

            List<OffboardingTask> tasks =
                    new TokenOffboarding(invocation, state, directory, TTL).tasks(origins, "node1");
            tasks.get(tasks.size() - 1).action().run(); // the first task is the operator's login

            assertThat(directory.tokenFile("app")).exists();
            assertThat(cluster.tokens().remaining("app")).isBetween(TTL.minusMinutes(1), TTL);
        }
    }

    private void run(ExitCode expected, String line) {
        CtlRun run = CtlRun.with(home).endpoints(cluster.endpoints()).run(line.split(" "));
        assertThat(run.code()).as(run.err()).isEqualTo(expected);
    }
}
