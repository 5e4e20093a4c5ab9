package io.raftkv.ctl.feature.runbook;

/** @param about what it is for; for an alert its severity */
record RunbookPage(String name, String about, String file) {
    String text() {
        return RunbookPages.read(file).orElseThrow();
    }
}
