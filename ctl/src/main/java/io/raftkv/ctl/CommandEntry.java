package io.raftkv.ctl;

/**
 * A top-level command's name and class. Constructor references are avoided, because the JVM would link a lambda for
 * each command at every start.
 */
record CommandEntry(String name, Class<?> command) {}
