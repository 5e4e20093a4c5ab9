package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** An application that keeps reading a key and writing new keys on every node, with a fixed token and CA file. */
final class RetryingApplication implements AutoCloseable {
    private static final String ROUND = """
        ca=$1; header=$2; round=$3; shift 3
        call() { curl -s -m 3 -o /dev/null -w '%{http_code}' --cacert "$ca" -H "@$header" "$@"; }
        for node; do
            echo "read $(call "https://$node:8080/keys/app/before") $node"
            echo "write $(call -X PUT -d 1 "https://$node:8080/keys/app/$node-$round") app/$node-$round"
        done
        """;

    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final List<String> responses = new CopyOnWriteArrayList<>();
    private final Future<?> rounds;

    RetryingApplication(Lab lab, Path ca, Path header, List<String> nodes) {
        rounds = executor.scheduleWithFixedDelay(
                () -> {
                    List<String> command = new ArrayList<>(List.of(
                            "exec",
                            "lan",
                            "sh",
                            "-c",
                            ROUND,
                            "app",
                            ca.toString(),
                            header.toString(),
                            Integer.toString(responses.size())));
                    command.addAll(nodes);
                    try {
                        responses.addAll(lab.require(command.toArray(String[]::new))
                                .lines()
                                .toList());
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                },
                0,
                300,
                TimeUnit.MILLISECONDS);
    }

    void awaitServedBy(String node) throws InterruptedException {
        Await.that(
                node + " serves the application",
                Duration.ofSeconds(30),
                () -> responses.contains("read 200 " + node)
                        && acknowledgedKeys().stream().anyMatch(key -> key.contains(node)));
    }

    /** Returns the HTTP statuses so far, with {@code 000} for a failed connection. */
    Set<String> statuses() {
        return responses.stream().map(line -> line.split(" ", -1)[1]).collect(Collectors.toSet());
    }

    List<String> acknowledgedKeys() {
        return responses.stream()
                .filter(line -> line.startsWith("write 20"))
                .map(line -> line.split(" ", -1)[2])
                .toList();
    }

    @Override
    public void close() throws InterruptedException {
        boolean failed = rounds.isDone();
        executor.shutdown();
        assertThat(executor.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        assertThat(failed).as("the application stopped early").isFalse();
    }
}
