package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Restores {@code latest} and a random moment into a directory, and compares their keys with the model. */
record BackupCheck(Workstation workstation, DataModel model) {
    private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(2);

    void verify(Random random) throws Exception {
        List<ClientRequest> writes = model.survivingWrites();
        Await.that(
                "the recovery window contains the last write",
                UPLOAD_TIMEOUT,
                () -> restorable(writes).contains(writes.get(writes.size() - 1)));
        ClientRequest write;
        CommandResult result;
        do {
            List<ClientRequest> candidates = restorable(writes);
            write = candidates.get(random.nextInt(candidates.size()));
            result = workstation.run("bash restored-keys 9090 --to-time " + Instant.ofEpochMilli(write.endMillis())
                    + " >moment.keys & bash restored-keys 9091 latest >latest.keys && wait $!");
            // The retention policy can prune the oldest chain at any time.
        } while (!result.succeeded() && !restorable(writes).contains(write));
        assertThat(result.succeeded()).as("%s", result).isTrue();
        model.requireState(
                "the restore to " + Instant.ofEpochMilli(write.endMillis()), keysIn("/root/moment.keys"), write.key());
        model.requireState("the restore of latest", keysIn("/root/latest.keys"), Long.MAX_VALUE);
    }

    private List<ClientRequest> restorable(List<ClientRequest> writes) throws Exception {
        List<JsonNode> ranges = workstation
                .queryJson("raftkvctl backup status")
                .path("recovery")
                .findParents("from_millis");
        return writes.stream()
                .filter(write -> ranges.stream().anyMatch(range -> contains(range, write)))
                .toList();
    }

    private static boolean contains(JsonNode range, ClientRequest write) {
        return range.path("from_millis").asLong() <= write.startMillis()
                && write.endMillis() <= range.path("to_millis").asLong();
    }

    private Set<Long> keysIn(String file) throws IOException {
        return ClientRequest.keysIn(Files.readString(workstation.file(file)));
    }
}
