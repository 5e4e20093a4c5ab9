package io.raftkv.ctl.feature.runbook;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Provides the runbook pages that the two indexes list. Each page is named after its file. */
final class RunbookPages {
    private static final List<String> INDEXES = List.of("README.md", "alerts/README.md");
    /** Matches an index row with a page's purpose and link. */
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| ([^|\\[]*?)(?: \\| )?\\[([\\w-]+)(?:\\.md)?]\\(\\2\\.md\\) \\|(.*)$");

    /** Maps the page names of earlier releases, which alerts and scripts may still use, to the current names. */
    private static final Map<String, String> RENAMED = Map.ofEntries(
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
        for (String index : INDEXES) {
            String directory = index.substring(0, index.lastIndexOf('/') + 1);
            Matcher row = ROW.matcher(RunbookPage.read(index).orElseThrow());
            while (row.find()) {
                String about = directory.isEmpty()
                        ? row.group(1)
                        : "alert, " + row.group(3).replace("|", "").strip();
                pages.add(new RunbookPage(row.group(2), about, directory + row.group(2) + ".md"));
            }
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
