package io.raftkv.ctl.cli;

import java.util.Locale;

/** The values of {@code --access}, which sets whether a new cluster is secured from its first start. */
public enum InitialAccess {
    /** TLS on both ports, and a token for every request that is not public. */
    SECURED,
    UNSECURED;

    public boolean isSecured() {
        return this == SECURED;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
