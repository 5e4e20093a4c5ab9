package io.raftkv.auth;

/** @param issuedMillis 0 for a token that does not say it */
record VerifiedJwt(Caller caller, long issuedMillis) {}
