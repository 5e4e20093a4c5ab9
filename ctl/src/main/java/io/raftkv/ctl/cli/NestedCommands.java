package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.context.NamedRepository;
import java.io.IOException;

/** The commands that one feature may run as part of its own. Their results are printed as progress output. */
public interface NestedCommands {
    /** Creates a verified backup, as {@code backup create} does. */
    void createBackup(Invocation invocation, NamedRepository repository, boolean incremental) throws IOException;

    /** Copies the newest backup, as {@code backup copy} does. */
    void copyBackup(Invocation invocation, NamedRepository from, NamedRepository to) throws IOException;

    /** Rotates the CA without a prompt, as {@code tls renew --new-ca} does. */
    void rotateCa(Invocation invocation, boolean clientsReady) throws IOException;

    /** Returns the {@code status} command, for {@link Invocation#runReadOnly}. */
    LeafCommand status();

    /** Returns the {@code doctor} command, for {@link Invocation#runReadOnly}. */
    LeafCommand doctor(boolean checkHosts);
}
