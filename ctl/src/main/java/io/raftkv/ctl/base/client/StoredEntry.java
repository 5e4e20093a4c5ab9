package io.raftkv.ctl.base.client;

/** A key's value, the revision of its last change, and its remaining TTL in whole seconds. */
public record StoredEntry(byte[] value, long revision, KeyTtl life) {}
