package io.raftkv.ctl.feature.restore.epoch;

/** A restored session key, with its revision and owning session. */
public record RestoredLock(String key, long revision, String session, String sessionName) {}
