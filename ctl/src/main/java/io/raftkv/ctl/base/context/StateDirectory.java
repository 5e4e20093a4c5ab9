package io.raftkv.ctl.base.context;

import java.nio.file.Path;
import java.util.Map;

/**
 * Locates the directory for raftkvctl's per-user state: {@code $XDG_STATE_HOME/raftkvctl}, by default under
 * {@code ~/.local/state}.
 */
public final class StateDirectory {
    private StateDirectory() {}

    /** @param environment supplies {@code XDG_STATE_HOME} and {@code HOME} */
    public static Path of(Map<String, String> environment) {
        String stateHome = environment.getOrDefault("XDG_STATE_HOME", "");
        Path base = stateHome.isBlank() ? HomeDirectory.of(environment).resolve(".local/state") : Path.of(stateHome);
        return base.resolve("raftkvctl");
    }
}
