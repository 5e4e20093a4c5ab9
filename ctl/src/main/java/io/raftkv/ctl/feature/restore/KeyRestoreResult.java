package io.raftkv.ctl.feature.restore;

/**
 * The result of writing restored keys.
 *
 * @param leftAlone the keys that were skipped because they changed after the comparison
 */
record KeyRestoreResult(long count, KeyListPreview leftAlone) {}
