package io.raftkv.api;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A caller's level of access. Each role includes the preceding roles, except that {@link #WRITE} does not include
 * {@link #BACKUP}.
 */
public enum Role {
    /** Any caller, with or without credentials. */
    PUBLIC,
    /** Access to metrics and statistics, but not to keys. */
    MONITOR,
    READ,
    /** Read access to all keys and to everything else that a backup needs. */
    BACKUP,
    WRITE,
    ADMIN;

    /** Returns the name used in tokens and documents. */
    @JsonValue
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Parses one of the roles that every version accepts in a JWT. Returns empty for any other label, including
     * {@code null}.
     */
    public static Optional<Role> ofJwt(String label) {
        return Stream.of(READ, WRITE, ADMIN)
                .filter(role -> role.label().equals(label))
                .findFirst();
    }

    /** Returns whether this role grants the {@code required} role's access. */
    public boolean includes(Role required) {
        return compareTo(required) >= 0 && !(this == WRITE && required == BACKUP);
    }
}
