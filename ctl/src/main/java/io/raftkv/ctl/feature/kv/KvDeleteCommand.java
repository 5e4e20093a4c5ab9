package io.raftkv.ctl.feature.kv;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.ConfirmationPrompt;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyPrefixResolver;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl kv delete}, which deletes a key or all keys with a prefix. */
@Command(
        name = "delete",
        description = {
            "Delete a key, or all keys with a prefix.",
            "The command succeeds even if no such key exists.",
            "With --prefix, the command counts the keys, asks for confirmation and deletes them in"
                    + " batches. It exits with code 3 if only some keys were deleted; run it again to delete the rest."
        },
        footer = {"raftkvctl kv delete config/color", "raftkvctl kv delete --prefix cache/ --dry-run"})
final class KvDeleteCommand extends CtlCommand {
    private static final WriteCondition IF_PRESENT = new WriteCondition(Map.of("If-Match", "*"));

    @Parameters(
            arity = "0..1",
            paramLabel = "KEY",
            description = "The key. If it begins with '-', put '--' before" + " it.")
    private String key;

    @Option(names = "--key-base64", description = "Decode KEY from base64, for binary keys.")
    private boolean base64;

    @Option(
            names = "--prefix",
            arity = "0..1",
            paramLabel = "PREFIX",
            description = "Delete all keys that begin with PREFIX. If PREFIX is omitted, KEY is used as the prefix.")
    private String prefixOption;

    @Option(names = "--if-revision", paramLabel = "N", description = "Delete only if the key has this revision.")
    private Long revision;

    @Mixin
    private ChangeOptions change;

    private record KeyDeleted(String key, boolean existed) {}

    private record KeysDeleted(String prefix, long deleted) {}

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        if (prefixOption != null) {
            deletePrefix(
                    invocation,
                    KeyPrefixResolver.choose(invocation, key, prefixOption).orElseThrow());
        } else if (key != null) {
            deleteKey(invocation);
        } else {
            throw new CtlException(ExitCode.USAGE, "no key was given", "specify a KEY or --prefix PREFIX");
        }
        return ExitCode.OK;
    }

    private void deleteKey(Invocation invocation) throws IOException {
        Plan plan =
                new Plan("Delete " + key + " in " + invocation.context().name(), List.of("delete the key"), List.of());
        if (!new ConfirmationPrompt(invocation, change).confirmIfProtected(plan)) {
            return;
        }
        boolean existed = delete(invocation.client());
        invocation.print(CommandReport.of("KeyDeleted", new KeyDeleted(key, existed))
                .line(key, existed ? "  deleted" : "  no such key existed")
                .name(key));
        if (!existed && !base64) {
            KeyPrefixResolver.warnIfPrefix(invocation, key);
        }
    }

    /** Returns whether the key existed, which the response to an unconditional DELETE does not reveal. */
    private boolean delete(AgentClient client) {
        try {
            client.delete(
                    KeyArgument.decode(key, base64),
                    revision == null ? IF_PRESENT : WriteCondition.ifRevision(revision));
            return true;
        } catch (AgentException e) {
            if (revision == null && e.errorCode() == ErrorCode.CONDITION_FAILED) {
                return false;
            }
            throw e;
        }
    }

    private void deletePrefix(Invocation invocation, String prefix) throws IOException {
        if (revision != null || base64) {
            throw new CtlException(ExitCode.USAGE, "--if-revision and --key-base64 cannot be combined with --prefix");
        }
        if (prefix.isEmpty()) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "the prefix is empty, which would delete every key",
                    "check for an unset shell variable");
        }
        PrefixDeleter deletion = new PrefixDeleter(invocation.client(), invocation.output(), prefix);
        long count = deletion.count();
        if (count == 0 && prefix.endsWith("*")) {
            throw new CtlException(ExitCode.USAGE, "nothing was deleted, because * is not a wildcard", "remove the *");
        }
        String matching = "with the prefix '" + prefix + "'";
        Plan plan = new Plan(
                "Delete " + ExpiryFormat.keys(count, matching, matching) + " in "
                        + invocation.context().name(),
                count == 0 ? List.of() : List.of("delete the keys " + deletion.range()),
                count == 0
                        ? List.of()
                        : List.of(
                                "the deletion is not atomic: keys that are written meanwhile may or may not be deleted",
                                "locks with this prefix are deleted too"));
        if ((count > 0 || change.dryRun()) && !new ConfirmationPrompt(invocation, change).confirm(plan)) {
            return;
        }
        long deleted = count == 0 ? 0 : deletion.run();
        invocation.print(CommandReport.of("KeysDeleted", new KeysDeleted(prefix, deleted))
                .line("deleted " + ExpiryFormat.keys(deleted, matching, matching))
                .name(String.valueOf(deleted)));
    }
}
