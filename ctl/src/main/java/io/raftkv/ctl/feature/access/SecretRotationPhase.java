package io.raftkv.ctl.feature.access;

import static io.raftkv.ctl.base.host.ServiceEnvFile.SECOND_SECRET;
import static io.raftkv.ctl.base.host.ServiceEnvFile.SECRET;

import io.raftkv.ctl.base.host.ServiceEnvFile;
import io.raftkv.ctl.service.credentials.JwtSecretProvisioner;
import java.util.Optional;

/** A phase of a JWT secret rotation. Nodes in adjacent phases accept each other's secret. */
enum SecretRotationPhase {
    ACCEPT("accept the new secret too"),
    USE("use the new secret, and still accept the old one"),
    FORGET("refuse the old secret");

    private final String description;

    SecretRotationPhase(String description) {
        this.description = description;
    }

    /** Returns the text for plans. It is also part of the journaled step names, so it must never be reworded. */
    String description() {
        return description;
    }

    /** Returns whether a secrets file has completed this phase of the rotation to the secret with the given number. */
    boolean isAppliedIn(String text, int number) {
        boolean used = has(text, SECRET, number);
        return switch (this) {
            case ACCEPT -> used || has(text, SECOND_SECRET, number);
            case USE -> used;
            case FORGET -> used && ServiceEnvFile.valueIn(text, SECOND_SECRET).isEmpty();
        };
    }

    private static boolean has(String text, String variable, int number) {
        return ServiceEnvFile.valueIn(text, variable)
                .map(JwtSecretProvisioner::number)
                .equals(Optional.of(number));
    }
}
