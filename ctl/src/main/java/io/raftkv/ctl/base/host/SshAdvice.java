package io.raftkv.ctl.base.host;

/** Builds the remedy for a command that needs a node's host, but has no SSH access to it. */
public final class SshAdvice {
    private SshAdvice() {}

    /** Adds the alternative for containers to a remedy that configures SSH access. */
    public static String orWithoutSsh(String remedy) {
        return remedy + "; this command needs SSH, so for containers see: raftkvctl runbook show containers";
    }
}
