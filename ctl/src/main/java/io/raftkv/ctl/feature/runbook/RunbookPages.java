package io.raftkv.ctl.feature.runbook;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Provides the runbook pages that the runbooks' index and the table of alerts list. Each page is named after its file. */
final class RunbookPages {
    /** Matches a link to a runbook in the index. The link text is the page's purpose. */
    private static final Pattern RUNBOOK_LINK =
            Pattern.compile("(?m)^- \\[(?<purpose>[^]]+)]\\((?<name>[\\w-]+)\\.md\\)");

    private static final Pattern ALERT_ROW = Pattern.compile("(?m)^\\| \\[(?<name>\\w+)].* \\| (?<severity>P\\d) \\|$");

    /** Maps the page names of earlier releases, which alerts and scripts may still use, to the current names. */
    private static final Map<String, String> RENAMED = Map.ofEntries(
            Map.entry("p1", "incident"),
            Map.entry("p2", "incident"),
            Map.entry("p3", "incident"),
            Map.entry("p4", "incident"),
            Map.entry("unusual", "anomalies"),
            Map.entry("rehearse", "playground"),
            Map.entry("configure", "config-apply"),
            Map.entry("configuration", "config-apply"),
            Map.entry("speed", "benchmark"),
            Map.entry("config-diff", "config-apply"),
            Map.entry("lease", "interrupted"),
            Map.entry("leader-transfer", "restart"),
            Map.entry("restore-keys", "undo"));

    private RunbookPages() {}

    static List<RunbookPage> all() {
        List<RunbookPage> pages = new ArrayList<>();
        Matcher link = RUNBOOK_LINK.matcher(RunbookPage.read("README.md").orElseThrow());
        while (link.find()) {
            pages.add(new RunbookPage(link.group("name"), link.group("purpose"), link.group("name") + ".md"));
        }
        Matcher row = ALERT_ROW.matcher(RunbookPage.read("alerts/README.md").orElseThrow());
        while (row.find()) {
            String name = row.group("name");
            pages.add(new RunbookPage(name, "alert, " + row.group("severity"), "alerts/" + name + ".md"));
        }
        return pages;
    }

    /**
     * Looks up a page.
     *
     * @param name the case-insensitive name, with optional directories and {@code .md} suffix
     */
    static RunbookPage find(String name) {
        String typed = name.replaceFirst(".*/", "").replaceFirst("\\.md$", "");
        String wanted = RENAMED.getOrDefault(typed.toLowerCase(Locale.ROOT), typed);
        return all().stream()
                .filter(page -> page.name().equalsIgnoreCase(wanted))
                .findFirst()
                .orElseThrow(() -> new CtlException(
                        ExitCode.NOT_FOUND, "there is no runbook page '" + name + "'", "raftkvctl runbook list"));
    }
}
