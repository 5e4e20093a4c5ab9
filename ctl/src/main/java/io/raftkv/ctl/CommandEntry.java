package io.raftkv.ctl;

/**
 * A top-level command's name and class. Constructor references are avoided, because the JVM would link a lambda for
 * each command at every start.
 *
 * @param alias whether the command only repeats other commands, and is therefore omitted from {@code --help}
 */
record CommandEntry(String name, Class<?> command, boolean alias) {
    CommandEntry(String name, Class<?> command) {
        this(name, command, false);
    }

    static CommandEntry alias(String name, Class<?> command) {
        return new CommandEntry(name, command, true);
    }
}
