package io.raftkv.ctl.feature.runbook;

import io.raftkv.ctl.base.output.CtlException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Provides the runbook pages that the runbooks' index and the table of alerts list. Each page is named after its file. */
final class RunbookPages {
    /** Matches a link to a runbook in the index. The link text is the page's purpose. */
    private static final Pattern RUNBOOK_LINK =
            Pattern.compile("(?m)^- \\[(?<purpose>[^]]+)]\\((?<name>[\\w-]+)\\.md\\)");

    private static final Pattern ALERT_ROW = Pattern.compile("(?m)^\\| \\[(?<name>\\w+)].* \\| (?<severity>P\\d) \\|$");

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
        String wanted = name.replaceFirst(".*/", "").replaceFirst("\\.md$", "");

        return all().stream()
                .filter(page -> page.name().equalsIgnoreCase(wanted))
                .findFirst()
                .orElseThrow(() ->
                        CtlException.notFound("there is no runbook page '" + name + "'", "raftkvctl runbook list"));
    }
}
