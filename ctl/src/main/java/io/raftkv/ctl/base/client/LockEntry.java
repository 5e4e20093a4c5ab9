package io.raftkv.ctl.base.client;

import java.util.Optional;

/**
 * A lock key's value, revision and session.
 *
 * @param session the session that holds the key or to which the key is attached, if any
 */
public record LockEntry(String value, long revision, Optional<String> session) {}
