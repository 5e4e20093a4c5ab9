package io.raftkv.ctl.base.client;

import java.util.OptionalLong;

/**
 * The parameters of a watch request.
 *
 * @param after the revision to resume after, or empty for new changes only
 * @param initial whether the current contents are sent first, unless the agent retains all changes since {@code after}
 */
public record WatchStreamQuery(
        String prefix, OptionalLong after, boolean initial, boolean values, boolean previousValues) {
    public WatchStreamQuery from(OptionalLong revision) {
        return new WatchStreamQuery(prefix, revision, initial, values, previousValues);
    }

    String target() {
        return "/watch?values=" + values
                + (prefix.isEmpty() ? "" : "&prefix=" + PercentEncoder.encodeQuery(prefix))
                + (after.isEmpty() ? "" : "&after=" + after.getAsLong())
                + (initial ? "&initial=true" : "") + (previousValues ? "&previous_values=true" : "");
    }
}
