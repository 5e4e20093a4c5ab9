package io.raftkv.util;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Diagnoses write failures caused by the systemd sandbox. The packaged service may write only to its state directory;
 * all other paths appear to be on a read-only file system.
 */
public final class SystemdSandboxDiagnostics {
    private SystemdSandboxDiagnostics() {}

    /** Returns a remedy if the sandbox caused the failure to write to this directory. */
    public static Optional<String> remedy(Path directory, Exception failure) {
        return remedy(directory, failure, System.getenv());
    }

    /**
     * Returns the remedy for a given environment.
     *
     * @param environment the variables in which systemd passes the state directory
     */
    static Optional<String> remedy(Path directory, Exception failure, Map<String, String> environment) {
        String stateDirectory = environment.get("STATE_DIRECTORY");
        if (stateDirectory == null
                || directory.startsWith(stateDirectory)
                || !String.valueOf(failure.getMessage()).endsWith("Read-only file system")) {
            return Optional.empty();
        }
        return Optional.of("the service may write only to " + stateDirectory + ": create " + directory
                + " with owner raftkv, run systemctl edit raftkv, add ReadWritePaths=" + directory
                + " under [Service], and restart the service");
    }
}
