package io.raftkv.statemachine;

import io.raftkv.command.CommandGroup;
import io.raftkv.command.LogPosition;

/** A committed entry that carries commands. */
public record CommittedEntry(LogPosition position, CommandGroup group) {}
