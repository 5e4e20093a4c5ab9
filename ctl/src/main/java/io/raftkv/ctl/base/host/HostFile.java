package io.raftkv.ctl.base.host;

import io.raftkv.util.Check;
import java.util.Optional;

/**
 * A file on a host, as it shall be.
 *
 * @param path absolute
 * @param mode octal, as {@code chmod} takes it
 * @param owner {@code user:group}; whoever writes it when empty
 */
public record HostFile(String path, String mode, Optional<String> owner) {
    public HostFile {
        Check.argument(path.startsWith("/") && !path.endsWith("/"), "'%s' is not an absolute path of a file", path);
        Check.argument(mode.matches("[0-7]{3,4}"), "'%s' is not a valid file mode", mode);
    }

    public static HostFile of(String path, String mode) {
        return new HostFile(path, mode, Optional.empty());
    }
}
