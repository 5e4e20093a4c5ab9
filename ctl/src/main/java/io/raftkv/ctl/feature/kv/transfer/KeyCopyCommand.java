package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.kv.syntax.KeyArgument;
import io.raftkv.ctl.service.keys.AgentKeyState;
import io.raftkv.ctl.service.keys.KeyCursor;
import io.raftkv.ctl.service.keys.KeyListPreview;
import io.raftkv.ctl.service.keys.KeyPair;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.KeyScan;
import io.raftkv.ctl.service.keys.KeyState;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The base class of {@code kv copy} and {@code kv move}. */
public abstract class KeyCopyCommand extends ChangeCommand {
    private static final String HELP = "Keys keep their flags and remaining TTL. If a target has another value, flags"
            + " or TTL, nothing is written unless you pass --overwrite. Exits with code 4 if the source does not exist.";
    /** A copy expires after its source by the time between reading and writing it. */
    private static final long COPY_DELAY_MILLIS_MAX = 60_000;
    /** TTLs are rounded to seconds, and two keys are read at different times. */
    private static final long TTL_ERROR_MILLIS_MAX = 2_000;

    @Parameters(index = "0", paramLabel = "SOURCE", description = "The existing key or prefix.")
    private String source;

    @Parameters(index = "1", paramLabel = "DESTINATION", description = "The new key or prefix.")
    private String target;

    @Option(names = "--prefix", description = "Treat SOURCE and DESTINATION as prefixes, which must not overlap.")
    private boolean prefix;

    @Option(names = "--overwrite", description = "Overwrite target keys that have another value, flags or TTL.")
    private boolean overwrite;

    @Option(names = "--accept-incomplete", description = "Split an atomic change if the agent rejects it as too large.")
    private boolean acceptIncomplete;

    private KeyListPreview occupied = KeyListPreview.NONE;
    private boolean anySource;
    private boolean anyTarget;

    @Command(
            name = "copy",
            description = {"Copy a key, or all keys with a prefix.", HELP, KeyUpdate.HELP},
            footer = {"raftkvctl kv copy config/color config/color.old", "raftkvctl kv copy --prefix staging/ prod/"})
    public static final class KvCopyCommand extends KeyCopyCommand {
        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            return copy(invocation, /* move= */ false);
        }
    }

    @Command(
            name = "move",
            description = {
                "Rename a key, or all keys with a prefix.",
                "A source is deleted only while its copy exists, so an interrupted or concurrent move loses no key."
                        + " A move is safe to repeat. If only the target exists, the command warns and succeeds.",
                HELP,
                KeyUpdate.HELP
            },
            footer = {"raftkvctl kv move config/colour config/color", "raftkvctl kv move --prefix old/ new/ --dry-run"})
    public static final class KvMoveCommand extends KeyCopyCommand {
        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            return copy(invocation, /* move= */ true);
        }
    }

    final Change copy(Invocation invocation, boolean move) throws IOException {
        checkArguments();
        KeyState cluster = new AgentKeyState(invocation.client());
        KeyCursor sources = prefix ? KeyScan.atOneRevision(invocation.client(), source) : select(cluster, source);
        KeyUpdate update = new KeyUpdate(
                invocation,
                false,
                planned -> KeyPair.join(
                        select(cluster, target),
                        () -> sources.next().map(key -> renamed(key, source, target)),
                        pair -> plan(pair, planned, move)));
        if (!anySource) {
            String problem = (prefix ? "no key has the prefix " : "no such key: ") + source;
            if (!move || !anyTarget) {
                throw CtlException.notFound(problem, prefix ? null : "for a prefix, add --prefix");
            }
            invocation.warn(problem + "; the target exists, so the move may already be complete");
        }
        if (occupied.count() > 0) {
            throw CtlException.refused("this would overwrite " + occupied.describe("existing"), "--overwrite");
        }
        String title = (move ? "Move " : "Copy ") + source + " to " + target;
        return update.toChange(
                title,
                prefix && (move || overwrite),
                () -> update.write(invocation.client(), acceptIncomplete, Optional.empty(), () -> KeyListPreview.NONE));
    }

    private void checkArguments() {
        if (prefix) {
            List.of(source, target).forEach(KeyArgument::requireDelimitedPrefix);
        } else if (target.endsWith("/") && !source.endsWith("/")) {
            throw CtlException.usage("the target ends with /", "specify the whole new key");
        }
        if (prefix ? source.startsWith(target) || target.startsWith(source) : source.equals(target)) {
            throw CtlException.usage("the source and the target overlap");
        }
    }

    private KeyCursor select(KeyState cluster, String name) {
        return prefix ? cluster.list(name) : KeyCursor.of(cluster.get(KeyArgument.decode(name, false)));
    }

    /** @param pair the live target key, and the copy that replaces it */
    private void plan(KeyPair pair, KeyUpdate update, boolean move) {
        anyTarget |= pair.before().isPresent();
        if (pair.after().isEmpty()) {
            return;
        }
        anySource = true;
        Optional<KeyRecord> original = pair.after().map(copy -> renamed(copy, target, source));
        if (KeyUpdate.isHeld(original) || KeyUpdate.isHeld(pair.before())) {
            update.addConflict(KeyUpdate.isHeld(original) ? original.get().key() : pair.key());
        } else if (!overwrite && pair.before().isPresent() && !isCopied(pair)) {
            occupied = occupied.with(pair.key());
        } else {
            boolean resetsTtl = overwrite && original.get().life().ttl().isPresent();
            update.addCopy(pair, isCopied(pair) && !resetsTtl, original.filter(any -> move));
        }
    }

    /** Returns whether the target could be the result of an earlier run. */
    private static boolean isCopied(KeyPair pair) {
        if (pair.difference().isPresent()) {
            return false;
        }
        long laterMillis = ttlMillis(pair.before()) - ttlMillis(pair.after());
        return laterMillis >= -TTL_ERROR_MILLIS_MAX && laterMillis <= COPY_DELAY_MILLIS_MAX;
    }

    private static long ttlMillis(Optional<KeyRecord> key) {
        return key.flatMap(record -> record.life().ttl()).orElse(Duration.ZERO).toMillis();
    }

    private static KeyRecord renamed(KeyRecord key, String from, String to) {
        Bytes rest = Bytes.wrap(Arrays.copyOfRange(key.key(), Bytes.utf8(from).length(), key.key().length));
        return new KeyRecord(
                Bytes.utf8(to).concat(rest).unsafeArray(), key.value(), key.revision(), key.life(), key.flags());
    }
}
