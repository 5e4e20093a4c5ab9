package io.raftkv.it.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.http.RawClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests every combination of precondition, key state and method against an independent model of RFC 9110, sections
 * 13.1.1 and 13.1.2.
 */
abstract class ConditionsContract {
    /** Header values, in which {@code R} represents the key's revision and {@code S} the preceding revision. */
    private static final List<String> HEADERS = List.of(
            "*",
            "\"R\"",
            "\"S\"",
            "\"0\"",
            "W/\"R\"",
            "\"S\", \"R\"",
            "\"S\",W/\"R\"",
            "\"0R\"",
            "\"+R\"",
            "\"R \"",
            "\"\"",
            "\"x\"",
            "\"99999999999999999999\"",
            "\"-1\"",
            ",,\"R\" ,",
            "\"R\",\"R\"");
    /** A representative subset for requests that have both headers. */
    private static final List<String> PAIRED = List.of("*", "\"R\"", "\"S\"", "W/\"R\"", "\"S\", \"R\"");

    private static final List<String> MALFORMED = List.of(
            "R",
            "\"R",
            "R\"",
            "'R'",
            "W/R",
            "w/\"R\"",
            "W/ \"R\"",
            "\"R\"\"S\"",
            "\"R\";",
            "*, \"R\"",
            "\"R\", *",
            "**",
            ",",
            "W/*",
            "\"R\" \"S\"");

    @RegisterExtension
    static final SharedAgents AGENTS = new SharedAgents();

    private enum State {
        ABSENT,
        PRESENT,
        DELETED
    }

