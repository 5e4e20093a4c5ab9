package io.raftkv.ctl.restore;

record RestoredLock(String key, long revision, String session, String sessionName) {}
