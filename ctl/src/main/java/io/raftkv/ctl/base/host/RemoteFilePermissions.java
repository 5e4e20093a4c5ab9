package io.raftkv.ctl.base.host;

/**
 * The mode and owner of a file on a host.
 *
 * @param mode the octal mode
 * @param owner {@code user:group}
 */
public record RemoteFilePermissions(String mode, String owner) {
    /** The permissions for a configuration file that contains secrets and that the agent must read. */
    public static final RemoteFilePermissions CONFIG_FILE = new RemoteFilePermissions("640", "root:raftkv");
}
