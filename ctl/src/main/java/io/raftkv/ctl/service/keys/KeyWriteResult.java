package io.raftkv.ctl.service.keys;

/**
 * The result of executing a {@link KeyWritePlan}.
 *
 * @param leftAlone the keys that were skipped because they changed after the comparison
 */
public record KeyWriteResult(long count, KeyListPreview leftAlone) {
    public static final KeyWriteResult NONE = new KeyWriteResult(0, KeyListPreview.NONE);
}
