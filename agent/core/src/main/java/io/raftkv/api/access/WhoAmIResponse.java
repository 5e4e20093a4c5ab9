package io.raftkv.api.access;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.raftkv.api.Role;
import java.util.List;

/**
 * The response to {@code GET /whoami}.
 *
 * @param kind {@code token}, {@code jwt}, or {@code none} if access control is disabled
 * @param expiresMs {@code null} if the credential never expires
 * @param superseded whether the secret has been replaced by a rotation and is about to expire
 */
public record WhoAmIResponse(String name, String kind, List<Grant> grants, Long expiresMs, boolean superseded) {
    /** Returns whether access control is disabled. */
    @JsonIgnore
    public boolean isAnybody() {
        return kind.equals("none");
    }

    @JsonIgnore
    public boolean isAdministrator() {
        return grants.contains(Grant.of(Role.ADMIN));
    }
}
