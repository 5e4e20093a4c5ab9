package io.raftkv.ctl.feature.access;

import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.credentials.RotationRecords;
import io.raftkv.ctl.service.repository.BackupKeyRotation;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Plans an offboarding's backup key rotations and its final backup. */
final class BackupOffboarding {
    private final Invocation invocation;
    private final OffboardingState state;

    /** One rotation for each group of repositories that share a key. */
    private final List<BackupKeyRotation> rotations = new ArrayList<>();

    private final List<String> unencrypted = new ArrayList<>();

    /**
     * Selects the repositories, and marks the keys of newly selected repositories as compromised.
     *
     * @param given the values of {@code --repo}
     */
    BackupOffboarding(Invocation invocation, OffboardingState state, List<String> given) throws IOException {
        this.invocation = invocation;
        this.state = state;
        List<NamedRepository> known = invocation.contextStore().repositories();
        List<NamedRepository> selected = select(known, given.isEmpty() ? List.copyOf(state.repositories()) : given);
        for (NamedRepository location : selected) {
            if (open(location).marker().keyId() == null) {
                unencrypted.add(location.name());
            } else if (rotations.stream()
                    .noneMatch(rotation -> rotation.repositories().contains(location.name()))) {
                BackupKeyRotation rotation = BackupKeyRotation.of(location, known, this::open);
                if (Collections.disjoint(rotation.repositories(), state.repositories())) {
                    state.compromised().addAll(rotation.keyIds());
                }
                rotations.add(rotation);
            }
        }
        state.repositories().clear();
        selected.forEach(location -> state.repositories().add(location.name()));
    }

    private Repository open(NamedRepository location) throws IOException {
        return RepositoryOption.open(invocation, location);
    }

    /** Defaults to the named repositories, except those that hold only other clusters' backups. */
    private List<NamedRepository> select(List<NamedRepository> known, List<String> given) throws IOException {
        List<NamedRepository> selected = new ArrayList<>(given.stream()
                .map(name -> RepositoryOption.named(name, known))
                .distinct()
                .toList());
        for (NamedRepository location : given.isEmpty() ? known : List.<NamedRepository>of()) {
            List<CatalogEntry> entries = open(location).catalog().entries();
            if (entries.isEmpty()
                    || entries.stream().anyMatch(entry -> entry.clusterId().equals(state.clusterId()))) {
                selected.add(location);
            }
        }
        if (selected.isEmpty() || !known.containsAll(selected)) {
            throw CtlException.refused(
                    "offboarding ends with a new backup, which requires a repository that is named in the context file",
                    "raftkvctl kit import FILE; or: raftkvctl repo init DIR --name NAME --encrypt --key-file FILE");
        }
        return selected;
    }

    /** Returns the repositories that the new recovery kit must contain. */
    List<NamedRepository> repositories() {
        return invocation.contextStore().repositories().stream()
                .filter(each -> state.repositories().contains(each.name())
                        || rotations.stream()
                                .anyMatch(rotation -> rotation.repositories().contains(each.name())))
                .toList();
    }

    List<OffboardingTask> keyTasks() {
        return rotations.stream()
                .filter(rotation -> !Collections.disjoint(rotation.keyIds(), state.compromised()))
                .map(rotation -> new OffboardingTask(rotation.description(), () -> {
                    String keyId = rotation.execute(state.compromised(), invocation::warn);
                    new RotationRecords(invocation.client()).recordBackupKey(keyId, invocation.output());
                }))
                .toList();
    }

    /** Creates one backup for each key and copies it, because separate backups could collide in a scheduled copy. */
    List<OffboardingTask> backupTasks() {
        List<OffboardingTask> tasks = new ArrayList<>();
        Stream.concat(rotations.stream().map(BackupKeyRotation::repositories), Stream.of(unencrypted))
                .forEach(group -> {
                    List<String> names = group.stream()
                            .filter(state.repositories()::contains)
                            .toList();
                    for (String name : names) {
                        tasks.add(name.equals(names.get(0)) ? createTask(name) : copyTask(names.get(0), name));
                    }
                });
        return tasks;
    }

    private OffboardingTask createTask(String name) {
        return new OffboardingTask(
                "create a full backup in " + name,
                () -> invocation.commands().createBackup(invocation, named(name), false));
    }

    private OffboardingTask copyTask(String from, String to) {
        return new OffboardingTask(
                "copy the backup to " + to, () -> invocation.commands().copyBackup(invocation, named(from), named(to)));
    }

    private NamedRepository named(String name) {
        return RepositoryOption.named(name, invocation.contextStore().repositories());
    }

    /** Describes the repositories that a key rotation cannot protect. */
    List<String> manualRotations() {
        return unencrypted.stream()
                .map(name -> "replace the storage credentials of " + name + ", whose backups are not encrypted")
                .toList();
    }

    List<Path> keyFiles() {
        return rotations.stream()
                .flatMap(rotation -> rotation.keyFiles().stream())
                .toList();
    }
}
