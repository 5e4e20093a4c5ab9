package io.raftkv.api.access;

import java.util.List;

/**
 * The request body of {@code POST /admin/tokens}.
 *
 * @param update true to replace only the grants of an existing token, whose current secret must have this hash
 */
public record CreateTokenRequest(String name, String sha256, List<Grant> grants, Long expiresMs, Boolean update) {

    public CreateTokenRequest(String name, String sha256, List<Grant> grants, Long expiresMs) {
        this(name, sha256, grants, expiresMs, null);
    }
}