    @ParameterizedTest
    @EnumSource
    void shouldEvaluateEveryConditionPerRfc9110(TargetRole targetRole) throws IOException {
        List<String[]> cases = new ArrayList<>();
        for (String value : HEADERS) {
            cases.add(new String[] {value, null});
            cases.add(new String[] {null, value});
        }
        for (String first : PAIRED) {
            for (String second : PAIRED) {
                cases.add(new String[] {first, second});
            }
        }
        try (ApiClient client = AGENTS.client(targetRole)) {
            TestKey testKey = new TestKey(client, "conditions-" + targetRole);
            for (State state : State.values()) {
                for (String[] headers : cases) {
                    for (String method : List.of("GET", "HEAD", "PUT", "DELETE")) {
                        verify(testKey, state, method, headers[0], headers[1]);
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectMalformedTagListWithoutWriting(TargetRole targetRole) throws IOException {
        try (ApiClient client = AGENTS.client(targetRole)) {
            long revision = client.putAndGetRevision("malformed-" + targetRole, "kept");
            long before = client.stateRevision();
            for (String value : MALFORMED) {
                for (String header : List.of("If-Match: ", "If-None-Match: ")) {
                    String line =
                            header + value.replace("R", Long.toString(revision)).replace("S", "1");
                    for (String method : List.of("GET", "PUT", "DELETE")) {
                        RawClient.Answer response = client.request(
                                method,
                                "/keys/malformed-" + targetRole,
                                method.equals("PUT") ? new byte[1] : null,
                                line);
                        assertThat(response.status()).as("%s %s", method, line).isEqualTo(400);
                        assertThat(response.text()).contains(header.substring(0, header.indexOf(':')));
                    }
                }
            }
            assertThat(client.stateRevision()).isEqualTo(before);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldCombineRepeatedHeadersIntoOneList(TargetRole targetRole) throws IOException {
        try (ApiClient client = AGENTS.client(targetRole)) {
            String key = "twice-" + targetRole;
            long revision = client.putAndGetRevision(key, "first");
            RawClient.Answer written = client.put(key, "second", "If-Match: \"1\"", "If-Match: \"" + revision + "\"");
            assertThat(written.status()).as(written.text()).isEqualTo(201);
            assertThat(client.put(key, "third", "If-Match: \"1\"", "If-Match: \"" + revision + "\"")
                            .status())
                    .isEqualTo(412);
            assertThat(client.get("/keys/" + key).text()).isEqualTo("second");
        }
    }

    private static void verify(TestKey testKey, State state, String method, String ifMatch, String ifNoneMatch)
            throws IOException {
        testKey.ensureState(state);
        long revision = testKey.revision;
        List<String> lines = new ArrayList<>();
        if (ifMatch != null) {
            lines.add("If-Match: " + testKey.substituteRevisions(ifMatch));
        }
        if (ifNoneMatch != null) {
            lines.add("If-None-Match: " + testKey.substituteRevisions(ifNoneMatch));
        }
        String description = describe(state, method, lines);
        boolean write = method.equals("PUT") || method.equals("DELETE");
        long before = testKey.client.stateRevision();
        RawClient.Answer response = testKey.client.request(
                method,
                "/keys/" + testKey.key,
                method.equals("PUT") ? "new".getBytes() : null,
                lines.toArray(String[]::new));
        long after = testKey.client.stateRevision();
        int expected = expectedStatus(method, revision, ifMatch, ifNoneMatch, write);
        assertThat(response.status()).as("%s: %s", description, response.text()).isEqualTo(expected);
        if (expected == 412) {
            if (!method.equals("HEAD")) {
                assertThat(response.code()).as(description).isEqualTo("CONDITION_FAILED");
                assertThat(response.json().path("revision").asLong(-1))
                        .as(description)
                        .isEqualTo(revision);
            }
            assertThat(response.header("ETag"))
                    .as(description)
                    .isEqualTo(revision == 0 ? null : "\"" + revision + "\"");
        }
        if (expected == 201) {
            assertThat(ApiClient.revision(response)).as(description).isEqualTo(before + 1);
        }
        boolean changed = expected == 201 || expected == 204 && revision != 0;
        assertThat(after).as("changes after %s", description).isEqualTo(changed ? before + 1 : before);
        testKey.recordResult(changed, expected == 201 ? ApiClient.revision(response) : 0);
    }

    private static String describe(State state, String method, List<String> lines) {
        return method + " of a key that is " + state + " with " + lines;
    }

    /**
     * Evaluates If-Match and then If-None-Match, as the RFC requires. Reading an absent key returns 404, unless
     * If-Match fails first.
     */
    private static int expectedStatus(String method, long revision, String ifMatch, String ifNoneMatch, boolean write) {
        if (ifMatch != null && !(revision != 0 && (ifMatch.equals("*") || matchesStrongly(ifMatch)))) {
            return 412;
        }
        if (revision == 0 && !write) {
            return 404;
        }
        if (ifNoneMatch != null && revision != 0 && (ifNoneMatch.equals("*") || matchesWeakly(ifNoneMatch))) {
            return write ? 412 : 304;
        }
        return method.equals("PUT") ? 201 : method.equals("DELETE") ? 204 : 200;
    }

    private static boolean matchesStrongly(String header) {
        return List.of(header.split(",")).stream().anyMatch(tag -> tag.trim().equals("\"R\""));
    }

    private static boolean matchesWeakly(String header) {
        return List.of(header.split(",")).stream()
                .anyMatch(tag -> tag.trim().equals("\"R\"") || tag.trim().equals("W/\"R\""));
    }

    /** The key under test. A new key is created only if the current key is not in the required state. */
    private static final class TestKey {
        private final ApiClient client;
        private final String prefix;
        private int count;
        private String key;
        private State state;
        private long revision;
        private long last = 1;

        TestKey(ApiClient client, String prefix) {
            this.client = client;
            this.prefix = prefix;
        }

        void ensureState(State wanted) throws IOException {
            if (state == wanted) {
                return;
            }
            key = prefix + "-" + count++;
            revision = 0;
            if (wanted != State.ABSENT) {
                last = client.putAndGetRevision(key, "before");
                revision = client.putAndGetRevision(key, "old");
            }
            if (wanted == State.DELETED) {
                last = revision;
                assertThat(client.delete(key).status()).isEqualTo(204);
                revision = 0;
            }
            state = wanted;
        }

        void recordResult(boolean changed, long newRevision) {
            if (changed) {
                last = revision == 0 ? last : revision;
                revision = newRevision;
                state = newRevision == 0 ? State.DELETED : state == State.PRESENT ? State.PRESENT : null;
            }
        }

        /** Substitutes the revisions. If the key is absent, R is a former revision of this key or of another key. */
        String substituteRevisions(String header) {
            long now = revision != 0 ? revision : last;
            return header.replace("R", Long.toString(now)).replace("S", Long.toString(now - 1));
        }
    }
}
