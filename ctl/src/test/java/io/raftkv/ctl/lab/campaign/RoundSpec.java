package io.raftkv.ctl.lab.campaign;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The selection for one round, written as {@code restore-keys:frozen:resume}, with {@code :aged} for an aged cluster. */
record RoundSpec(Procedure procedure, Condition condition, Interruption interruption, boolean aged) {
    RoundSpec {
        if (interruption.losesMachine() && condition != Condition.NONE) {
            throw new IllegalArgumentException("a lost node or workstation requires the condition none");
        }
    }

    static RoundSpec parse(String text) {
        String[] names = text.toUpperCase(Locale.ROOT).replace('-', '_').split(":", -1);
        boolean aged = names.length == 4 && names[3].equals("AGED");
        if (names.length != 3 && !aged) {
            throw new IllegalArgumentException("expected PROCEDURE:CONDITION:INTERRUPTION[:aged], but found " + text);
        }
        return new RoundSpec(
                Procedure.valueOf(names[0]), Condition.valueOf(names[1]), Interruption.valueOf(names[2]), aged);
    }

    static List<RoundSpec> parseAll(String text) {
        return Stream.of(text.split(",")).map(RoundSpec::parse).toList();
    }

    /** Returns all combinations that apply. */
    static Stream<RoundSpec> all(boolean aged) {
        return Stream.of(Procedure.values())
                .flatMap(procedure -> Stream.of(Condition.values())
                        .filter(procedure::appliesTo)
                        .flatMap(condition -> procedure.interruptions().stream()
                                .filter(interruption -> condition == Condition.NONE || !interruption.losesMachine())
                                .map(interruption -> new RoundSpec(procedure, condition, interruption, aged))));
    }

    boolean isPrescribed() {
        return procedure.prescribedFor().contains(condition);
    }

    /** Returns whether the procedure has to complete without any repair. */
    boolean mustComplete() {
        return isPrescribed() || !condition.isProblem();
    }

    /** Returns the options to append to the procedure's commands. They shorten waits that may never end. */
    String options() {
        boolean mayHang = aged || interruption.losesMachine();
        return mayHang && condition == Condition.NONE ? " --timeout 60s" : condition.options();
    }

    /** Returns whether the round ends on the new version, because a replacement has no version to roll back to. */
    boolean keepsUpgrade() {
        return procedure == Procedure.UPGRADE && interruption == Interruption.LOST_NODE;
    }

    @Override
    public String toString() {
        return (procedure + ":" + condition + ":" + interruption + (aged ? ":aged" : ""))
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }
}
