package io.raftkv.auth;

import io.raftkv.auth.Caller.Role;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Who sends a request, and what it may do.
 *
 * @param name for the audit: the {@code sub} of a token, the name of an API key
 * @param clusterMember whether it proved to be a member by the cluster token
 */
public record Caller(String name, Role role, boolean clusterMember) {
    /** Everybody, while access control is off. */
    public static final Caller UNRESTRICTED = new Caller("anonymous", Role.ADMIN, true);

    /** Somebody without credentials. */
    public static final Caller ANONYMOUS = new Caller("anonymous", Role.PUBLIC, false);

    public Caller(String name, Role role) {
        this(name, role, false);
    }

    /** What a caller may do. Each role includes those before it. */
    public enum Role {
        /** Anybody, also without credentials. */
        PUBLIC("public"),
        READ("read"),
        WRITE("write"),
        ADMIN("admin");

        private final String label;

        Role(String label) {
            this.label = label;
        }

        /** As it stands in tokens and documents. */
        public String label() {
            return label;
        }

        /** The role that a token can have under this label; empty for any other text, and for {@code null}. */
        public static Optional<Role> ofToken(String label) {
            return Stream.of(READ, WRITE, ADMIN)
                    .filter(role -> role.label.equals(label))
                    .findFirst();
        }

        /** Whether a caller with this role may use what needs {@code required}. */
        public boolean includes(Role required) {
            return compareTo(required) >= 0;
        }
    }
}
