package io.raftkv.ctl.feature.kv;

import io.raftkv.api.ErrorCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyPrefixResolver;
import io.raftkv.ctl.feature.kv.syntax.ExpiryFormat;
import io.raftkv.ctl.feature.kv.syntax.KeyArgument;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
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
final class KvDeleteCommand extends ChangeCommand {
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

    private record KeyDeleted(String key, boolean existed) {}

    private record KeysDeleted(String prefix, long deleted) {}

    @Override
    protected Change prepare(Invocation invocation) {
        if (prefixOption != null) {
            return deletePrefix(
                    invocation,
                    KeyPrefixResolver.choose(invocation, key, prefixOption).orElseThrow());
        }
        if (key == null) {
            throw CtlException.usage("no key was given", "specify a KEY or --prefix PREFIX");
        }
        Plan plan =
                new Plan("Delete " + key + " in " + invocation.context().name(), List.of("delete the key"), List.of());
        return Change.of(invocation, plan, Consent.IF_PROTECTED, () -> deleteKey(invocation));
    }

    private CommandReport deleteKey(Invocation invocation) {
        boolean existed = delete(invocation.client());
        if (!existed && !base64) {
            KeyPrefixResolver.warnIfPrefix(invocation, key);
        }
        return CommandReport.of("KeyDeleted", new KeyDeleted(key, existed))
                .line(key, existed ? "  deleted" : "  no such key existed")
                .name(key);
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

    private Change deletePrefix(Invocation invocation, String prefix) {
        if (revision != null || base64) {
            throw CtlException.usage("--if-revision and --key-base64 cannot be combined with --prefix");
        }
        if (prefix.isEmpty()) {
            throw CtlException.usage(
                    "the prefix is empty, which would delete every key", "check for an unset shell variable");
        }
        PrefixDeleter deletion = new PrefixDeleter(invocation.client(), invocation.output(), prefix);
        long count = deletion.count();
        if (count == 0 && prefix.endsWith("*")) {
            throw CtlException.usage("nothing was deleted, because * is not a wildcard", "remove the *");
        }
        if (count == 0) {
            return Change.none(invocation, report(prefix, 0));
        }
        Plan plan = new Plan(
                "Delete " + describe(count, prefix) + " in "
                        + invocation.context().name(),
                List.of("delete the keys " + deletion.range()),
                List.of(
                        "the deletion is not atomic: keys that are written meanwhile may or may not be deleted",
                        "locks with this prefix are deleted too"));
        return Change.of(invocation, plan, Consent.ALWAYS, () -> report(prefix, deletion.run()));
    }

    private static CommandReport report(String prefix, long deleted) {
        return CommandReport.of("KeysDeleted", new KeysDeleted(prefix, deleted))
                .line("deleted " + describe(deleted, prefix))
                .name(String.valueOf(deleted));
    }

    private static String describe(long count, String prefix) {
        return ExpiryFormat.keys(count, "with", "with") + " the prefix '" + prefix + "'";
    }
}
