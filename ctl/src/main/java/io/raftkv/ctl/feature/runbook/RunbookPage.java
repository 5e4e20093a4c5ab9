package io.raftkv.ctl.feature.runbook;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * One built-in runbook page.
 *
 * @param about the page's purpose, or an alert's severity
 */
record RunbookPage(String name, String about, String file) {
    String text() {
        return read(file).orElseThrow();
    }

    static Optional<String> read(String file) {
        try (InputStream in = RunbookPage.class.getResourceAsStream("pages/" + file)) {
            return in == null ? Optional.empty() : Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
