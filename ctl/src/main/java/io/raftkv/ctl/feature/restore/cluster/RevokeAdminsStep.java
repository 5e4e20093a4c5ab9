package io.raftkv.ctl.feature.restore.cluster;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.context.StateDirectoryLocator;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.restore.run.RestoredToken;
import io.raftkv.disk.LocalDisk;
import io.raftkv.disk.OutputFile;
import io.raftkv.disk.OutputMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Revokes the restored admin tokens, which may have been revoked after the backup. Their names are saved locally first,
 * so that a resumed operation can report them. Once the step has finished, it ignores administrators who log in again.
 *
 * @param bootstrapUrl the only node that is certain to be running
 */
record RevokeAdminsStep(Invocation invocation, String operation, String bootstrapUrl, List<String> kept)
        implements Step {
    static final String NAME = "revoke the restored admin tokens";

    private static final int ROUNDS_MAX = 5;

    /** @param finished whether no admin token was left to revoke */
    private record Progress(String operation, List<RestoredToken> tokens, boolean finished) {}

    @Override
    public String name() {
        return NAME + (kept.isEmpty() ? "" : ", except " + String.join(", ", kept));
    }

    @Override
    public boolean isComplete() {
        return progress().finished();
    }

    /** Returns the tokens that the backup contained, without the operator's new token. */
    List<RestoredToken> tokens() {
        return progress().tokens();
    }

    /** Repeats until no token is left, because a restored admin token can create others before it is revoked. */
    @Override
    public void execute(ProgressListener listener) throws IOException {
        AgentClient client = invocation.client().at(bootstrapUrl);
        Map<String, RestoredToken> seen = new HashMap<>();
        tokens().forEach(token -> seen.put(token.name(), token));
        for (int round = 0; round < ROUNDS_MAX; round++) {
            List<String> pending = new ArrayList<>();
            for (RestoredToken token : othersTokens(client)) {
                boolean revoke = token.grantsAdmin() && !kept.contains(token.name());
                seen.put(token.name(), new RestoredToken(token.name(), token.grants(), revoke));
                if (revoke) {
                    pending.add(token.name());
                }
            }
            new LocalDisk().createDirectories(file().getParent());
            OutputFile.write(
                    file(),
                    OutputMode.PRIVATE,
                    Json.bytes(new Progress(
                            operation,
                            seen.values().stream()
                                    .sorted(RestoredToken.ADMINS_FIRST)
                                    .toList(),
                            pending.isEmpty())));
            if (pending.isEmpty()) {
                return;
            }
            pending.forEach(name -> client.revokeToken(name, false));
        }
        throw CtlException.failure(
                "another client keeps creating admin tokens",
                "find the client with raftkvctl audit list, stop it, then resume");
    }

    private static List<RestoredToken> othersTokens(AgentClient client) {
        List<RestoredToken> tokens = RestoredToken.list(client);
        if (tokens.isEmpty()) {
            return tokens;
        }
        WhoAmIResponse self = client.whoAmI();
        return tokens.stream()
                .filter(token -> !(self.kind().equals("token") && self.name().equals(token.name())))
                .toList();
    }

    /** Does nothing, because the rollback sets the restored data aside. */
    @Override
    public UndoResult undo(ProgressListener listener) {
        return UndoResult.UNDONE;
    }

    private Progress progress() {
        try {
            Progress saved = Files.exists(file()) ? Json.mapper().readValue(file().toFile(), Progress.class) : null;
            return saved != null && saved.operation().equals(operation)
                    ? saved
                    : new Progress(operation, List.of(), false);
        } catch (IOException e) {
            throw new CtlException(ExitCode.DAMAGED, "cannot read " + file(), "delete the file, then resume", e);
        }
    }

    private Path file() {
        return StateDirectoryLocator.of(invocation.environment())
                .resolve("restored-tokens")
                .resolve(invocation.context().name() + ".json");
    }
}
