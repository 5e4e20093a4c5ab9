package io.raftkv.ctl.lab.campaign;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Restores {@code latest} and a random moment into a directory, and compares their keys with the model. */
record BackupCheck(Workstation workstation, DataModel model) {
    private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(2);

    void verify(Random random) throws Exception {
        List<ClientRequest> writes = model.survivingWrites();
        List<ClientRequest> restorable = new ArrayList<>();
        Await.that("the recovery window contains the last write", UPLOAD_TIMEOUT, () -> {
            List<JsonNode> ranges = workstation
                    .queryJson("raftkvctl backup status")
                    .path("recovery")
                    .findParents("from_millis");
            restorable.clear();
            writes.stream()
                    .filter(write -> ranges.stream().anyMatch(range -> contains(range, write)))
                    .forEach(restorable::add);
            return restorable.contains(writes.get(writes.size() - 1));
        });
        ClientRequest write = restorable.get(random.nextInt(restorable.size()));
        String moment = "--to-time " + Instant.ofEpochMilli(write.endMillis());
        workstation.require("bash restored-keys 9090 " + moment
                + " >moment.keys & bash restored-keys 9091 latest >latest.keys && wait $!");
        model.requireState("the restore of " + moment, keysIn("/root/moment.keys"), write.key());
        model.requireState("the restore of latest", keysIn("/root/latest.keys"), Long.MAX_VALUE);
    }

    private static boolean contains(JsonNode range, ClientRequest write) {
        return range.path("from_millis").asLong() <= write.startMillis()
                && write.endMillis() <= range.path("to_millis").asLong();
    }

    private Set<Long> keysIn(String file) throws IOException {
        return ClientRequest.keysIn(Files.readString(workstation.file(file)));
    }
}
