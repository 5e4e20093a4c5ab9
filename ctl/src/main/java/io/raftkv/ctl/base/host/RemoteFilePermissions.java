package io.raftkv.ctl.base.host;

/**
 * @param mode octal
 * @param owner {@code user:group}
 */
public record RemoteFilePermissions(String mode, String owner) {
    /** Of a configuration that holds secrets: the agent may read it. */
    public static final RemoteFilePermissions CONFIG_FILE = new RemoteFilePermissions("640", "root:raftkv");
}
