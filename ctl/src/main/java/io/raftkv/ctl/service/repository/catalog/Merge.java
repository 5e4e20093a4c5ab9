package io.raftkv.ctl.service.repository.catalog;

/**
 * A planned archive that replaces the small archives at the end of a chain.
 *
 * @param base the part of the chain that stays, whose end is the new archive's parent
 * @param level the new archive's level; see {@link MergePolicy}
 */
public record Merge(BackupChain base, int level) {}
