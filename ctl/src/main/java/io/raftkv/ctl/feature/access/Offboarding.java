package io.raftkv.ctl.feature.access;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.StoredToken;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.PassphraseOption;
import io.raftkv.ctl.service.kit.KitWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** One run of {@code access offboard}: the work that remains, its plan and its result. */
final class Offboarding {
    private static final List<String> OUTSIDE_RAFTKV = List.of(
            "remove the person's SSH and sudo access to the nodes and workstations; root can read the new secrets",
            "remove the person's access to the backups and recovery kits; the old key decrypts old backups",
            "change any passwords and other secrets that are stored as values in the cluster");

    private final Invocation invocation;
    private final OffboardingState state;
    private final OffboardingDirectory directory;
    private final TokenOffboarding tokens;
    private final CaOffboarding ca;
    private final BackupOffboarding backups;
    private final OffboardingOptions options;
    private final PassphraseOption passphraseOption;
    private final boolean firstRun;
    private final List<String> plannedTokens;
    private final List<OffboardingTask> rotations = new ArrayList<>();
    private final List<String> consequences = new ArrayList<>();
    private final List<String> manualRotations = new ArrayList<>();

    /**
     * The structured output.
     *
     * @param remaining the conditions that keep the offboarding from finishing
     * @param distribute the new credentials that other machines need
     * @param manual the work that raftkvctl can neither do nor verify
     */
    private record Result(
            String cluster,
            Set<String> names,
            boolean finished,
            Path kit,
            Path directory,
            List<String> remaining,
            List<String> distribute,
            List<String> manual) {}

    /** Plans the run without changing anything. */
    Offboarding(ClusterSecurity cluster, OffboardingOptions options, PassphraseOption passphraseOption)
            throws IOException {
        this.invocation = cluster.invocation();
        this.options = options;
        this.passphraseOption = passphraseOption;
        TokenOrigins origins = TokenOffboarding.fetch(cluster);
        JwtSecretOffboarding secret = new JwtSecretOffboarding(cluster);
        ca = new CaOffboarding(cluster);
        directory = OffboardingDirectory.of(invocation.contextStore(), cluster.name(), options.person());
        String clusterId = cluster.status().clusterId();
        Optional<OffboardingState> saved = directory.load(clusterId);
        firstRun = saved.isEmpty();
        plannedTokens = origins.tokens().stream().map(StoredToken::name).toList();
        state = options.applyTo(
                saved.orElseGet(
                        () -> OffboardingState.begin(clusterId, secret.highestNumber(), ca.fingerprints(), origins)),
                origins);
        tokens = new TokenOffboarding(invocation, state, directory, options.overlap());
        backups = new BackupOffboarding(invocation, state, options.repositories());

        rotations.addAll(tokens.tasks(origins, cluster.ids().get(0)));
        rotations.add(tokens.jwtRevocation(origins));
        rotations.addAll(secret.tasks(state, options.finish()));
        rotations.addAll(ca.tasks(state, options.finish()));
        rotations.addAll(backups.keyTasks());

        consequences.addAll(tokens.consequences(origins));
        consequences.addAll(secret.consequences(state, options.finish()));
        if (!backups.keyTasks().isEmpty()) {
            consequences.add("backups from other machines fail until those machines have the new key file");
        }
        if (!options.manualDone()) {
            Stream.of(
                            tokens.manualRotations(origins),
                            secret.manualRotations(),
                            ca.manualRotations(),
                            backups.manualRotations())
                    .forEach(manualRotations::addAll);
        }
    }

    boolean isFirstRun() {
        return firstRun;
    }

    Plan plan() {
        List<String> steps = new ArrayList<>();
        rotations.forEach(task -> steps.add(task.description()));
        steps.add(kitDescription());
        List<String> notes = new ArrayList<>(consequences);
        if (options.finish()) {
            backups.backupTasks().forEach(task -> steps.add(task.description()));
        } else {
            notes.add("this run exits with code 3; --finish ends the overlaps and creates a new backup");
        }
        Stream.concat(manualRotations.stream(), OUTSIDE_RAFTKV.stream()).forEach(line -> notes.add("MANUAL: " + line));
        return new Plan(
                "Offboard " + String.join(", ", state.names()) + " from "
                        + invocation.context().name(),
                steps,
                notes);
    }

