package io.raftkv.ctl.feature.restore.epoch;

import java.io.IOException;

/** A check that throws if a step must not start. */
public interface Precondition {
    void check() throws IOException;
}
