package io.raftkv.ctl.feature.backup.options;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.BackupRetentionPolicy;
import io.raftkv.ctl.service.repository.Repository;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options that set how many backups to keep and which clusters to prune. */
public final class RetentionOptions {
    @Option(names = "--keep-last", paramLabel = "N", description = "Keep the newest N backups.")
    private int last;

    @Option(
            names = "--keep-hourly",
            paramLabel = "N",
            description = "Keep one backup per hour, for the last N hours that have backups.")
    private int hourly;

    @Option(
            names = "--keep-daily",
            paramLabel = "N",
            description = "Keep one backup per day, for the last N days that have backups.")
    private int daily;

    @Option(
            names = "--keep-weekly",
            paramLabel = "N",
            description = "Keep one backup per week, for the last N weeks that have backups.")
    private int weekly;

    @Option(
            names = "--keep-monthly",
            paramLabel = "N",
            description = "Keep one backup per month, for the last N months that have backups.")
    private int monthly;

    @Option(
            names = "--cluster-id",
            paramLabel = "UUID",
            split = ",",
            description = "Prune only the backups of these clusters (default: the cluster in the context,"
                    + " or all clusters if the context has no cluster ID).")
    private List<UUID> clusterIds = List.of();

    public boolean isGiven() {
        return last != 0 || hourly != 0 || daily != 0 || weekly != 0 || monthly != 0;
    }

    public Set<String> givenClusters() {
        return clusterIds.stream().map(UUID::toString).collect(Collectors.toSet());
    }

    public BackupRetentionPolicy policy() {
        try {
            return new BackupRetentionPolicy(last, hourly, daily, weekly, monthly);
        } catch (IllegalArgumentException e) {
            throw new CtlException(
                    ExitCode.USAGE, e.getMessage(), "e.g. --keep-last 3 --keep-daily 7 --keep-weekly 5", e);
        }
    }

    /**
     * Returns the IDs of the clusters to prune, or an empty set for all clusters.
     *
     * @param unattended whether pruning runs without confirmation
     * @throws CtlException if it does, several clusters share the repository, and none is selected
     */
    public Set<String> clusters(Invocation invocation, Repository repository, boolean unattended) throws IOException {
        Set<String> selected = new TreeSet<>(givenClusters());
        if (selected.isEmpty()) {
            invocation.pinnedCluster().ifPresent(selected::add);
        }
        Set<String> presentClusters = new TreeSet<>();
        repository.catalog().entries().forEach(entry -> presentClusters.add(entry.clusterId()));
        if (unattended && selected.isEmpty() && presentClusters.size() > 1) {
            throw CtlException.refused(
                    repository.location() + " has backups of " + presentClusters.size() + " clusters, "
                            + String.join(", ", presentClusters)
                            + ", and no cluster was selected for pruning; nothing was deleted",
                    "--cluster-id UUID, or save the ID in the context: raftkvctl context add NAME"
                            + " --cluster-id UUID");
        }
        return selected;
    }

    /**
     * Returns the command line with which a schedule applies this retention policy.
     *
     * @throws CtlException if that command would be rejected on every run
     */
    public List<String> pruneCommand(
            Invocation invocation, String program, List<String> cluster, NamedRepository repository)
            throws IOException {
        policy();
        clusters(invocation, RepositoryOption.open(invocation, repository), true);
        List<String> commandLine = new ArrayList<>(List.of(program, "backup", "prune"));
        commandLine.addAll(cluster);
        commandLine.addAll(List.of(
                "--repo",
                RepositoryOption.selfContained(invocation, repository.address()).text()));
        commandLine.addAll(arguments());
        commandLine.addAll(List.of("--yes", "--quiet", "--no-input"));
        return commandLine;
    }

    /** Returns the command-line arguments that reproduce these options. */
    public List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        add(arguments, "--keep-last", last);
        add(arguments, "--keep-hourly", hourly);
        add(arguments, "--keep-daily", daily);
        add(arguments, "--keep-weekly", weekly);
        add(arguments, "--keep-monthly", monthly);
        if (!clusterIds.isEmpty()) {
            arguments.addAll(List.of(
                    "--cluster-id", clusterIds.stream().map(UUID::toString).collect(Collectors.joining(","))));
        }
        return arguments;
    }

    private static void add(List<String> arguments, String name, int count) {
        if (count != 0) {
            arguments.add(name);
            arguments.add(String.valueOf(count));
        }
    }
}
