package io.raftkv.ctl.lab.campaign;

import java.util.List;

/** The event that interrupts a procedure's command, and the operator's reaction. */
enum Interruption {
    NONE,
    /** The command is killed, and the operation is resumed. A command without a journal is repeated. */
    RESUME,
    /** The command is killed, and the operation is rolled back. */
    ABORT,
    /** A node's host is lost permanently while the command runs. */
    LOST_NODE,
    /** The command is killed, and a second administrator continues without the first workstation. */
    LOST_WORKSTATION;

    static final List<Interruption> ALL = List.of(values());
    static final List<Interruption> JOURNALED = List.of(NONE, RESUME, ABORT);
    static final List<Interruption> REPEATABLE = List.of(NONE, RESUME);

    boolean losesMachine() {
        return this == LOST_NODE || this == LOST_WORKSTATION;
    }
}
