package io.raftkv.node.member;

import io.raftkv.api.PeerHello;
import io.raftkv.check.Daemon;
import io.raftkv.node.member.LogReach.ReachRecord;
import io.raftkv.node.start.ClusterContacts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Introduces this node to every member it knows: once before its engine starts, then every five seconds. */
public final class PeerExchange implements AutoCloseable {
    /** A member that was not heard for longer counts as silent. Long enough for two rounds and a slow answer. */
    static final Duration HEARD_WITHIN = Duration.ofSeconds(12);

    private static final Logger log = LoggerFactory.getLogger(PeerExchange.class);
    /** A system property, for tests: most of them wait for members to hear of each other. */
    private static final String INTERVAL_MILLIS = "raftkv.helloMillis";

    private static final Duration INTERVAL = Duration.ofMillis(Long.getLong(INTERVAL_MILLIS, 5_000));

    private final ClusterContacts client;
    private final Supplier<Set<String>> targets;
    private final Supplier<PeerHello> mine;
    private final Consumer<PeerHello> answered;
    private final ScheduledExecutorService thread;

    /**
     * @param targets base URLs of everybody to introduce this node to
     * @param answered hears every answer, on any thread
     */
    public PeerExchange(
            ClusterContacts client,
            Supplier<Set<String>> targets,
            Supplier<PeerHello> mine,
            Consumer<PeerHello> answered) {
        this.client = client;
        this.targets = targets;
        this.mine = mine;
        this.answered = answered;
        this.thread = Executors.newSingleThreadScheduledExecutor(Daemon.named("raftkv-peer-exchange"));
    }

    public void start() {
        thread.scheduleWithFixedDelay(this::round, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * One round that waits at most {@code wait} for the answers. So a node that was replaced learns it before it votes.
     */
    public void onceNow(Duration wait) {
        List<CompletableFuture<?>> answers = new ArrayList<>();
        introduceTo(targets.get(), answers);
        CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, wait.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private void round() {
        try {
            introduceTo(new LinkedHashSet<>(targets.get()), new ArrayList<>());
        } catch (RuntimeException e) {
            log.warn("peer exchange failed, will retry error={}", e.toString());
        }
    }

    private void introduceTo(Collection<String> baseUrls, List<CompletableFuture<?>> answers) {
        PeerHello hello = mine.get();
        for (String baseUrl : baseUrls) {
            answers.add(client.hello(baseUrl, hello).handle((answer, failure) -> {
                if (failure != null) {
                    log.debug("cannot reach peer url={} reason={}", baseUrl, failure.toString());
                } else {
                    answered.accept(answer);
                }
                return null;
            }));
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    /** The last hello of every other agent, and when it came. For display only: no decision depends on it alone. */
    public static final class PeerTable {
        private final Map<String, Heard> byId = new ConcurrentHashMap<>();
        private final LongSupplier nanoClock;

        public PeerTable(LongSupplier nanoClock) {
            this.nanoClock = nanoClock;
        }

        /** @param newest the life of the hello, or a later one that has called since */
        private record Heard(PeerHello hello, long atNanos, Life newest) {
            boolean isReplaced() {
                return newest.bootId() != hello.bootId();
            }
        }

        /** @param firstNanos when this life of a process was first heard */
        private record Life(long bootId, long firstNanos) {}

        public void heard(PeerHello hello) {
            byId.compute(hello.nodeId(), (id, last) -> new Heard(hello, nanoClock.getAsLong(), lifeOf(hello, last)));
        }

        /**
         * A node that starts calls before it answers. Anybody can claim that, so it only shortens the node's {@link
         * #uptime}, and only until its next answer.
         */
        void calledBy(PeerHello caller) {
            byId.computeIfPresent(
                    caller.nodeId(),
                    (id, last) -> caller.bootId() > last.hello().bootId()
                            ? new Heard(last.hello(), last.atNanos(), lifeOf(caller, last))
                            : last);
        }

        private Life lifeOf(PeerHello hello, Heard last) {
            return last != null && last.newest().bootId() == hello.bootId()
                    ? last.newest()
                    : new Life(hello.bootId(), nanoClock.getAsLong());
        }

        /**
         * For how long a node has run at least: what it said, and the time since on this node's clock. One that does not
         * say it, or has not answered since its start, has run since it was first heard.
         */
        Duration uptime(String nodeId) {
            Heard heard = byId.get(nodeId);
            if (heard == null) {
                return Duration.ZERO;
            }
            Long said = heard.hello().uptimeMillis();
            long now = nanoClock.getAsLong();
            return said == null || heard.isReplaced()
                    ? Duration.ofNanos(now - heard.newest().firstNanos())
                    : Duration.ofMillis(said).plusNanos(now - heard.atNanos());
        }

        /** The last introduction of a node, if it is not older than {@code maxAge}. */
        public Optional<PeerHello> recent(String nodeId, Duration maxAge) {
            Heard heard = byId.get(nodeId);
            return heard == null || nanoClock.getAsLong() - heard.atNanos() > maxAge.toNanos()
                    ? Optional.empty()
                    : Optional.of(heard.hello());
        }
    }

    /** Whom a node asks: the other members, as the records name them. While there are none, whoever log and settings name. */
    public static final class PeerUrls implements Supplier<Set<String>> {
        private final NodeIdentity self;
        private final MemberDirectory directory;
        private final ReachRecord logged;
        private final List<String> joinAddr;

        public PeerUrls(NodeIdentity self, MemberDirectory directory, ReachRecord logged, List<String> joinAddr) {
            this.self = self;
            this.directory = directory;
            this.logged = logged;
            this.joinAddr = joinAddr;
        }

        /** Base URLs. */
        @Override
        public Set<String> get() {
            Set<String> urls = new LinkedHashSet<>();
            directory.contents().members().values().forEach(member -> {
                if (!member.value().nodeId().equals(self.nodeId())
                        && member.value().http() != null) {
                    urls.add(member.value().http());
                }
            });
            if (urls.isEmpty()) {
                urls.addAll(joinAddr);
                urls.addAll(logged.urls());
                urls.remove(self.http());
            }
            return urls;
        }

        /**
         * Whom to ask before the engine starts. The state of that moment is the snapshot's and knows nobody who came
         * later: an old copy of a founder's first disk would ask nobody, and vote.
         *
         * @param onDisk what snapshot and log name
         */
        public Set<String> beforeStart(Set<String> onDisk) {
            Set<String> urls = get();
            urls.addAll(onDisk);
            urls.addAll(logged.urls());
            urls.remove(self.http());
            return urls;
        }
    }
}
