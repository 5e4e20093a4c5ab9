package io.raftkv.ctl.service.rolling;

/** Indicates whether a node is running its original process, no process or a new process. */
enum RestartStage {
    /** The original process is still running. */
    BEFORE,
    DOWN,
    /** A new process is running, regardless of who started it. */
    AFTER
}
