package io.raftkv.ctl.lab.campaign;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The selection for one round, written as {@code restore-keys:frozen:resume}. */
record RoundSpec(Procedure procedure, Condition condition, Interruption interruption) {
    static RoundSpec parse(String text) {
        String[] names = text.toUpperCase(Locale.ROOT).replace('-', '_').split(":", -1);
        if (names.length != 3) {
            throw new IllegalArgumentException("expected PROCEDURE:CONDITION:INTERRUPTION, but found " + text);
        }
        return new RoundSpec(Procedure.valueOf(names[0]), Condition.valueOf(names[1]), Interruption.valueOf(names[2]));
    }

    static List<RoundSpec> parseAll(String text) {
        return Stream.of(text.split(",")).map(RoundSpec::parse).toList();
    }

    /** Returns all combinations that apply. */
    static Stream<RoundSpec> all() {
        return Stream.of(Procedure.values())
                .flatMap(procedure -> Stream.of(Condition.values())
                        .filter(procedure::appliesTo)
                        .flatMap(condition -> procedure.interruptions().stream()
                                .map(interruption -> new RoundSpec(procedure, condition, interruption))));
    }

    boolean isPrescribed() {
        return procedure.prescribedFor().contains(condition);
    }

    /** Returns whether the procedure has to complete without any repair. */
    boolean mustComplete() {
        return isPrescribed() || !condition.isProblem();
    }

    @Override
    public String toString() {
        return (procedure + ":" + condition + ":" + interruption)
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }
}
