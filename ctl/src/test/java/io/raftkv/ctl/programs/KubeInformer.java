package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Lists a resource once and then only resumes its watch, so that no later list can hide a lost event. */
final class KubeInformer implements AutoCloseable {
    /** The API server's status for a resource version that has been compacted. */
    private static final int HTTP_GONE = 410;

    private final KubeApiServer server;
    private final String path;
    private final Map<String, Long> versions = new ConcurrentHashMap<>();
    private final Set<Long> eventVersions = ConcurrentHashMap.newKeySet();
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final Future<?> watching;
    private long position;

    KubeInformer(KubeApiServer server, String path) throws Exception {
        this.server = server;
        this.path = path;
        JsonNode list = server.get(path);
        list.path("items").forEach(item -> versions.put(name(item), version(item)));
        position = version(list);
        watching = thread.submit(this::watch);
    }

    static long version(JsonNode object) {
        return object.at("/metadata/resourceVersion").asLong();
    }

    private static String name(JsonNode object) {
        return object.at("/metadata/name").asText();
    }

    private Void watch() throws IOException, InterruptedException {
        while (!thread.isShutdown()) {
            try (Stream<String> lines = server.watch(path, position)) {
                for (Iterator<String> events = lines.iterator(); events.hasNext(); ) {
                    apply(Json.mapper().readTree(events.next()));
                }
            }
        }
        return null;
    }

    private void apply(JsonNode event) {
        JsonNode object = event.path("object");
        String type = event.path("type").asText();
        if (type.isEmpty() || type.equals("ERROR")) {
            assertThat(event.findPath("code").asInt())
                    .as("the watch can resume: %s", event)
                    .isNotEqualTo(HTTP_GONE);
            return;
        }
        if (!type.equals("BOOKMARK")) {
            assertThat(version(object)).as("%s", event).isGreaterThan(position);
            assertThat(versions.containsKey(name(object))).as("%s", event).isEqualTo(!type.equals("ADDED"));
            eventVersions.add(version(object));
            versions.compute(name(object), (name, old) -> type.equals("DELETED") ? null : version(object));
        }
        position = Math.max(position, version(object));
    }

    /** Waits until the informer has the objects and revisions that the native API lists under a prefix. */
    void awaitEqualToStore(ProgramCluster cluster, String prefix) throws Exception {
        Await.that("the informer's view equals the store", Duration.ofSeconds(30), () -> {
            if (watching.isDone()) {
                watching.get();
            }
            Map<String, Long> stored = new HashMap<>();
            for (JsonNode item : Json.mapper()
                    .readTree(cluster.ctl("kv", "list", prefix, "--values", "-o", "json"))
                    .findParents("key")) {
                stored.put(
                        item.path("key").asText().substring(prefix.length()),
                        item.path("revision").asLong());
            }
            return !stored.isEmpty() && versions.equals(stored);
        });
    }

    Set<Long> eventVersions() {
        return eventVersions;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
