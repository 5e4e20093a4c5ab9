package io.raftkv.ctl.base.host;

import java.io.OutputStream;

/** Runs programs on one machine, either locally or through OpenSSH. Thread-safe. */
public interface CommandRunner {

    /**
     * Runs a program to completion.
     *
     * @param output receives standard output as it arrives; an exception from this stream kills the program and is
     *     rethrown
     * @throws HostException if the machine is unreachable or the command times out, but never because of the exit
     *     status
     */
    CommandExit run(HostCommand command, OutputStream output);
}
