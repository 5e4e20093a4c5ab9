package io.raftkv.api.access;

import io.raftkv.api.Role;

/**
 * A permission that a token grants.
 *
 * @param prefix the key prefix that the grant applies to, or empty for all keys; allowed only for {@code read} and
 *     {@code write}
 */
public record Grant(Role role, String prefix) {
    public Grant {
        prefix = prefix == null ? "" : prefix;
    }

    public static Grant of(Role role) {
        return new Grant(role, "");
    }

    /** Returns a human-readable form, such as {@code write billing/}. */
    public String describe() {
        return prefix.isEmpty() ? role.label() : role.label() + " " + prefix;
    }
}
