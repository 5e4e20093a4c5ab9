package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Supplies the backup IDs in all named local repositories for shell completion. */
public final class BackupIdCompletions implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
        List<String> ids = new ArrayList<>(List.of(Repository.LATEST));
        try {
            for (NamedRepository location :
                    ContextStore.open(Optional.empty(), System.getenv()).repositories()) {
                Optional<Path> directory = location.address().directory();
                if (directory.isPresent()) { // completion must not wait for the network
                    Repository local = Repository.open(DirectoryStorage.of(directory.get()));
                    local.catalog().entries().forEach(entry -> ids.add(entry.id()));
                }
            }
        } catch (IOException | CtlException e) {
            return ids.iterator(); // completion ignores errors, such as an unmounted disk
        }
        return ids.iterator();
    }
}
