package io.raftkv.ctl.testing;

import java.util.ResourceBundle;

/** The version that Maven has given this build. */
public final class ProjectVersion {
    public static final String CURRENT =
            ResourceBundle.getBundle("io.raftkv.ctl.version").getString("version");

    private ProjectVersion() {}
}
