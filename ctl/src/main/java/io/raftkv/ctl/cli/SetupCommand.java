package io.raftkv.ctl.cli;

/**
 * The base class for commands that establish a state and are safe to repeat. Their results and plans have the field {@code
 * changed}, which is false for {@link Change#none} and {@code Plan.NONE}. A command may use those only if it has observed the
 * requested state, so an unknown state counts as a change.
 */
public abstract class SetupCommand extends ChangeCommand {}
