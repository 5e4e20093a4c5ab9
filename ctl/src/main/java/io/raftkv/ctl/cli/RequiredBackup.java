package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.journal.Plan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A backup that must be created before an operation starts. */
public record RequiredBackup(NamedRepository location, String why) {
    /** Returns the plan with the backup as its first step. */
    public Plan prependTo(Plan plan) {
        List<String> steps = new ArrayList<>(plan.steps());
        steps.add(0, "back up the cluster to " + location.name() + ": " + why);
        return new Plan(plan.title(), steps, plan.consequences());
    }

    public void create(Invocation invocation) throws IOException {
        RecentBackupOptions.createBackup(invocation, location);
    }
}
