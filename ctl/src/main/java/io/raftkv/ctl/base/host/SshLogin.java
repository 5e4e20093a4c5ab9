package io.raftkv.ctl.base.host;

import java.nio.file.Path;
import java.util.Optional;

/**
 * How to get in.
 *
 * @param name for messages
 * @param destination as {@code ssh} takes it: {@code user@name}, or {@code ssh://user@name:port}
 * @param configuration of ssh instead of the user's and the system's, if given
 * @param identity the only key that is offered, if given
 */
public record SshLogin(String name, String destination, Optional<Path> configuration, Optional<Path> identity) {}
