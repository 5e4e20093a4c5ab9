package io.raftkv.it.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A start that either refuses as it should, or comes up. */
final class DamagedNodeStartup {
    private static final Duration SOON = Duration.ofSeconds(90);
    /** Documented in agent/docs/exit-codes.md. */
    private static final int NOT_STARTED = 1;

    private DamagedNodeStartup() {}

    /** @return whether the node serves; otherwise it has ended, and its last words were in order */
    static boolean serves(TestNode node, DiskDamage damage) {
        int before = node.logText().length();
        node.launch();
        boolean serves = Await.until("%s: %s starts or ends".formatted(damage, node.id()), SOON, () -> {
            if (!node.isAlive()) {
                return false;
            }
            return node.get("/ready").status() == 200 ? true : null;
        });
        if (!serves) {
            requireGoodLastWords(node, damage, node.logText().substring(before));
        }
        return serves;
    }

    private static void requireGoodLastWords(TestNode node, DiskDamage damage, String output) {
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

    /** Every key with value and revision, as this node's own state has it. */
    static String content(TestNode node) throws IOException {
        TestResponse response = node.get("/keys?values=true&limit=10000&consistency=stale");
        assertThat(response.status()).as(response.toString()).isEqualTo(200);
        return response.json().path("keys").toString();
    }
}