    private String kitDescription() {
        return "write a new recovery kit to " + options.kit();
    }

    private String commandLine(boolean finish) {
        return options.commandLine(invocation.context().name(), passphraseOption, finish);
    }

    ExitCode execute() throws IOException {
        char[] passphrase = passphraseOption.readNew(invocation);
        invocation.parentCommand(commandLine(options.finish()));
        directory.save(state);
        List<String> remaining = new ArrayList<>();
        run(rotations, remaining);
        // Every run writes the kit, because this machine has the only copy of the new keys.
        run(List.of(new OffboardingTask(kitDescription(), () -> writeKit(passphrase))), remaining);

        // The person may have issued more tokens while the rotations were running.
        TokenOrigins origins = TokenOffboarding.fetch(ClusterSecurity.fetchForChange(invocation));
        for (SuspectToken suspect : tokens.finder(origins).all()) {
            if (suspect.action() == TokenAction.REPLACE_CERTIFICATE
                    && plannedTokens.contains(suspect.token().name())) {
                continue; // listed as a manual rotation
            }
            remaining.add((suspect.action() == TokenAction.END_OVERLAP ? "the previous secret of " : "the token ")
                    + suspect.token().name() + " has not been invalidated (" + suspect.reason() + ")");
        }
        if (ca.isPending(state)) {
            remaining.add("the nodes still trust the old CA");
        }
        manualRotations.forEach(line -> remaining.add(line + "; then add --manual-done"));
        if (!options.finish()) {
            remaining.add("--finish must invalidate the old JWT secret and create a new backup");
        } else if (remaining.isEmpty()) {
            run(backups.backupTasks(), remaining);
        }
        if (remaining.isEmpty()) {
            directory.deleteState();
        }
        invocation.print(report(remaining, deliveries(origins)));
        return remaining.isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }

    /** Runs the tasks in order. A partial result is added to {@code remaining}, and any other failure stops the run. */
    private void run(List<OffboardingTask> tasks, List<String> remaining) throws IOException {
        for (OffboardingTask task : tasks) {
            try {
                task.action().run();
                invocation.success(task.description());
            } catch (IOException | CtlException e) {
                if (CtlException.exitCodeOf(e) != ExitCode.PARTIAL) {
                    invocation.output().failed(task.description());
                    invocation.info("the offboarding is not finished; after you resolve the error: "
                            + commandLine(options.finish()));
                    throw e;
                }
                remaining.add(e.getMessage());
            }
        }
    }

    private void writeKit(char[] passphrase) throws IOException {
        new KitWriter(invocation.contextStore(), invocation.selectedContext().stored(), invocation.cluster())
                .write(options.kit(), passphrase, invocation.clusterProbe().collectWithRetry(), backups.repositories());
    }

    private List<String> deliveries(TokenOrigins origins) {
        List<String> lines = new ArrayList<>(tokens.deliveries(origins));
        ca.caFile()
                .ifPresent(file -> lines.add(
                        "copy " + file + " to every client; until then, the old CA key can impersonate a node"));
        backups.keyFiles().forEach(file -> lines.add("copy " + file + " to every other machine that creates backups"));
        lines.add("reissue any JWTs on a node's host: sudo raftkv-agent token NAME --role ROLE");
        lines.add("store " + options.kit()
                + " in a safe place; the other administrators need it for raftkvctl kit import");
        return lines;
    }

    private CommandReport report(List<String> remaining, List<String> deliveries) {
        String cluster = invocation.context().name();
        boolean finished = remaining.isEmpty();
        Result result = new Result(
                cluster,
                state.names(),
                finished,
                options.kit(),
                directory.path(),
                remaining,
                deliveries,
                OUTSIDE_RAFTKV);
        String outcome = finished ? " is finished" : " is NOT finished:";
        CommandReport report = CommandReport.of("Offboarding", result)
                .name(options.person())
                .line("the offboarding of ", options.person(), " from ", cluster, outcome);
        remaining.forEach(report::item);
        report.line("distribute the new credentials, if you have not done so:");
        deliveries.forEach(report::item);
        report.line("this command cannot do the following:");
        OUTSIDE_RAFTKV.forEach(report::item);
        return finished
                ? report.line("after you have distributed the tokens, delete ", directory.path())
                : report.line("then: ", commandLine(true));
    }
}
