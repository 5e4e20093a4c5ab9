package io.raftkv.node.bootstrap;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.ListenAddress;
import io.raftkv.config.TlsConfig;
import io.raftkv.node.bootstrap.BootstrapCheckResult.Finding;
import io.raftkv.raft.jraft.RaftTrafficClassifier;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether a cluster still counts a node as a member before that node founds a new one. Asks the configured
 * members and those named by the data on disk over HTTP, and listens on the Raft port. Takes three election timeouts,
 * in which a leader that misses this node would have called several times.
 */
final class BootstrapCheck {
    private static final Logger log = LoggerFactory.getLogger(BootstrapCheck.class);
    /** A system property, for tests: they begin many clusters, and of none can anybody know yet. */
    private static final String WINDOW_MILLIS = "raftkv.foundingMillis";

    private static final int ELECTION_TIMEOUTS = 3;
    private static final Duration ROUND = Duration.ofMillis(250);

    private final AgentConfig config;
    private final PeerClient contacts;
    private final PeerHello mine;
    private final Set<String> targets;
    private final ConcurrentHashMap<String, PeerHello> answers = new ConcurrentHashMap<>();
    private final Set<String> underWay = ConcurrentHashMap.newKeySet();

    private BootstrapCheck(AgentConfig config, PeerClient contacts, String version, DataDirectoryScan found) {
        this.config = config;
        this.contacts = contacts;
        this.targets = targets(config, found);
        this.mine = hello(config, version, found);
    }

    /** Whom to ask: {@code join_addr}, and the other members that the chosen snapshot and the log name. */
    static Set<String> targets(AgentConfig config, DataDirectoryScan found) {
        Set<String> urls = new LinkedHashSet<>(config.raft().joinAddr());
        urls.addAll(MembersOnDisk.urls(config, found));
        urls.remove(config.server().advertiseHttp());
        return urls;
    }

    /**
     * Listens even if nothing on disk shows an earlier life. A founder that lost its disk looks exactly like that, and
     * then only the group that still calls it knows better.
     */
    static BootstrapCheckResult ask(AgentConfig config, PeerClient contacts, String version, DataDirectoryScan found)
            throws IOException, InterruptedException {
        return takesTime(config, found)
                ? new BootstrapCheck(config, contacts, version, found)
                        .run(config.raft().enabled())
                : BootstrapCheckResult.nothing();
    }

    /** Whether there is a port to listen on, or somebody to ask. */
    static boolean takesTime(AgentConfig config, DataDirectoryScan found) {
        return config.raft().enabled() || !targets(config, found).isEmpty();
    }

    private BootstrapCheckResult run(boolean listens) throws IOException, InterruptedException {
        Duration window = Duration.ofMillis(Long.getLong(
                WINDOW_MILLIS,
                config.raft().electionTimeout().multipliedBy(ELECTION_TIMEOUTS).toMillis()));
        log.info(
                "before bootstrapping, checking whether a cluster still counts this node as a member"
                        + " asked={} raft_port={} millis={}",
                targets,
                listens ? config.raft().raftAddr().port() : "none",
                window.toMillis());
        long end = System.nanoTime() + window.toNanos();
        try (RaftPortListener watch = listens
                ? RaftPortListener.open(config.raft().raftAddr(), config.raft().tls())
                : null) {
            while (true) {
                BootstrapCheckResult so = heard(
                        config, answers.values(), Optional.ofNullable(watch).flatMap(RaftPortListener::heardFrom));
                boolean certain = so.finding() == Finding.MEMBER || so.finding() == Finding.ADDRESSED;
                // Without a port to listen on, there is nothing to wait for but the answers.
                boolean complete = !listens && targets.stream().allMatch(this::hasAnswered);
                if (certain || complete || System.nanoTime() - end >= 0) {
                    return so;
                }
                askThoseWhoDidNotAnswer();
                Thread.sleep(ROUND.toMillis());
            }
        }
    }

    /** A member that is still catching up is asked again, because it may know a moment later. */
    private boolean hasAnswered(String url) {
        PeerHello answer = answers.get(url);
        return answer != null && (answer.knowsYou() != null || !isLiveMember(answer));
    }

    private void askThoseWhoDidNotAnswer() {
        for (String url : targets) {
            if (!hasAnswered(url) && underWay.add(url)) {
                contacts.hello(url, mine).whenComplete((answer, failure) -> {
                    if (answer != null) {
                        answers.put(url, answer);
                    }
                    underWay.remove(url);
                });
            }
        }
    }

