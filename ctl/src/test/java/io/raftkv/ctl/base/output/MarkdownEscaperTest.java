package io.raftkv.ctl.base.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class MarkdownEscaperTest {
    @Test
    void shouldEscapeMarkdownSyntax() {
        assertThat(MarkdownEscaper.escape("<b>*a*</b> [x](http://y) `c` _d_ NO_LEADER\n"))
                .isEqualTo("\\<b\\>\\*a\\*\\</b\\> \\[x\\](http\\://y) \\`c\\` \\_d\\_ NO_LEADER\\\\n");
        assertThat(MarkdownEscaper.escape("    - a")).isEqualTo("\\- a");
        assertThat(MarkdownEscaper.escape("1. a")).isEqualTo("1\\. a");
        assertThat(MarkdownEscaper.escape("1.2.0")).isEqualTo("1.2.0");
    }

    @Test
    void shouldRenderEveryPartOfAReport() {
        Table table = Table.of(Column.left("KEY"), Column.left("ID").wide(), Column.right("SIZE"))
                .row("a|b", 1, 2);
        CommandReport report = CommandReport.of("Any", List.of())
                .heading(1, "Keys")
                .line()
                .table(table)
                .item("one")
                .item("two")
                .wrappedLine(0, "The ", "end.");

        assertThat(String.join("\n", report.markdown())).isEqualTo("""
                # Keys

                | KEY | SIZE |
                | --- | --: |
                | a\\|b | 2 |

                - one
                - two

                The end.""");
    }
}
