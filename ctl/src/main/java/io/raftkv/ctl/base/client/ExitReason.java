package io.raftkv.ctl.base.client;

import io.raftkv.api.StopCause;
import java.util.Optional;

/**
 * The reason that an agent exited.
 *
 * @param file the file or variable that the cause concerns, or "" if that is unknown
 * @param dataOwner the node ID that the data directory was written with, if the agent reported it
 * @param message the description for the operator
 * @param remedy the remedy that the agent logged
 */
public record ExitReason(
        StopCause cause, String file, Optional<String> dataOwner, String message, Optional<String> remedy) {
    public static ExitReason of(StopCause cause, String message) {
        return new ExitReason(cause, "", Optional.empty(), message, Optional.empty());
    }
}
