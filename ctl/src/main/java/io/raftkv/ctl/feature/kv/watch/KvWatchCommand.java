package io.raftkv.ctl.feature.kv.watch;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.kv.WatchChange;
import io.raftkv.api.kv.WatchLine;
import io.raftkv.ctl.base.client.WatchChangeBatch;
import io.raftkv.ctl.base.client.WatchStreamQuery;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.ExternalCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyPrefixResolver;
import io.raftkv.ctl.feature.kv.syntax.ExpiryFormat;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.KeyScan;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code raftkvctl kv watch}, which streams key changes or runs a command when keys change. */
@Command(
        name = "watch",
        description = {
            "Stream changes to keys, or run a command when keys change.",
            "Each change is shown once, in order. If a node fails, the watch resumes on another node, or"
                    + " waits until one is available.",
            "COMMAND runs once at startup and again after each change. Changes that arrive during a run trigger one"
                    + " more run, and a failed run is retried. COMMAND does not receive the changes, so it must read"
                    + " the keys, for example with 'raftkvctl kv get'.",
            "Nodes keep only recent changes, in memory and in the revision history if it is enabled. A watch that falls"
                    + " too far behind therefore misses changes. With --initial or COMMAND, it then continues from the"
                    + " current state. Otherwise, it exits with code 6."
        },
        footer = {
            "raftkvctl kv watch config/",
            "raftkvctl kv watch config/ --initial -o json",
            "raftkvctl kv watch nginx/ -- /usr/local/bin/update-nginx-config"
        })
public final class KvWatchCommand extends CtlCommand {
    private static final String KIND = "KeysChanged";
    /** The size above which an agent omits a value from a watch. */
    private static final int VALUE_BYTES_MAX = 64 << 10;

