package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.journal.Plan;
import java.io.IOException;

/** A backup that must be created before an operation starts. */
public record RequiredBackup(NamedRepository location, String reason) {
    /** Returns the plan with the backup as its first step. */
    public Plan prependTo(Plan plan) {
        return plan.withFirstStep("back up the cluster to " + location.name() + ": " + reason);
    }

    public void create(Invocation invocation) throws IOException {
        invocation.commands().createBackup(invocation, location, false);
    }
}
