package io.raftkv.ctl.base.host;

import io.raftkv.util.Check;
import java.util.Optional;

/**
 * The desired path, mode and owner of a file on a host.
 *
 * @param path the absolute path
 * @param mode the octal mode, as accepted by {@code chmod}
 * @param owner {@code user:group}, or empty for the user who writes the file
 */
public record HostFileSpec(String path, String mode, Optional<String> owner) {
    public HostFileSpec {
        Check.argument(path.startsWith("/") && !path.endsWith("/"), "'%s' is not an absolute path of a file", path);
        Check.argument(mode.matches("[0-7]{3,4}"), "'%s' is not a valid file mode", mode);
    }

    public static HostFileSpec of(String path, String mode) {
        return new HostFileSpec(path, mode, Optional.empty());
    }
}
