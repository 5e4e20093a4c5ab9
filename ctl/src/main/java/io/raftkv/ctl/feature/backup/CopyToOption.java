package io.raftkv.ctl.feature.backup;

import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryNameCompletions;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryIdentity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The second repository of a schedule, which gets each backup after the first one has it. */
public final class CopyToOption {
    @Option(
            names = "--copy-to",
            paramLabel = "REPO",
            completionCandidates = RepositoryNameCompletions.class,
            description = "Copy each backup to this second repository, e.g. at another site. The --keep-*"
                    + " options apply to both repositories.")
    private String second;

    /** Where the copies go, as the operator named it; empty if none are wanted. */
    Optional<NamedRepository> target(Invocation invocation) {
        return Optional.ofNullable(second)
                .map(given ->
                        RepositoryOption.named(given, invocation.contextStore().repositories()));
    }

    /**
     * Its owner in the files of a schedule: found without the environment of this command.
     *
     * @throws io.raftkv.ctl.base.output.CtlException if the two repositories cannot have the same archives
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
     * What runs after each backup: the copy, and then the pruning there.
     *
     * @param cluster options that name it
     * @param from the first repository, for later runs
     * @param extraOptions options of the copy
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
        copy.addAll(BackupScheduleInstallCommand.UNATTENDED_FLAGS);
        List<List<String>> commands = new ArrayList<>(List.of(copy));
        if (keep.isGiven()) {
            commands.add(keep.pruneCommand(
                    invocation, program, cluster, new NamedRepository(to.name(), to.address(), Optional.empty())));
        }
        return commands;
    }
}
