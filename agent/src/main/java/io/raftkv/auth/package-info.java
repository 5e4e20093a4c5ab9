/**
 * Authentication and role-based authorization, using stored tokens, JWTs (RFC 7519, HS256 only) and the cluster token.
 * This package only makes access decisions, and never logs a secret.
 */
package io.raftkv.auth;
