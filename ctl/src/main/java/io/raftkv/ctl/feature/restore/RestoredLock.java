package io.raftkv.ctl.feature.restore;

record RestoredLock(String key, long revision, String session, String sessionName) {}
