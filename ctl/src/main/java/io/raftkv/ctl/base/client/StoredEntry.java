package io.raftkv.ctl.base.client;

/** A key's value, the revision of its last change, and its time left to the second. */
public record StoredEntry(byte[] value, long revision, KeyTtl life) {}
