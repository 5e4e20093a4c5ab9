package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.api.NodeApi.ProgramFormats;
import io.raftkv.api.TokenApi;
import io.raftkv.ctl.output.CtlException;
import java.util.Locale;

/** {@code --access}: whom a new cluster serves, from its first start on. */
public enum InitialAccess {
    /** TLS on both ports, and a token for every request that is not public. */
    CLOSED,
    OPEN;

    /** Versions 1.0 and 1.1 know neither tokens nor the settings that came with them. */
    public static boolean knowsTokens(ProgramFormats agent) {
        return agent.formats().getOrDefault(TokenApi.FORMAT, 1) >= TokenApi.FORMAT_VERSION;
    }

    /** @throws CtlException if this program cannot be closed from its first start on */
    public static void requireClosable(ProgramFormats agent, String remedy) {
        if (!knowsTokens(agent)) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "raftkv-agent " + agent.version() + " is too old for --access closed: it has no tokens, and cannot"
                            + " tell the certificate of a member from that of a client",
                    remedy);
        }
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
