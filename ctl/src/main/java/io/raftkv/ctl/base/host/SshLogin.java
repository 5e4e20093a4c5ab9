package io.raftkv.ctl.base.host;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The parameters of an SSH login.
 *
 * @param name the name used in messages
 * @param destination the {@code ssh} destination: {@code user@name} or {@code ssh://user@name:port}
 * @param configuration an optional SSH configuration file that replaces the user and system files
 * @param identity if present, the only key to offer
 */
public record SshLogin(String name, String destination, Optional<Path> configuration, Optional<Path> identity) {}
