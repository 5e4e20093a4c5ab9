package io.raftkv.ctl.feature.restore;

import java.io.IOException;

/** A check that throws if a step must not start. */
interface Precondition {
    void check() throws IOException;
}
