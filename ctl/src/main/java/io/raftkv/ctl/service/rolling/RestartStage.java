package io.raftkv.ctl.service.rolling;

/** Whether the node runs its old process or a new one. */
enum RestartStage {
    /** The process that is to be replaced. */
    BEFORE,
    DOWN,
    /** Another process, whoever started it. */
    AFTER
}
