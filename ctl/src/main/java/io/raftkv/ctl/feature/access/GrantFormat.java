package io.raftkv.ctl.feature.access;

import io.raftkv.api.access.Grant;
import java.util.List;
import java.util.stream.Collectors;

/** Formats grants for the {@code token} and {@code whoami} commands. */
final class GrantFormat {
    private GrantFormat() {}

    /** Formats grants for display, for example {@code write billing/, read shared/}. */
    static String describe(List<Grant> grants) {
        return grants.stream().map(Grant::describe).collect(Collectors.joining(", "));
    }
}
