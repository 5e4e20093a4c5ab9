package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A backup that must be created before an operation starts. */
public record RequiredBackup(NamedRepository location, String reason) {
    /** Returns the plan with the backup as its first step. */
    public Plan prependTo(Plan plan) {
        return plan.withFirstStep("back up the cluster to " + location.name() + ": " + reason);
    }

    public void create(Invocation invocation) throws IOException {
        createBackup(invocation, location);
    }

    /**
     * Runs {@code backup create}. Its report is printed as progress output, because it is not the calling command's
     * result.
     */
    static void createBackup(Invocation invocation, NamedRepository location, String... options) throws IOException {
        List<String> line = new ArrayList<>(List.of("--repo", location.address().text()));
        line.addAll(List.of(options));
        CtlCommand create = (CtlCommand) invocation.command("backup create", line.toArray(String[]::new));
        try (Invocation nested = invocation.nested()) {
            ExitCode code = create.run(nested);
            if (code != ExitCode.OK) {
                throw new CtlException(code, "the backup failed, so the operation was not started");
            }
        }
    }
}
