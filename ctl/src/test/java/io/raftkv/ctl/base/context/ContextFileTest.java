package io.raftkv.ctl.base.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a hand-written context file is read as written, and that commands change only the affected lines. */
final class ContextFileTest {
    private static final String TEXT = """
        # our clusters
        apiVersion: raftkvctl/v1
        current_context: prod  # never test
        contexts:
          # in Zürich
          - name: prod
            endpoints: [http://a:8080]   # the old one
            protected: yes

          # for a while
          - name: trial
            endpoints:
              - http://b:8080
        # the end
        """;

    @TempDir
    private Path home;

    private CtlRun run(Path file, String... arguments) {
        String[] all = new String[arguments.length + 2];
        System.arraycopy(arguments, 0, all, 0, arguments.length);
        all[arguments.length] = "--config";
        all[arguments.length + 1] = file.toString();
        return CtlRun.with(home).run(all);
    }

    private Path file(String text) throws IOException {
        return Files.writeString(home.resolve("contexts.yaml"), text);
    }

    @Test
    void shouldPreserveNumericLookingNames() throws Exception {
        Path file = Path.of(ContextFileTest.class
                .getResource("/inputs/08-context-numbers.yaml")
                .toURI());

        assertThat(run(file, "context", "show", "prod", "-o", "json").out())
                .contains("\"id\" : \"010\"")
                .contains("\"ssh\" : \"1.10\"");
    }

    @Test
    void shouldRejectDuplicateKey() throws Exception {
        String twice = "contexts:\n- name: a\n  endpoints: [a]\ncontexts:\n- name: b\n  endpoints: [b]\n";

        CtlRun run = run(file(twice), "context", "add", "c", "--endpoints", "c");

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("contexts.yaml: line 4: found duplicate key contexts");
        assertThat(home.resolve("contexts.yaml")).hasContent(twice);
    }

    @Test
    void shouldFollowAliasesAndMerges() {
        String text = """
                contexts:
                - &first {name: a, endpoints: [a], protected: yes, token_file: /a}
                - &second {name: b, endpoints: [b], token_file: /b}
                - {token_file: ~, <<: [*second, *first], name: c}
                """;

        Context merged = ContextYamlCodec.parse(home, text).context("c").orElseThrow();

        assertThat(merged.endpoints()).containsExactly("b");
        assertThat(merged.isProtected()).isTrue();
        assertThat(merged.tokenFile()).isEmpty();
    }

    @Test
    void shouldRejectRecursiveAliasesAndUnknownTags() throws Exception {
        assertThat(run(file("contexts: &all [*all]"), "context", "list").err())
                .contains("line 1: &all contains itself");
        assertThat(run(file("contexts: !mine []"), "context", "list").err()).contains("line 1: unknown tag !mine");
    }

    @Test
    void shouldRejectDuplicateContextAndNodeNames() throws Exception {
        String twice = "contexts:\n- {name: a, endpoints: [a]}\n- {name: a, endpoints: [b]}\n";

        CtlRun run = run(file(twice), "context", "add", "a", "--endpoints", "c", "--replace");

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("contexts.yaml: two of the contexts have the name 'a'");
        assertThat(home.resolve("contexts.yaml")).hasContent(twice);
        assertThat(run(file(""), "context", "add", "a", "--node", "id=n,http=a", "--node", "id=n,http=b")
                        .err())
                .contains("context a has two nodes 'n'");
    }

    @Test
    void shouldEditOnlyAffectedLines() throws Exception {
        Path file = file(TEXT);

        run(file, "context", "add", "new", "--endpoints", "http://c:8080");
        run(file, "context", "use", "new");
        run(file, "context", "remove", "trial");

        assertThat(Files.readString(file))
                .isEqualTo(TEXT.replace("current_context: prod", "current_context: new")
                        .replace(
                                "  - name: trial\n    endpoints:\n      - http://b:8080\n",
                                "  - name: new\n    endpoints:\n    - http://c:8080\n"));
    }

    @Test
    void shouldKeepCommentsWhereItCannotKeepTheLayout() throws Exception {
        Path file = file("contexts: [ # ours\n  {name: a, endpoints: 'http://a:8080, b'} ] # the end\n");

        assertThat(run(file, "context", "add", "c", "--endpoints", "c").code()).isEqualTo(ExitCode.OK);

        assertThat(Files.readString(file)).startsWith("# ours\n# the end\napiVersion: ");
        assertThat(run(file, "context", "list", "-o", "name").outLines()).containsExactly("a", "c");
        assertThat(run(file, "context", "show", "a").out()).contains("http://a:8080, b\n");
    }

    @Test
    void shouldAcceptUppercaseClusterId() throws Exception {
        Path file = file("");
        run(file, "context", "add", "a", "--endpoints", "a", "--cluster-id", "7F3A0000-0000-4000-8000-00000000000B");

        assertThat(run(file, "context", "show").out()).contains("7f3a0000-0000-4000-8000-00000000000b");
    }

    @Test
    void shouldPreserveSymlinkAndFileMode() throws Exception {
        Path file = file(TEXT);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        Path link = Files.createSymbolicLink(home.resolve("link.yaml"), file);

        assertThat(run(link, "context", "use", "trial").code()).isEqualTo(ExitCode.OK);

        assertThat(link).isSymbolicLink();
        assertThat(Files.readString(file)).contains("current_context: trial");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r-----");
    }

    @Test
    void shouldReportNoBreakSpace() {
        assertThatThrownBy(() -> ContextYamlCodec.parse(Path.of("config.yaml"), "contexts:\n- name:\u00A0prod\n"))
                .hasMessageContaining("line 2, column 8 contains U+00A0 NO-BREAK SPACE");
    }
}
