package io.raftkv.ctl.feature.restore;

/**
 * What became of the changes.
 *
 * @param leftAlone keys that somebody has changed since they were compared
 */
record KeyRestoreResult(long count, KeyListPreview leftAlone) {}
