package io.raftkv.ctl;

import java.util.List;

record CommandCategory(String heading, List<CommandEntry> entries) {}
