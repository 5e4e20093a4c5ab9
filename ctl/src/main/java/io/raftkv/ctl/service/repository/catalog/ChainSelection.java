package io.raftkv.ctl.service.repository.catalog;

import java.util.List;

/**
 * The backup chain selected for a restore target, and its alternatives.
 *
 * @param chain the chain that ends with the first archive covering the target
 * @param others the best chain of each other history, which has different data at the same index or time
 */
public record ChainSelection(BackupChain chain, List<BackupChain> others) {
    public ChainSelection {
        others = List.copyOf(others);
    }
}
