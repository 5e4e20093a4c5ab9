package io.raftkv.it;

import io.raftkv.it.cluster.OperatorShell;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The expected result of a runbook code block.
 *
 * @param exit the exit code of the last command
 * @param json jq filters that must all be true for the output
 * @param some patterns that must each be found in at least one line
 * @param lines patterns that must match the nonblank lines one to one, in order
 */
record RunbookExpectation(int exit, List<String> json, List<String> some, List<String> lines) {
    static RunbookExpectation of(Map<?, ?> entry) {
        RunbookYaml.requireKeys(entry, "exit", "json", "some", "lines");
        RunbookExpectation expectation = new RunbookExpectation(
                entry.containsKey("exit") ? (Integer) entry.get("exit") : 0,
                RunbookYaml.texts(entry, "json"),
                RunbookYaml.texts(entry, "some"),
                RunbookYaml.texts(entry, "lines"));
        if (expectation.exit == 0
                && expectation.json.isEmpty()
                && expectation.some.isEmpty()
                && expectation.lines.isEmpty()) {
            throw new IllegalArgumentException("the expectation checks nothing");
        }
        return expectation;
    }

    /** Returns the differences between the result and this expectation, or an empty list if there are none. */
    List<String> findings(OperatorShell.Result result) {
        List<String> findings = new ArrayList<>();
        if (result.exit() != exit) {
            findings.add("exit code is " + result.exit() + ", expected " + exit);
        }
        json.stream()
                .filter(filter -> !isTrue(filter, result.output()))
                .forEach(filter -> findings.add("jq filter is not true: " + filter));
        List<String> printed =
                result.output().lines().filter(line -> !line.isBlank()).toList();
        some.stream()
                .map(Pattern::compile)
                .filter(pattern ->
                        printed.stream().noneMatch(line -> pattern.matcher(line).find()))
                .forEach(pattern -> findings.add("no line matches: " + pattern));
        if (!lines.isEmpty()) {
            compareLines(printed, findings);
        }
        return findings;
    }

    private void compareLines(List<String> printed, List<String> findings) {
        if (printed.size() != lines.size()) {
            findings.add(printed.size() + " lines, expected " + lines.size());
            return;
        }
        for (int i = 0; i < lines.size(); i++) {
            if (!printed.get(i).matches(lines.get(i))) {
                findings.add("line " + (i + 1) + " does not match: " + lines.get(i));
            }
        }
    }

    private static boolean isTrue(String filter, String output) {
        try {
            Process jq = new ProcessBuilder("jq", "-e", filter)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try (OutputStream input = jq.getOutputStream()) {
                input.write(output.getBytes(StandardCharsets.UTF_8));
            } catch (IOException brokenPipe) {
                // jq has stopped reading. Its exit code still reports the result.
            }
            return jq.waitFor() == 0;
        } catch (IOException e) {
            throw new AssertionError("jq cannot be run: packaging/prerequisites test", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
