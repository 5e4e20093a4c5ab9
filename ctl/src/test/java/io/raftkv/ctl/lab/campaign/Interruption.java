package io.raftkv.ctl.lab.campaign;

import java.util.List;

/** The operator's reaction after a procedure's command was killed, if it is killed at all. */
enum Interruption {
    NONE,
    /** The operation is resumed. A command without a journal is repeated. */
    RESUME,
    ABORT;

    static final List<Interruption> ALL = List.of(values());
    static final List<Interruption> REPEATABLE = List.of(NONE, RESUME);
}
