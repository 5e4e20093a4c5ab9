package io.raftkv.api;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What a caller may do. Each role includes those before it, except that {@link #WRITE} does not make backups. */
public enum Role {
    /** Anybody, also without credentials. */
    PUBLIC,
    /** Figures, and no keys. */
    MONITOR,
    READ,
    /** All keys, and all that a backup needs. */
    BACKUP,
    WRITE,
    ADMIN;

    /** As it stands in tokens and documents. */
    @JsonValue
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Those that a JWT can have, as all versions read it; empty for any other text, and for {@code null}. */
    public static Optional<Role> ofJwt(String label) {
        return Stream.of(READ, WRITE, ADMIN)
                .filter(role -> role.label().equals(label))
                .findFirst();
    }

    /** Whether a caller with this role may use what needs {@code required}. */
    public boolean includes(Role required) {
        return compareTo(required) >= 0 && !(this == WRITE && required == BACKUP);
    }
}
