package io.raftkv.ctl.base.client;

/** A key's value, the revision of its last change, its remaining TTL in whole seconds, and its flags. */
public record StoredEntry(byte[] value, long revision, KeyTtl life, long flags) {}
