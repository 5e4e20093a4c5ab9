package io.raftkv.ctl.review;

import io.raftkv.ctl.cli.RootCommand.ProgramVersion;
import io.raftkv.ctl.review.Chore.Cadence;
import io.raftkv.ctl.review.Item.Verdict;
import io.raftkv.ctl.review.Plot.Mark;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The report as one HTML file that loads nothing and runs nothing. */
final class Page {
    private static final int EVENTS_MAX = 30;

    private final Review review;
    private final Facts facts;
    private final StringBuilder html = new StringBuilder();

    private Page(Review review, Facts facts) {
        this.review = review;
        this.facts = facts;
    }

    static String of(Review review, Facts facts) throws IOException {
        Page page = new Page(review, facts);
        page.head();
        page.summary();
        Stream.of(Cadence.values()).forEach(page::list);
        List<Happening> happenings = facts.happenings(facts.period().since());
        page.plots(happenings);
        page.events(happenings);
        page.add(
                "<footer>Made by raftkvctl %s. Trends compare with the equally long time before.</footer>\n</body></html>",
                ProgramVersion.text());
        return page.html.toString();
    }

    /** @param texts take the place of each {@code %s}, and stay text */
    private void add(String markup, Object... texts) {
        html.append(Html.format(
                        markup,
                        Stream.of(texts).map(text -> Html.text(text.toString())).toArray()))
                .append('\n');
    }

    private void head() throws IOException {
        add("""
                <!DOCTYPE html>
                <html lang="en"><head><meta charset="utf-8">
                <meta name="viewport" content="width=device-width, initial-scale=1">
                <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
                <title>%s: %s</title><style>""", review.cluster(), review.headline());
        try (InputStream style = Page.class.getResourceAsStream("report.css")) {
            html.append(new String(style.readAllBytes(), StandardCharsets.UTF_8));
        }
        add(
                "</style></head><body>\n<header><h1>Maintenance of %s</h1><p class=\"faint\">%s</p></header>",
                review.cluster(), review.period(facts.zone()));
    }

    private void summary() {
        add("<div class=\"card summary %s\"><b>%s</b>", review.tone(), review.headline());
        links("To do", Verdict.DUE);
        links("Not fully seen", Verdict.UNKNOWN);
        links("Worth knowing", Verdict.NOTE);
        add(
                "<p class=\"faint\">%s of %s items are good. <a href=\"#history\">To the plots</a></p></div>",
                review.with(Verdict.GOOD).size(), review.items().size());
    }

    private void links(String label, Verdict verdict) {
        List<Item> items = review.with(verdict);
        if (!items.isEmpty()) {
            html.append(items.stream()
                    .map(item -> "<a href=\"#" + item.id() + "\">" + item.title() + "</a>")
                    .collect(Collectors.joining(", ", "<p>" + label + ": ", "</p>\n")));
        }
    }

    private void list(Cadence cadence) {
        add("<h2>%s</h2><section class=\"card\">", cadence.title());
        review.of(cadence).forEach(this::item);
        add("</section>");
    }

    private void item(Item item) {
        add(
                "<article class=\"item %1$s\" id=\"%2$s\"><span class=\"verdict\">%1$s</span><h3>%3$s</h3><div>",
                item.verdict(), item.id(), item.title());
        item.reasons().forEach(reason -> add("<p class=\"reason\">%s</p>", reason));
        if (item.figure() != null) {
            add("<p>%s</p>", item.figure());
        }
        if (item.trend() != null) {
            add("<p class=\"faint\">Trend: %s</p>", item.trend());
        }
        if (item.next() != null) {
            add("<p class=\"faint\">Next: %s</p>", item.next());
        }
        item.notSeen().forEach(gap -> add("<p class=\"reason unknown\">Not seen: %s</p>", gap));
        if (!item.actions().isEmpty()) {
            add("<p class=\"actions\">");
            item.actions().forEach(action -> add("<code>%s</code>", action));
            add("</p>");
        }
        if (item.needsPage()) {
            add("<p class=\"faint\">More: <code>raftkvctl runbook show %s</code></p>", item.page());
        }
        add("</div></article>");
    }

    private void plots(List<Happening> happenings) {
        add("<h2 id=\"history\">History</h2>");
        facts.pasts().gaps().forEach(gap -> add("<p class=\"reason unknown\">Not seen: %s</p>", gap));
        if (facts.current().isEmpty()) {
            add("<p class=\"faint\">There is no history of this period.</p>");
            return;
        }
        add("""
                <p class="faint">Lines keep the peaks, and have a gap where nothing ran or nothing was measured.<br>
                <span class="trouble">●</span> trouble &ensp; ○ a start or a new leader</p><div class="plots">""");
        html.append(new Plots(facts)
                .html(happenings.stream()
                        .map(each -> new Mark(each.time(), each.isTrouble(), each.words()))
                        .toList()));
        add("</div>");
    }

    /** Where there are too many, trouble is kept before the rest, and the newer before the older. */
    private void events(List<Happening> happenings) {
        if (happenings.isEmpty()) {
            return;
        }
        add("<h2>Events</h2><section class=\"card events\">");
        happenings.stream()
                .sorted(Comparator.comparing(Happening::isTrouble)
                        .thenComparing(Happening::time)
                        .reversed())
                .limit(EVENTS_MAX)
                .sorted(Comparator.comparing(Happening::time))
                .forEach(each -> add(
                        "<p><span class=\"%s\">%s</span><time>%s</time><span>%s</span></p>",
                        each.isTrouble() ? "trouble" : "change",
                        each.isTrouble() ? "●" : "○",
                        facts.minute(each.time()),
                        each.words()));
        if (happenings.size() > EVENTS_MAX) {
            add(
                    "<div class=\"faint\">%s more: <code>raftkvctl timeline --since %s</code></div>",
                    Words.number(happenings.size() - EVENTS_MAX), review.since());
        }
        add("</section>");
    }
}
