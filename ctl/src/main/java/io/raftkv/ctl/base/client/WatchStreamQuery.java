package io.raftkv.ctl.base.client;

import java.util.OptionalLong;

/**
 * What to watch.
 *
 * @param after empty for the changes from now on
 * @param initial whether the whole content comes first, unless the agent knows all changes after {@code after}
 */
public record WatchStreamQuery(String prefix, OptionalLong after, boolean initial, boolean values) {
    public WatchStreamQuery from(OptionalLong revision) {
        return new WatchStreamQuery(prefix, revision, initial, values);
    }

    String target() {
        return "/watch?values=" + values
                + (prefix.isEmpty() ? "" : "&prefix=" + KeyUrlEncoder.encodeQuery(prefix))
                + (after.isEmpty() ? "" : "&after=" + after.getAsLong())
                + (initial ? "&initial=true" : "");
    }
}
