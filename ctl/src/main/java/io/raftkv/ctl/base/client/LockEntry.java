package io.raftkv.ctl.base.client;

import java.util.Optional;

/** @param session to which the key is bound, if to any */
public record LockEntry(String value, long revision, Optional<String> session) {}
