package io.raftkv.ctl.service.repository;

import java.util.List;

/**
 * @param chain ends with the first archive that holds the target
 * @param others that hold something else under the same index or time: the best of each other history
 */
public record ChainSelection(BackupChain chain, List<BackupChain> others) {
    public ChainSelection {
        others = List.copyOf(others);
    }
}
