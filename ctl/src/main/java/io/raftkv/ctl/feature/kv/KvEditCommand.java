package io.raftkv.ctl.feature.kv;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.client.StoredEntry;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.kv.syntax.KeyArgument;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code raftkvctl kv edit}, which changes a value in the user's editor. */
@Command(
        name = "edit",
        description = {
            "Edit a key's value in $VISUAL or $EDITOR (default: vi). The editor must not detach: use 'code --wait'.",
            "The value is written only if the key has not changed meanwhile, and keeps its flags and remaining TTL."
                    + " If the value had no final newline, a final newline that the editor adds is removed.",
            "The editor opens a private temporary file, which is kept if the edited text is not written.",
            "Exits with code 4 if the key does not exist. Exits with code 6 after a conflict, if the file is empty,"
                    + " or if a session holds the key."
        },
        footer = "raftkvctl kv edit config/app.yaml")
final class KvEditCommand extends ChangeCommand {
    /** An editor that returns within this time without saving may have left the file to a background process. */
    private static final Duration LAUNCH_TIME_MAX = Duration.ofSeconds(5);

    @Mixin
    private KeyArgument key;

    private record KeyEdited(String key, boolean changed, long revision) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        String editor = Stream.of("VISUAL", "EDITOR")
                .map(name -> invocation.environment().getOrDefault(name, ""))
                .filter(command -> !command.isBlank())
                .findFirst()
                .or(() -> Optional.of("vi").filter(any -> invocation.canPrompt()))
                .orElseThrow(() -> CtlException.usage("EDITOR is not set, and vi needs a terminal"));
        StoredEntry original = invocation.client().read(key.bytes(), false);
        if (original.life() instanceof KeyTtl.OfSession || original.life() instanceof KeyTtl.Held) {
            throw CtlException.refused("a session holds " + key.text() + ", so it cannot be edited");
        }
        EditedFile file = EditedFile.create(key.text(), original.value());
        hold(reportIfKept(invocation, file));
        Deadline launch = Deadline.in(LAUNCH_TIME_MAX);
        int status = file.edit(editor);
        if (status != 0) { // the file is kept, because a killed editor recovers unsaved text from its swap file
            throw new CtlException(ExitCode.FAILURE, "nothing was written: the editor exited with code " + status);
        }
        byte[] value = file.read();
        if (Arrays.equals(value, original.value())) {
            if (file.wasSaved() || launch.isExpired()) {
                file.delete();
            } else {
                invocation.warn("the editor returned at once; if it is still open, add its --wait option to VISUAL");
            }
            return Change.readOnly(invocation, report(false, original.revision(), "unchanged"));
        }
        if (value.length == 0) {
            throw CtlException.refused("nothing was written: the file is empty", "raftkvctl kv put KEY ''");
        }
        String title = "Edit " + key.text() + " in " + invocation.context().name();
        Plan plan = new Plan(title, List.of("write " + value.length + " bytes"), List.of());
        Change change = Change.of(invocation, plan, Consent.IF_PROTECTED, () -> {
            long revision = write(invocation.client(), original, value);
            file.delete();
            return report(true, revision, "revision " + revision);
        });
        return change.preview(report(true, original.revision(), "would be changed"));
    }

    /** Prints the file's path after Ctrl-C, or if the file still exists when the result is closed. */
    private static Closeable reportIfKept(Invocation invocation, EditedFile file) {
        String kept = "the edited text is in " + file.path();
        InterruptHook hook = InterruptHook.withMessage(invocation.output(), () -> "interrupted; " + kept);
        return () -> {
            hook.close();
            if (Files.exists(file.path())) {
                invocation.warn(kept);
            }
        };
    }

    private CommandReport report(boolean changed, long revision, String outcome) {
        return CommandReport.of("KeyEdited", new KeyEdited(key.text(), changed, revision))
                .line(key.text(), "  ", outcome)
                .name(key.text());
    }

    private long write(AgentClient client, StoredEntry original, byte[] value) {
        try {
            // The TTL is read again, so that the time in the editor does not extend it.
            Optional<Duration> ttl = client.read(key.bytes(), false).life().ttl();
            return client.put(
                    key.bytes(), value, WriteCondition.ifRevision(original.revision()), ttl, original.flags());
        } catch (AgentException e) {
            if (e.errorCode() != ErrorCode.CONDITION_FAILED && e.errorCode() != ErrorCode.KEY_NOT_FOUND) {
                throw e;
            }
            throw new CtlException(
                    ExitCode.REFUSED, "nothing was written: the key was changed or deleted during the edit", null, e);
        }
    }
}
