package io.raftkv.ctl.base.client;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;

/** Signals that an agent belongs to another cluster than the context. Nothing was changed there. */
public final class OtherClusterException extends CtlException {
    private static final long serialVersionUID = 1L;

    public OtherClusterException(String endpoint, String foundId, ExpectedCluster expected) {
        super(
                ExitCode.REFUSED,
                endpoint + " belongs to cluster " + foundId + ", but the context expects " + expected.id(),
                command("check the endpoints: raftkvctl context show %s", expected.context())
                        + "\nif the cluster has lost its data: raftkvctl runbook show total-loss"
                        + "\nif the cluster was replaced on purpose: "
                        + command("raftkvctl context set %s --cluster-id %s", expected.context(), foundId));
    }
}
