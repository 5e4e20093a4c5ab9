package io.raftkv.ctl.base.remedy;

/**
 * One step of a {@link Remedy}. It has an instruction, a command, or both; the other components may be {@code null}.
 *
 * @param target the node, operation or backup that the command names
 * @param command a shell command, in which uppercase words are placeholders
 */
public record Action(ActionKind kind, String target, String instruction, String command) {
    String text() {
        if (instruction == null || command == null) {
            return instruction == null ? command : instruction;
        }
        return instruction + ": " + command;
    }
}
