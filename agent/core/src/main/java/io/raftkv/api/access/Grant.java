package io.raftkv.api.access;

import io.raftkv.api.Role;

/**
 * One right of a token.
 *
 * @param prefix of the keys that it holds for, empty for all; only {@code read} and {@code write} can have one
 */
public record Grant(Role role, String prefix) {
    public Grant {
        prefix = prefix == null ? "" : prefix;
    }

    public static Grant of(Role role) {
        return new Grant(role, "");
    }

    /** For people: {@code write billing/}. */
    public String describe() {
        return prefix.isEmpty() ? role.label() : role.label() + " " + prefix;
    }
}
