package io.raftkv.it.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Starts a node with a damaged data directory, and checks that it either serves or refuses to start cleanly. */
final class DamagedNodeStartup {
    private static final Duration SOON = Duration.ofSeconds(90);
    /** Documented in agent/docs/exit-codes.md. */
    private static final int NOT_STARTED = 1;

    private DamagedNodeStartup() {}

    /** Returns true if the node serves, or false if it has exited with a well-formed refusal. */
    static boolean serves(TestNode node, DiskDamage damage) {
        int before = node.logText().length();
        node.launch();
        boolean serves = Await.until("%s: %s starts or exits".formatted(damage, node.id()), SOON, () -> {
            if (!node.isAlive()) {
                return false;
            }
            return node.get("/ready").status() == 200 ? true : null;
        });
        if (!serves) {
            requireCleanRefusal(node, damage, node.logText().substring(before));
        }
        return serves;
    }

    private static void requireCleanRefusal(TestNode node, DiskDamage damage, String output) {
        assertThat(node.awaitExit()).as("%s: %s", damage, output).isEqualTo(NOT_STARTED);
        assertThat(output)
                .as("%s: no stack trace", damage)
                .doesNotContain("\tat ")
                .doesNotContain("Exception:");
        List<String> lines = output.lines().toList();
        assertThat(lines.get(lines.size() - 1))
                .as("%s: the last line of\n%s", damage, output)
                .startsWith("raftkv-agent: refused to start: ")
                .contains("Remedy: ");
    }

    /** Returns every key with its value and revision from this node's local state. */
    static String content(TestNode node) throws IOException {
        TestResponse response = node.get("/keys?values=true&limit=10000&consistency=stale");
        assertThat(response.status()).as(response.toString()).isEqualTo(200);
        return response.json().path("keys").toString();
    }
}
