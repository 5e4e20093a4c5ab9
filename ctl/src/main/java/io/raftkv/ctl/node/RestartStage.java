package io.raftkv.ctl.node;

/** Whether the node runs its old process or a new one. */
enum RestartStage {
    /** The process that is to be replaced. */
    BEFORE,
    DOWN,
    /** Another process, whoever started it. */
    AFTER
}
