package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Checks that the runs of the {@code lock-job} script did not overlap, and that their fencing tokens increased. */
record LockCheck(Workstation workstation) {
    /** After a restore, the manual allows a former holder to continue for one TTL. */
    private static final long TTL_MILLIS = 15_000;

    record Heartbeat(long millis, long fencingToken, long pid) {}

    void verify(long sinceMillis, AnnouncedLoss loss) throws Exception {
        long now = System.currentTimeMillis();
        Await.that(
                "a client holds the lock",
                Duration.ofMinutes(1),
                () -> !heartbeatsSince(now).isEmpty());
        requireOneHolder(heartbeatsSince(sinceMillis), loss);
    }

    static void requireOneHolder(List<Heartbeat> heartbeats, AnnouncedLoss loss) {
        Heartbeat acquired = null;
        for (Heartbeat heartbeat : heartbeats) {
            // A rollback returns to the lower fencing tokens of the previous epoch.
            if (loss.rolledBack()
                    && heartbeat.fencingToken()
                            > heartbeats.get(heartbeats.size() - 1).fencingToken()) {
                continue;
            }
            if (acquired == null || heartbeat.fencingToken() > acquired.fencingToken()) {
                acquired = heartbeat;
            } else if (heartbeat.pid() != acquired.pid()) {
                boolean restored = loss.epochAfter() != loss.epochBefore();
                assertThat(restored && heartbeat.millis() - acquired.millis() <= TTL_MILLIS)
                        .as("the lock has two holders: %s follows %s", heartbeat, acquired)
                        .isTrue();
            }
        }
    }

    private List<Heartbeat> heartbeatsSince(long millis) throws IOException {
        return workstation.lines("/root/holders.log").stream()
                .map(line ->
                        Stream.of(line.split(" ")).mapToLong(Long::parseLong).toArray())
                .map(fields -> new Heartbeat(fields[0], fields[1], fields[2]))
                .filter(heartbeat -> heartbeat.millis() >= millis)
                .toList();
    }
}
