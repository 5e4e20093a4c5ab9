package io.raftkv.api.access;

import java.util.List;

/** The request body of {@code POST /admin/tokens}. */
public record CreateTokenRequest(String name, String sha256, List<Grant> grants, Long expiresMs) {}
