package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.TokenApi;
import io.raftkv.api.node.AgentBinaryInfo;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.TypeConversionException;

/** The values of {@code --access}, which sets whether a new cluster is secured from its first start. */
public enum InitialAccess {
    /** TLS on both ports, and a token for every request that is not public. */
    SECURED,
    UNSECURED,
    /** The earlier spelling of {@link #SECURED}, hidden from help and completion. */
    CLOSED,
    /** The earlier spelling of {@link #UNSECURED}, hidden from help and completion. */
    OPEN;

    public boolean isSecured() {
        return this == SECURED || this == CLOSED;
    }

    static List<String> currentNames() {
        return List.of(SECURED.toString(), UNSECURED.toString());
    }

    /** Accepts both spellings of a mode, but lists only the current spellings in its error. */
    public static InitialAccess parse(String text) {
        for (InitialAccess access : values()) {
            if (access.name().equalsIgnoreCase(text)) {
                return access.isSecured() ? SECURED : UNSECURED;
            }
        }
        throw new TypeConversionException("'" + text + "' is not one of " + String.join(", ", currentNames()));
    }

    /** Returns whether the agent supports tokens and the related settings. Versions 1.0 and 1.1 do not. */
    public static boolean supportsTokens(AgentBinaryInfo agent) {
        return agent.formats().getOrDefault(TokenApi.FORMAT, 1) >= TokenApi.FORMAT_VERSION;
    }

    /**
     * Checks that the agent's version can start as a secured cluster.
     *
     * @throws CtlException if the version is too old
     */
    public static void requireSecurable(AgentBinaryInfo agent, String remedy) {
        if (!supportsTokens(agent)) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "raftkv-agent " + agent.version() + " is too old for --access secured: it does not support tokens"
                            + " and cannot distinguish member certificates from client certificates",
                    remedy);
        }
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
