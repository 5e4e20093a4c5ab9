package io.raftkv.node.fencing;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a hello to every known member, once before the engine starts and then every five seconds. */
public final class HelloSender implements AutoCloseable {
    /** The time after which a member counts as unresponsive. Allows for two rounds and a slow response. */
    public static final Duration MAX_HELLO_AGE = Duration.ofSeconds(12);

    private static final Logger LOG = LoggerFactory.getLogger(HelloSender.class);
    /** The system property that overrides the interval, because most tests wait for members to exchange hellos. */
    private static final String INTERVAL_PROPERTY = "raftkv.helloMillis";

    private static final Duration INTERVAL = Duration.ofMillis(Long.getLong(INTERVAL_PROPERTY, 5_000));

    private final HelloClient client;
    private final Supplier<Set<String>> targets;
    private final Supplier<PeerHello> localHello;
    private final Consumer<PeerHello> responseHandler;
    private final ScheduledExecutorService scheduler;

    /**
     * @param targets the base URLs to send hellos to
     * @param responseHandler receives every response, on any thread
     */
    public HelloSender(
            HelloClient client,
            Supplier<Set<String>> targets,
            Supplier<PeerHello> localHello,
            Consumer<PeerHello> responseHandler) {
        this.client = client;
        this.targets = targets;
        this.localHello = localHello;
        this.responseHandler = responseHandler;
        this.scheduler = Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("raftkv-peer-exchange"));
    }

    public void start() {
        scheduler.scheduleWithFixedDelay(this::sendRound, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Sends one round of hellos and waits up to {@code wait} for responses, so that a replaced node is fenced before it
     * votes.
     */
    public void sendAndWait(Duration wait) {
        List<CompletableFuture<?>> responses = new ArrayList<>();
        sendTo(targets.get(), responses);
        CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, wait.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private void sendRound() {
        try {
            sendTo(new LinkedHashSet<>(targets.get()), new ArrayList<>());
        } catch (RuntimeException e) {
            LOG.warn("peer exchange failed, will retry error={}", e.toString());
        }
    }

    private void sendTo(Collection<String> baseUrls, List<CompletableFuture<?>> responses) {
        PeerHello hello = localHello.get();
        for (String baseUrl : baseUrls) {
            responses.add(client.hello(baseUrl, hello).handle((response, failure) -> {
                if (failure != null) {
                    LOG.debug("cannot reach peer url={} reason={}", baseUrl, failure.toString());
                } else {
                    responseHandler.accept(response);
                }
                return null;
            }));
        }
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}
