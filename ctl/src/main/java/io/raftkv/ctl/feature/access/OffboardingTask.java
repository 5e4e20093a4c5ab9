package io.raftkv.ctl.feature.access;

import java.io.IOException;

/**
 * A pending line of an offboarding plan. Unlike a journaled step, a task has no rollback, which would restore the
 * person's access.
 */
record OffboardingTask(String description, Action action) {
    interface Action {
        void run() throws IOException;
    }
}
