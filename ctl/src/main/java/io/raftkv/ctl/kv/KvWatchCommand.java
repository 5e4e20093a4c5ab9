package io.raftkv.ctl.kv;

import io.raftkv.api.ExitCode;
import io.raftkv.api.WatchLine.Change;
import io.raftkv.ctl.cli.ChildCommand;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyPrefix;
import io.raftkv.ctl.client.WatchStream.Bookmark;
import io.raftkv.ctl.client.WatchStream.Query;
import io.raftkv.ctl.kv.KeyWatch.GapException;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.Output.OutputFormat;
import io.raftkv.ctl.output.Report;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code raftkvctl kv watch}. */
@Command(
        name = "watch",
        description = {
            "Show the changes to keys as they happen, or run a command after them.",
            "It goes on at another node when one fails, and waits while none serves. Each change is shown once, in order."
                    + " Exit 6 if changes were missed that no node knows any more, unless there is --initial or a command.",
            "The command runs once at the start, and then after each change; changes that come while it runs are covered by"
                    + " one more run, and a run that fails is repeated. It reads the keys itself, for example with kv get."
        })
final class KvWatchCommand extends CtlCommand {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "Keys with this prefix; '' for all.")
    private String prefix;

    @Option(names = "--prefix", arity = "0..1", paramLabel = "PREFIX", description = "The same as the PREFIX argument.")
    private String prefixOption;

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "After --: a program and its arguments. It gets " + Reaction.REVISION + ".")
    private List<String> command = List.of();

    @Option(names = "--after", paramLabel = "REVISION", description = "Begin after this revision (default: now).")
    private Long after;

    @Option(
            names = "--initial",
            description = "Begin with all keys that exist, and show them again if changes were missed.")
    private boolean initial;

    @Option(names = "--once", description = "End after the first change; the changes of a batch count as one.")
    private boolean once;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        resolvePrefix(invocation);
        if (command.isEmpty()) {
            show(invocation);
        } else {
            react(invocation, program());
        }
        return ExitCode.OK;
    }

    /** In {@code --prefix PREFIX -- COMMAND}, the parser assigns the program's name to the PREFIX argument. */
    private void resolvePrefix(Invocation invocation) {
        if (prefixOption != null && prefix != null) {
            List<String> words =
                    Stream.concat(Stream.of(prefix), command.stream()).toList();
            if (ChildCommand.behindDelimiter(spec, words).isPresent()) {
                command = words;
                prefix = null;
            }
        }
        prefix = KeyPrefix.choose(invocation, prefix, prefixOption)
                .orElseThrow(() -> new CtlException(
                        ExitCode.USAGE, "no prefix was given", "raftkvctl kv watch PREFIX, or '' for all keys"));
    }

    private void show(Invocation invocation) throws IOException {
        OptionalLong start = after == null ? OptionalLong.empty() : OptionalLong.of(after);
        boolean values = invocation.output().format() != OutputFormat.NAME;
        try (KeyWatch watch = new KeyWatch(invocation, new Query(prefix, start, initial, values))) {
            Bookmark bookmark = watch.next();
            announce(invocation);
            for (; ; bookmark = watch.next()) {
                if (bookmark.reset() || !bookmark.changes().isEmpty()) {
                    invocation.output().printMore(report(bookmark));
                }
                if (once && !bookmark.reset() && !bookmark.changes().isEmpty()) {
                    return;
                }
            }
        } catch (GapException gap) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    gap.getMessage(),
                    "add --initial, to begin with the keys as they are; for older changes: raftkvctl kv history KEY",
                    gap);
        }
    }

    private void react(Invocation invocation, List<String> program) throws IOException {
        try (Reaction reaction = new Reaction(invocation, new ChildCommand(program, invocation));
                KeyWatch watch = new KeyWatch(invocation, new Query(prefix, OptionalLong.empty(), false, false))) {
            long first = watch.nextAcrossGaps().revision();
            announce(invocation);
            reaction.begin(first);
            while (true) {
                Bookmark bookmark = watch.nextAcrossGaps();
                if (bookmark.reset() || !bookmark.changes().isEmpty()) {
                    reaction.ask(bookmark.revision());
                }
            }
        }
    }

    /** From this line on, a script can be sure that no change escapes. */
    private void announce(Invocation invocation) {
        invocation.say("watching " + (prefix.isEmpty() ? "all keys" : prefix) + "; Ctrl-C ends it");
    }

    private List<String> program() {
        if (after != null || initial || once) {
            throw new CtlException(ExitCode.USAGE, "--after, --initial and --once do not go with a command");
        }
        return ChildCommand.behindDelimiter(spec, command)
                .orElseThrow(() -> new CtlException(
                        ExitCode.USAGE,
                        "kv watch takes one prefix, and a command only after --",
                        "raftkvctl kv watch PREFIX -- COMMAND"));
    }

    private static Report report(Bookmark bookmark) {
        Report report = Report.of("KeysChanged", bookmark);
        if (bookmark.reset()) {
            report.line(
                    bookmark.revision(),
                    "  reset   all keys as they are: ",
                    bookmark.changes().size());
        }
        for (Change change : bookmark.changes()) {
            String key = change.keyEncoding() == null ? change.key() : "base64:" + change.key();
            String cause = change.cause() == null ? "" : "  " + LifeWords.ofCause(change.cause());
            report.line(change.revision(), "  ", "%-6s".formatted(change.op()), "  ", key, value(change), cause);
            report.name(change.key());
        }
        return report;
    }

    private static String value(Change change) {
        if (Boolean.TRUE.equals(change.omitted())) {
            return "  (too large to show; use kv get)";
        }
        if (change.value() == null) {
            return "";
        }
        return "  " + (change.encoding() == null ? "" : "base64:") + change.value();
    }
}
