package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.output.CtlException;
import java.util.Collection;

/** Validates the zones that an operator enters. */
final class ZoneName {
    private ZoneName() {}

    /** Returns the name, which may be empty or {@code null}. */
    static String requireValid(String name) {
        if (name != null && !name.matches("([A-Za-z0-9][\\w.-]{0,62})?")) {
            throw CtlException.usage(
                    "'" + name + "' is not a zone name",
                    "use up to 63 letters, digits, dots, hyphens and underscores, as in eu-west-1a");
        }
        return name;
    }

    /** Rejects a zone that differs from another only by case, because the two would count as separate zones. */
    static void requireSameSpelling(String name, Collection<String> others) {
        for (String other : others) {
            if (other.equalsIgnoreCase(name) && !other.equals(name)) {
                throw CtlException.usage(
                        "the zones " + name + " and " + other + " differ only by case",
                        "use one spelling for one zone");
            }
        }
    }
}
