package io.raftkv.main;

import io.raftkv.api.StopCause;
import io.raftkv.statemachine.KeySpaceException;
import java.net.BindException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the machine-readable line that precedes the message of a refusal or a fatal exit. raftkvctl reads the line. */
final class ExitLog {
    private static final Logger LOG = LoggerFactory.getLogger(ExitLog.class);

    private ExitLog() {}

    static void write(StopCause cause, Object file) {
        write(cause, file, Optional.empty());
    }

    /** @param dataOwner the node ID that the data directory was written with */
    static void write(StopCause cause, Object file, Optional<String> dataOwner) {
        LOG.error(
                "agent exiting cause={}{} file={}",
                cause,
                dataOwner.map(id -> " data_of=" + id).orElse(""),
                file);
    }

    /** Recognizes the failures that have their own remedy. The JDK reports a full disk only by the C library's message. */
    static StopCause causeOf(Throwable failure, StopCause otherwise) {
        for (Throwable each :
                Stream.iterate(failure, Objects::nonNull, Throwable::getCause).toList()) {
            if ((each instanceof KeySpaceException state && state.isOutOfSpace())
                    || String.valueOf(each.getMessage()).endsWith("No space left on device")) {
                return StopCause.NO_SPACE;
            }
            if (each instanceof BindException) {
                return StopCause.PORT_IN_USE;
            }
        }
        return otherwise;
    }
}
