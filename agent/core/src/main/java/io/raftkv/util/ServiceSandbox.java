package io.raftkv.util;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** The packaged service may write only to its own directory. To the agent, all other places look like a read-only disk. */
public final class ServiceSandbox {
    private ServiceSandbox() {}

    /** What to do about this failure to write there, if it is the service that forbids it. */
    public static Optional<String> remedy(Path directory, Exception failure) {
        return remedy(directory, failure, System.getenv());
    }

    /** @param environment in which systemd names the service's own directory */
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
