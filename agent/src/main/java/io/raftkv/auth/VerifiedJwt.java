package io.raftkv.auth;

/**
 * The result of verifying a JWT.
 *
 * @param issuedMillis the issue time; 0 if the token has none
 */
record VerifiedJwt(Caller caller, long issuedMillis) {}
