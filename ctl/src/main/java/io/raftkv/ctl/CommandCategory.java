package io.raftkv.ctl;

import java.util.List;

/** A heading in {@code --help} and the commands listed under it. */
record CommandCategory(String heading, List<CommandEntry> entries) {}
