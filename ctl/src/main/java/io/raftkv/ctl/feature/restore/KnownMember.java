package io.raftkv.ctl.feature.restore;

/** @param name its id; the address where no record names it */
record KnownMember(String name, boolean voter) {}
