package io.raftkv.ctl.feature.runbook;

/**
 * One built-in runbook page.
 *
 * @param about the page's purpose, or an alert's severity
 */
record RunbookPage(String name, String about, String file) {
    String text() {
        return RunbookPages.read(file).orElseThrow();
    }
}
