/** Requests and responses for tokens, security settings and the audit log. */
package io.raftkv.api.access;
