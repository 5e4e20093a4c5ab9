package io.raftkv.api.access;

import java.util.List;

/**
 * Records who issued a token's secret. Stored under {@code origin/<sha256>} in the system key space, and kept after the
 * secret becomes invalid.
 *
 * @param issuedBy the name of the credential that issued the secret, followed by that credential's issuers
 * @param traced whether {@code issuedBy} is complete, which means that it ends at an administrator's login on a host
 * @param updatedMs the time at which the secret was issued or, later, removed from its token
 */
public record SecretOrigin(String sha256, String token, List<String> issuedBy, boolean traced, long updatedMs) {}
