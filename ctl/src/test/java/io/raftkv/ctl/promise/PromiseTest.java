package io.raftkv.ctl.promise;

import io.raftkv.ctl.RaftkvCtl;
import org.junit.jupiter.api.Test;

/**
 * Checks that raftkvctl still has every command, option, environment variable and exit code of every supported release, as
 * recorded in {@code src/test/resources/promised}.
 */
final class PromiseTest {
    @Test
    void shouldAcceptCommandLinesOfEveryRelease() throws Exception {
        Promised.assertKept("raftkvctl.txt", CommandLines.of(RaftkvCtl.class));
    }
}
