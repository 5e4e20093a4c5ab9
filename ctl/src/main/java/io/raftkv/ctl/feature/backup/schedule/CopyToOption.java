package io.raftkv.ctl.feature.backup.schedule;

import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryNameCompletions;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.feature.backup.manage.BackupCopyCommand;
import io.raftkv.ctl.feature.backup.options.RetentionOptions;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.monitoring.RepositoryIdentity;
import io.raftkv.ctl.service.schedule.BackupSchedule;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The {@code --copy-to} option, which makes a schedule copy each new backup to a second repository. */
public final class CopyToOption {
    @Option(
            names = "--copy-to",
            paramLabel = "REPO",
            completionCandidates = RepositoryNameCompletions.class,
            description = "Copy each backup to this second repository, e.g. at another site. The --keep-*"
                    + " options apply to both repositories.")
    private String second;

    /** Returns the destination repository, or empty if no copies were requested. */
    Optional<NamedRepository> target(Invocation invocation) {
        return Optional.ofNullable(second)
                .map(given ->
                        RepositoryOption.named(given, invocation.contextStore().repositories()));
    }

    /**
     * Returns the destination as recorded in the schedule's files, with an address that does not depend on this
     * command's environment.
     *
     * @throws io.raftkv.ctl.base.output.CtlException if the two repositories cannot hold the same archives
     */
    Optional<RepositoryIdentity> owner(Invocation invocation, NamedRepository primary) throws IOException {
        Optional<NamedRepository> target = target(invocation);
        if (target.isEmpty()) {
            return Optional.empty();
        }
        NamedRepository destination = target.get();
        Repository from = RepositoryOption.open(invocation, primary);
        BackupCopyCommand.requireSameKey(primary, from, destination, RepositoryOption.open(invocation, destination));
        RepositoryIdentity owner = RepositoryOption.owner(invocation, destination);
        return Optional.of(new RepositoryIdentity(
                owner.name(), RepositoryOption.selfContained(invocation, destination.address()), owner.named()));
    }

    /**
     * Returns the commands that run after each backup: the copy, then a prune of the destination.
     *
     * @param cluster the options that select the cluster
     * @param from the primary repository's address for scheduled runs
     * @param extraOptions additional options for the copy
     */
    List<List<String>> commands(
            Invocation invocation,
            String program,
            List<String> cluster,
            String from,
            RepositoryIdentity to,
            RetentionOptions keep,
            List<String> extraOptions)
            throws IOException {
        List<String> copy = new ArrayList<>(List.of(program, "backup", "copy"));
        copy.addAll(cluster);
        copy.addAll(List.of("--repo", from, "--to", to.address().text()));
        copy.addAll(extraOptions);
        copy.addAll(BackupSchedule.UNATTENDED_FLAGS);
        List<List<String>> commands = new ArrayList<>(List.of(copy));
        if (keep.isGiven()) {
            commands.add(keep.pruneCommand(
                    invocation, program, cluster, new NamedRepository(to.name(), to.address(), Optional.empty())));
        }
        return commands;
    }
}