    @Spec
    private CommandSpec spec;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PREFIX",
            description = "Watch keys with this prefix. Use '' for all keys.")
    private String prefix;

    @Option(names = "--prefix", arity = "0..1", paramLabel = "PREFIX", description = "The same as the PREFIX argument.")
    private String prefixOption;

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "Command and arguments to run, after '--'. " + WatchCommandRunner.REVISION_VARIABLE
                    + " is set in its environment.")
    private List<String> command = List.of();

    @Option(
            names = "--after",
            paramLabel = "REVISION",
            description = "Start after this revision (default: the current revision).")
    private Long after;

    @Option(
            names = "--initial",
            description = "Show all existing keys first, and show them again if changes were missed.")
    private boolean initial;

    @Option(names = "--once", description = "Exit after the first change. A batch counts as one change.")
    private boolean once;

    @Option(
            names = "--previous",
            description = "Also show the value that each change replaced. Needs the revision history.")
    private boolean previous;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        resolvePrefix(invocation);
        if (command.isEmpty()) {
            printChanges(invocation);
            invocation.output().requireAllNames();
        } else {
            runOnChange(invocation, program());
        }
        return ExitCode.OK;
    }

    /** In {@code --prefix PREFIX -- COMMAND}, the parser assigns the program's name to the PREFIX argument. */
    private void resolvePrefix(Invocation invocation) {
        if (prefixOption != null && prefix != null) {
            List<String> arguments =
                    Stream.concat(Stream.of(prefix), command.stream()).toList();
            if (ExternalCommand.afterDelimiter(spec, arguments).isPresent()) {
                command = arguments;
                prefix = null;
            }
        }
        prefix = KeyPrefixResolver.choose(invocation, prefix, prefixOption)
                .orElseThrow(() ->
                        CtlException.usage("no prefix was given", "raftkvctl kv watch PREFIX, or '' for all keys"));
    }

    private void printChanges(Invocation invocation) throws IOException {
        OptionalLong start = after == null ? OptionalLong.empty() : OptionalLong.of(after);
        boolean values = invocation.output().format() != OutputFormat.NAME;
        try (ReconnectingWatch watch =
                watch(invocation, new WatchStreamQuery(prefix, start, initial, values, previous && values))) {
            WatchChangeBatch bookmark = watch.next();
            announce(invocation);
            for (; ; bookmark = watch.next()) {
                if (bookmark.reset() || !bookmark.changes().isEmpty()) {
                    invocation.output().printStreamed(report(bookmark));
                }
                if (once && !bookmark.reset() && !bookmark.changes().isEmpty()) {
                    return;
                }
            }
        } catch (WatchGapException gap) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    gap.getMessage(),
                    "add --initial to start from the current keys; for older changes: raftkvctl kv history KEY",
                    gap);
        }
    }

    private void runOnChange(Invocation invocation, List<String> program) throws IOException {
        try (WatchCommandRunner watchHandler =
                        new WatchCommandRunner(invocation, new ExternalCommand(program, invocation));
                ReconnectingWatch watch =
                        watch(invocation, new WatchStreamQuery(prefix, OptionalLong.empty(), false, false, false))) {
            long first = watch.nextAcrossGaps().revision();
            announce(invocation);
            watchHandler.begin(first);
            while (true) {
                WatchChangeBatch bookmark = watch.nextAcrossGaps();
                if (bookmark.reset() || !bookmark.changes().isEmpty()) {
                    watchHandler.requestRun(bookmark.revision());
                }
            }
        }
    }

    private ReconnectingWatch watch(Invocation invocation, WatchStreamQuery query) {
        return new ReconnectingWatch(invocation, query, () -> printCurrentKeys(invocation));
    }

    /** Streams a reset of any size. As in {@code GET /watch}, only its last part has the revision, which is returned. */
    private long printCurrentKeys(Invocation invocation) {
        KeyScan keys = new KeyScan(invocation.client(), prefix);
        invocation
                .output()
                .printStreamed(CommandReport.of(KIND, new WatchLine(null, true, List.of(), null, null))
                        .line(keys.revision(), "  reset   current keys:"));
        for (Optional<KeyRecord> key = keys.next(); key.isPresent(); key = keys.next()) {
            List<WatchChange> put = List.of(asPut(key.get()));
            invocation
                    .output()
                    .printStreamed(
                            withChanges(CommandReport.of(KIND, new WatchLine(null, false, put, null, null)), put));
        }
        invocation.output().printStreamed(report(new WatchChangeBatch(keys.revision(), false, List.of())));
        return keys.revision();
    }

    private static WatchChange asPut(KeyRecord key) {
        boolean omitted = key.value().length > VALUE_BYTES_MAX;
        ObjectNode json = (omitted ? key.withoutValue() : key).toJson().put("op", "put");
        if (json.get("encoding").asText().equals("utf8")) {
            json.remove("encoding");
        }
        if (omitted) {
            json.put("omitted", true).remove("value");
        }
        return Json.mapper().convertValue(json, WatchChange.class);
    }

    /** Reports that the watch is established. Scripts can rely on no change being missed after this line. */
    private void announce(Invocation invocation) {
        invocation.info("watching " + (prefix.isEmpty() ? "all keys" : prefix) + "; press Ctrl-C to stop");
    }

    private List<String> program() {
        if (after != null || initial || once || previous) {
            throw CtlException.usage("--previous, --after, --initial and --once cannot be combined with a command");
        }
        return ExternalCommand.afterDelimiter(spec, command)
                .orElseThrow(() -> CtlException.usage(
                        "kv watch accepts one prefix; a command must follow --",
                        "raftkvctl kv watch PREFIX -- COMMAND"));
    }

    private static CommandReport report(WatchChangeBatch bookmark) {
        CommandReport report = CommandReport.of(KIND, bookmark);
        if (bookmark.reset()) {
            report.line(
                    bookmark.revision(),
                    "  reset   current keys: ",
                    bookmark.changes().size());
        }
        return withChanges(report, bookmark.changes());
    }

    private static CommandReport withChanges(CommandReport report, List<WatchChange> changes) {
        for (WatchChange change : changes) {
            String key = change.keyEncoding() == null ? change.key() : "base64:" + change.key();
            String cause = change.cause() == null ? "" : "  " + ExpiryFormat.ofCause(change.cause());
            report.line(
                    change.revision(),
                    "  ",
                    "%-6s".formatted(change.op()),
                    "  ",
                    key,
                    value(change),
                    previousValue(change),
                    cause);
            report.name(key, change.keyEncoding() != null);
        }
        return report;
    }

    private static String value(WatchChange change) {
        if (Boolean.TRUE.equals(change.omitted())) {
            return "  (too large to show; use kv get)";
        }
        if (change.value() == null) {
            return "";
        }
        return "  " + (change.encoding() == null ? "" : "base64:") + change.value();
    }

    private static String previousValue(WatchChange change) {
        if (Boolean.TRUE.equals(change.previousOmitted())) {
            return "  (the previous value is too large to show)";
        }
        if (change.previousValue() == null) {
            return "";
        }
        return "  (was " + (change.previousEncoding() == null ? "" : "base64:") + change.previousValue() + ")";
    }
}
