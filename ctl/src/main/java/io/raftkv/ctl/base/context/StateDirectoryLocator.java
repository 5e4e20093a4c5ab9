package io.raftkv.ctl.base.context;

import java.nio.file.Path;
import java.util.Map;

/**
 * Locates the directory for raftkvctl's per-user state: {@code $XDG_STATE_HOME/raftkvctl}, by default under
 * {@code ~/.local/state}.
 */
public final class StateDirectoryLocator {
    private StateDirectoryLocator() {}

    /** @param environment supplies {@code XDG_STATE_HOME} and {@code HOME} */
    public static Path of(Map<String, String> environment) {
        String stateHome = environment.getOrDefault("XDG_STATE_HOME", "");
        Path base =
                stateHome.isBlank() ? HomeDirectoryLocator.of(environment).resolve(".local/state") : Path.of(stateHome);
        return base.resolve("raftkvctl");
    }
}