    /** @param caller who sent a Raft request to this node's port */
    static BootstrapCheckResult heard(AgentConfig config, Collection<PeerHello> answers, Optional<String> caller) {
        Optional<PeerHello> stranger = Optional.empty();
        Optional<PeerHello> unsure = Optional.empty();
        for (PeerHello answer : answers) {
            if (!isLiveMember(answer)) {
                continue;
            }
            if (Boolean.TRUE.equals(answer.knowsYou())) {
                return new BootstrapCheckResult(
                        Finding.MEMBER,
                        answer.nodeId() + " still counts this node as a member of " + answer.clusterId());
            }
            if (answer.knowsYou() == null) {
                unsure = Optional.of(answer);
            } else {
                stranger = Optional.of(answer);
            }
        }
        if (caller.isPresent()) {
            return new BootstrapCheckResult(
                    Finding.ADDRESSED,
                    "a Raft request for " + config.raft().advertiseAddr() + " came from " + caller.get()
                            + ": a cluster still counts this node as a member");
        }
        if (stranger.isPresent()) {
            return alive(stranger.get(), Finding.STRANGER, " and does not know this node");
        }
        return unsure.map(answer -> alive(answer, Finding.UNSURE, " and is still loading its member list"))
                .orElseGet(BootstrapCheckResult::nothing);
    }

    private static BootstrapCheckResult alive(PeerHello who, Finding finding, String whatItKnows) {
        return new BootstrapCheckResult(
                finding, who.nodeId() + " is alive in cluster " + who.clusterId() + whatItKnows);
    }

    /** A node that is waiting to join, or that was removed, cannot speak for a cluster. */
    private static boolean isLiveMember(PeerHello answer) {
        return answer.nodeId() != null
                && answer.clusterId() != null
                && !answer.clusterId().isEmpty()
                && !Boolean.TRUE.equals(answer.removed());
    }

    /** Only a question, not the hello of a member: this node has no life yet that others could record. */
    static PeerHello hello(AgentConfig config, String version, DataDirectoryScan found) {
        String clusterId = found.snapshot()
                .map(snapshot -> snapshot.manifest().clusterId().toString())
                .orElse("");
        NodeDescription node = new NodeDescription(
                config.raft().nodeId(),
                config.raft().advertiseAddr(),
                config.server().advertiseHttp(),
                null,
                0,
                version,
                AgentFormats.READ);
        return PeerHello.question(node, clusterId, 0, 0);
    }

    /**
     * Listens on the Raft port without answering. Whoever sends a Raft request there belongs to a group that still
     * counts on this address. Anything else, such as a monitoring probe or a browser, means nothing.
     */
    static final class RaftPortListener implements AutoCloseable {
        private static final int ACCEPT_MILLIS = 100;
        private static final int READ_MILLIS = 500;

        private final ServerSocket server;
        private final TlsConfig tls;
        private final AtomicReference<String> heardFrom = new AtomicReference<>();
        private final Thread thread;
        private volatile boolean closed;

        private RaftPortListener(ServerSocket server, TlsConfig tls) {
            this.server = server;
            this.tls = tls;
            this.thread = DaemonThreads.of("raftkv-founding-watch", this::listen);
        }

        /** @throws IOException if the port cannot be bound */
        static RaftPortListener open(ListenAddress address, TlsConfig tls) throws IOException {
            ServerSocket server = new ServerSocket();
            try {
                server.setReuseAddress(true);
                server.bind(
                        address.host().isEmpty()
                                ? new InetSocketAddress(address.port())
                                : new InetSocketAddress(InetAddress.getByName(address.host()), address.port()));
                server.setSoTimeout(ACCEPT_MILLIS);
            } catch (IOException e) {
                server.close();
                throw new IOException(
                        "cannot listen for Raft on " + address.host() + ":" + address.port() + ": " + e.getMessage(),
                        e);
            }
            RaftPortListener watch = new RaftPortListener(server, tls);
            watch.thread.start();
            return watch;
        }

        /** Address of whoever sent a Raft request, for people. */
        Optional<String> heardFrom() {
            return Optional.ofNullable(heardFrom.get());
        }

        /** Stops listening; the port is free when this returns. */
        @Override
        public void close() {
            closed = true;
            try {
                server.close();
                thread.join(Duration.ofSeconds(2).toMillis());
            } catch (IOException alreadyClosed) {
                return;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private void listen() {
            while (!closed && heardFrom.get() == null) {
                try (Socket connection = server.accept()) {
                    connection.setSoTimeout(READ_MILLIS);
                    if (isRequest(beginning(connection))) {
                        heardFrom.set(connection.getInetAddress().getHostAddress());
                    }
                } catch (IOException nobodyOrHungUp) {
                    // Nobody connected, or the caller sent no complete request. If the port is gone, the loop ends.
                    continue;
                }
            }
        }

        private boolean isRequest(byte[] beginning) {
            return tls.enabled() && RaftTrafficClassifier.isRequest(beginning, true)
                    || tls.takesPlain() && RaftTrafficClassifier.isRequest(beginning, false);
        }

        /** A request may be shorter than the bytes we want to see, and its sender then waits for an answer. */
        private static byte[] beginning(Socket connection) throws IOException {
            byte[] read = new byte[RaftTrafficClassifier.TELLING_BYTES];
            int length = 0;
            try {
                while (length < read.length) {
                    int more = connection.getInputStream().read(read, length, read.length - length);
                    if (more < 0) {
                        break;
                    }
                    length += more;
                }
            } catch (SocketTimeoutException thatWasAll) {
                return Arrays.copyOf(read, length);
            }
            return Arrays.copyOf(read, length);
        }
    }
}
