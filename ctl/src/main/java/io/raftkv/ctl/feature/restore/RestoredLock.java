package io.raftkv.ctl.feature.restore;

/** A restored session key, with its revision and owning session. */
record RestoredLock(String key, long revision, String session, String sessionName) {}
