package io.raftkv.ctl.promise;

import io.raftkv.ctl.RaftkvCtl;
import org.junit.jupiter.api.Test;

final class PromiseTest {
    @Test
    void shouldAcceptCommandLinesOfEveryRelease() throws Exception {
        Promised.assertKept("raftkvctl.txt", CommandLines.of(RaftkvCtl.class));
    }
}
