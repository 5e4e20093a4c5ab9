package io.raftkv.ctl.feature.report;

import static io.raftkv.ctl.feature.report.ClusterReportFixture.NOW;
import static io.raftkv.ctl.feature.report.ClusterReportFixture.daysAgo;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class HtmlReportRendererTest {
    private final ClusterReportFixture cluster = new ClusterReportFixture();

    private static List<String> lines(String html, String plot) {
        int start = html.indexOf("<b>" + plot + "</b>");
        return Pattern.compile("class=\"line\" d=\"([^\"]*)\"")
                .matcher(html.substring(start, html.indexOf("</figure>", start)))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @Test
    void shouldDownsampleTwoYearsPreservingPeaksAndGaps() throws IOException {
        cluster.age = Duration.ofDays(730);
        cluster.period = cluster.age;
        Instant hour = HistoryResolution.HOUR.startOf(daysAgo(400));
        cluster.statsEditor = (node, time, stats) -> {
            stats.put(HistoryMetric.CPU_PERCENT, time.equals(hour) && node.equals("node1") ? 200L : 10L);
            if (time.equals(hour) && node.equals("node2")) {
                stats.clear();
            }
        };

        String html = cluster.html();

        List<String> nodes = lines(html, "CPU usage");
        assertThat(html.length()).isLessThan(200_000);
        assertThat(nodes.get(0)).as("touches the top").containsOnlyOnce(" 0.0");
        // Each M starts a segment of an SVG path, so node2's gap splits its line in two.
        assertThat(nodes).extracting(line -> line.split("M").length - 1).containsExactly(1, 2, 1);
    }

    @Test
    void shouldLoadNoExternalResourcesAndEscapeNames() throws IOException {
        cluster.tokens = PartialResult.of(List.of(ClusterReportFixture.token("<script>\"%s&", 360, 5)));
        cluster.requests.add(new ReportedAuditEntry(daysAgo(1), "<img src=x>", "<u>", "POST /admin/snapshot", true, 0));
        cluster.event("node1", daysAgo(3), HistoryEvent.STARTED, "version", "1");
        cluster.event("node1", daysAgo(1), HistoryEvent.STARTED, "version", "</title><script>");

        assertThat(cluster.html())
                .contains("&lt;script&gt;&quot;%s&amp;", "&lt;img src=x&gt;", "&lt;/title&gt;")
                .doesNotContain("<script", "<img", "<link", "url(", "://", "NaN", "Infinity");
    }

    @Test
    void shouldExplainMissingPlots() throws IOException {
        ClusterReportFixture.NODES.forEach(node -> cluster.historyErrors.put(node, "the node is down"));

        assertThat(cluster.html())
                .contains("node1, node2, node3: the node is down")
                .doesNotContain("<svg");
    }

    @Test
    void shouldLabelTimeAxisInLocalTimeZone() {
        ZoneId berlin = ZoneId.of("Europe/Berlin");
        Instant beforeSummerTime = Instant.parse("2026-03-28T22:30:00Z");

        assertThat(new TimeAxis(beforeSummerTime, beforeSummerTime.plusSeconds(4 * 3600), berlin)
                        .ticks()
                        .values())
                .containsExactly("29 Mar", "01:00", "03:00", "04:00");
        for (Duration length = Duration.ofMinutes(3);
                length.toDays() < 1100;
                length = length.plus(length.dividedBy(4))) {
            assertThat(new TimeAxis(NOW.minus(length), NOW, berlin).ticks())
                    .as("%s", length)
                    .hasSizeBetween(2, 6);
        }
    }
}
