package io.raftkv.ctl;

/** A class and not its constructor: the JVM would link a lambda for each of them, at every start. */
record CommandEntry(String name, Class<?> command) {}
