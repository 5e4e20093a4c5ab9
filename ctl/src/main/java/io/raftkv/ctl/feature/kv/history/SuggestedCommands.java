package io.raftkv.ctl.feature.kv.history;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.cli.KeyPrefixResolver;
import io.raftkv.ctl.service.keys.KeySelection;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Builds command lines for a selection of keys, quoted for a shell.
 *
 * @param options the options that select the cluster and the repository
 */
record SuggestedCommands(KeySelection selection, List<String> options) {
    SuggestedCommands forKey(Bytes key) {
        return new SuggestedCommands(new KeySelection(List.of(key), List.of()), options);
    }

    String undo(KeyPeriod period) {
        return undo(period.firstIndex(), period.end().index());
    }

    String undo(long firstIndex, long lastIndex) {
        return line(
                "raftkvctl kv undo",
                List.of("--since-index", Long.toString(firstIndex), "--until-index", Long.toString(lastIndex)));
    }

    String undoSince(long firstIndex) {
        return line("raftkvctl kv undo", List.of("--since-index", Long.toString(firstIndex)));
    }

    /** Returns empty if a key needs base64, which {@code restore keys} does not accept. */
    Optional<String> restoreKeys(List<String> arguments) {
        return needsBase64() ? Optional.empty() : Optional.of(line("raftkvctl restore keys", arguments));
    }

    /** Returns whether a key cannot be copied from a terminal, because it is binary or has control characters. */
    private boolean needsBase64() {
        return selection.keys().stream()
                .anyMatch(key -> !Bytes.utf8(Cell.of(key.toUtf8()).text()).equals(key));
    }

    private String line(String program, List<String> commandOptions) {
        boolean base64 = needsBase64();
        List<String> keys = selection.keys().stream()
                .map(key -> base64 ? Base64.getEncoder().encodeToString(key.unsafeArray()) : key.toUtf8())
                .toList();
        boolean needsSeparator = keys.stream().anyMatch(key -> key.startsWith("-"));
        List<String> parts = new ArrayList<>(List.of(program));
        parts.add(command("%s", needsSeparator ? List.of() : keys));
        parts.add(base64 ? "--key-base64" : "");
        selection.prefixes().forEach(prefix -> parts.add(KeyPrefixResolver.option(prefix)));
        parts.add(command("%s", commandOptions));
        parts.add(command("%s", options));
        parts.add(needsSeparator ? command("-- %s", keys) : "");
        parts.removeIf(String::isEmpty);
        return String.join(" ", parts);
    }
}
