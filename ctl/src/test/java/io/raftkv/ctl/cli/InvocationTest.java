package io.raftkv.ctl.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An invocation is the state of one raftkvctl run. Its first call of {@code context()} selects the context, and a
 * successor is an invocation that continues the run in another context.
 */
final class InvocationTest {
    private static final Context PROD = Context.of("prod", List.of("http://prod.invalid:8080"));
    private static final Context STAGING = Context.of("staging", List.of("http://staging.invalid:8080"));

    @TempDir
    private Path home;

    private final Map<String, String> environment = new HashMap<>();
    private final Invocation invocation =
            new Invocation(ExtensionRegistry.EMPTY, new GlobalOptions(), environment, null);

    @BeforeEach
    void selectProd() {
        environment.put("RAFTKVCTL_CONFIG", home.resolve("config.yaml").toString());
        invocation
                .contextStore()
                .writable()
                .with(PROD)
                .with(STAGING)
                .withCurrent("prod")
                .save();
    }

    @AfterEach
    void close() {
        invocation.close();
    }

    @Test
    void shouldReloadItsOwnContextAfterTheUserSelectsAnother() {
        invocation.context();
        Context moved = PROD.withEndpoints(List.of("https://prod.invalid:8080"));
        invocation.contextStore().writable().with(moved).withCurrent("staging").save();

        invocation.reloadContext();

        assertThat(invocation.context()).isEqualTo(moved);
    }

    @Test
    void shouldNotFallBackToAnotherContextAfterItsOwnIsRemoved() {
        invocation.context();
        invocation.contextStore().writable().without("prod").save();

        invocation.reloadContext();

        assertThatThrownBy(invocation::context).isInstanceOf(CtlException.class).hasMessageContaining("'prod'");
    }

    @Test
    void shouldReloadEndpointsWithoutAContextFile() {
        environment.put("RAFTKVCTL_CONFIG", home.resolve("missing.yaml").toString());
        environment.put("RAFTKVCTL_ENDPOINTS", "http://other.invalid:8080");
        Context before = invocation.context();

        invocation.reloadContext();

        assertThat(invocation.context()).isEqualTo(before);
    }

    @Test
    void shouldKeepItsContextAndOptionsWhenASuccessorHasAnother() {
        assertThat(invocation.withContext("staging").context()).isEqualTo(STAGING);
        assertThat(invocation.withRequiredContext("staging").context()).isEqualTo(STAGING);
        assertThat(invocation.withContext(STAGING).context()).isEqualTo(STAGING);

        assertThat(invocation.context()).isEqualTo(PROD);
        assertThat(invocation.globalOptions().connectionArguments()).isEmpty();
    }

    @Test
    void shouldReloadAnUnstoredContextOnceItIsSaved() {
        Invocation successor = invocation.withContext(Context.of("new", STAGING.endpoints()));
        Context saved = Context.of("new", List.of("https://new.invalid:8080"));
        invocation.contextStore().writable().with(saved).save();
        environment.put("RAFTKVCTL_ENDPOINTS", "http://other.invalid:8080");

        successor.reloadContext();

        assertThat(successor.context()).isEqualTo(saved);
    }

    @Test
    void shouldCloseEverySuccessor() {
        List<String> closed = new ArrayList<>();
        invocation.withContext(STAGING).onClose(() -> closed.add("first"));
        invocation.withContext("prod").onClose(() -> closed.add("second"));

        invocation.close();

        assertThat(closed).containsExactlyInAnyOrder("first", "second");
    }
}
