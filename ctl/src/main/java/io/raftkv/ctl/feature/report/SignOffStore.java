package io.raftkv.ctl.feature.report;

import io.raftkv.api.Json;
import io.raftkv.ctl.base.context.StateDirectoryLocator;
import io.raftkv.disk.AtomicFile;
import io.raftkv.disk.Disk;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Stores the last sign-off of each checklist item, as one small file per item in the user's state directory. */
final class SignOffStore {
    private final Disk disk = new LocalDisk();
    private final Path directory;

    /** Creates a store keyed by cluster ID, which survives a restore and is independent of context names. */
    SignOffStore(Map<String, String> environment, String clusterId) {
        directory = StateDirectoryLocator.of(environment)
                .resolve("sign-offs")
                .resolve(clusterId.replaceAll("[^\\w-]", "_"));
    }

    void record(ChecklistItem checklistItem, SignOff signOff) throws IOException {
        new LocalDisk().createDirectories(directory);
        file(checklistItem).write(Json.mapper().writeValueAsBytes(signOff));
    }

    /**
     * Reads all sign-offs.
     *
     * @param warn receives a warning for each unreadable file, whose item counts as never signed off
     */
    Map<ChecklistItem, SignOff> read(Consumer<String> warn) {
        Map<ChecklistItem, SignOff> all = new EnumMap<>(ChecklistItem.class);
        for (ChecklistItem checklistItem : ChecklistItem.values()) {
            try {
                Optional<byte[]> bytes = file(checklistItem).readWithoutSync();
                if (bytes.isPresent()) {
                    all.put(checklistItem, Json.mapper().readValue(bytes.get(), SignOff.class));
                }
            } catch (IOException e) {
                warn.accept(file(checklistItem).path() + " cannot be read; to recreate it: "
                        + MaintenanceChecks.signOffCommand(checklistItem));
            }
        }
        return all;
    }

    private AtomicFile file(ChecklistItem checklistItem) {
        return new AtomicFile(disk, directory.resolve(checklistItem + ".json"));
    }
}
