package io.raftkv.api.access;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.raftkv.api.Role;
import java.util.List;

/**
 * {@code GET /whoami}.
 *
 * @param kind {@code token}, {@code jwt}, or {@code none} while access control is off
 * @param expiresMs {@code null} for never
 * @param superseded whether its secret is the older one of two, and is about to end
 */
public record WhoAmIResponse(String name, String kind, List<Grant> grants, Long expiresMs, boolean superseded) {
    /** Whether access control is off. */
    @JsonIgnore
    public boolean isAnybody() {
        return kind.equals("none");
    }

    @JsonIgnore
    public boolean isAdministrator() {
        return grants.contains(Grant.of(Role.ADMIN));
    }
}
