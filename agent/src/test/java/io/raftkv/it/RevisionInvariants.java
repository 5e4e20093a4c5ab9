package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks revisions across restores and epochs. Revisions in the backup still identify the same values. Revisions that
 * the restore discarded match nothing and are never reused. Every new revision is higher than all revisions that
 * clients have received.
 */
final class RevisionInvariants {
    private final TreeSet<Long> issued = new TreeSet<>();
    private final Set<Long> lost = new TreeSet<>();

    /** Records a revision that a client has received and that a restore will discard. */
    void lose(long revision) {
        assertThat(issued.add(revision))
                .as("revision %s is issued only once", revision)
                .isTrue();
        lost.add(revision);
    }

    /** @param kept the keys, values and revisions at the time of the backup */
    void assertRules(TestNode node, JsonNode kept) throws IOException {
        for (JsonNode item : kept) {
            issued.add(item.path("revision").asLong());
        }
        assertLostRevisionsMatchNothing(node);
        assertKeptRevisionMatches(node, kept.get(0));
        String key = "revisions/" + node.id();
        long first = write(node, key, "If-None-Match", "*");
        assertThat(node.get("/keys/" + key).revision()).isEqualTo(first);
        assertThat(node.json("/keys?values=true&prefix=" + key)
                        .path("keys")
                        .get(0)
                        .path("revision")
                        .asLong())
                .isEqualTo(first);
        for (long revision : lost) {
            assertThat(node.get("/keys/" + key, "If-None-Match", tag(revision)).status())
                    .as("the lost revision %s does not match the new value", revision)
                    .isEqualTo(200);
        }
        write(node, key, "If-Match", tag(first));
        assertThat(node.put(key, "x", "If-Match", tag(first)).status()).isEqualTo(412);
        assertThat(node.delete(key).status()).isEqualTo(204);
    }

    private void assertLostRevisionsMatchNothing(TestNode node) throws IOException {
        TestResponse changed = node.get("/keys/changed");
        for (long revision : lost) {
            TestResponse refused = node.put("changed", "x", "If-Match", tag(revision));
            assertThat(refused.status()).as(refused.toString()).isEqualTo(412);
            assertThat(refused.code()).isEqualTo("CONDITION_FAILED");
            assertThat(refused.json().path("revision").asLong())
                    .as("the key's current revision")
                    .isEqualTo(changed.revision());
            TestResponse batch = node.post(
                    "/batch",
                    "{\"operations\":[{\"op\":\"delete\",\"key\":\"changed\"}],\"conditions\":[{\"key\":\"later/0\","
                            + "\"revision\":" + revision + "}]}");
            assertThat(batch.status()).as(batch.toString()).isEqualTo(412);
            assertThat(batch.text()).contains("conditions[0]");
            assertThat(batch.json().path("revision").asLong(-1))
                    .as("an absent key")
                    .isZero();
        }
        assertThat(node.get("/keys/changed").text()).isEqualTo(changed.text());
    }

    private static void assertKeptRevisionMatches(TestNode node, JsonNode item) throws IOException {
        String key = item.path("key").asText();
        long revision = item.path("revision").asLong();
        TestResponse read = node.get("/keys/" + key, "If-None-Match", tag(revision));
        assertThat(read.status())
                .as("a revision from before the restore still matches")
                .isEqualTo(304);
        assertThat(node.get("/keys/" + key, "If-Match", tag(revision)).text())
                .isEqualTo(item.path("value").asText());
    }

    /** Performs a write that must succeed, and returns its revision, which must exceed all earlier revisions. */
    private long write(TestNode node, String key, String header, String value) throws IOException {
        TestResponse response = node.put(key, "x", header, value);
        assertThat(response.status()).as(response.toString()).isEqualTo(201);
        assertThat(response.revision()).isGreaterThan(issued.last());
        issued.add(response.revision());
        return response.revision();
    }

    private static String tag(long revision) {
        return "\"" + revision + "\"";
    }
}
