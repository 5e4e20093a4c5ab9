package io.raftkv.node.fencing;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.raft.PeerAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Verifies an incoming hello by contacting the member at its recorded address. Only that response is trusted. An
 * unauthenticated client can therefore do no more than trigger one request per member per second. Thread-safe.
 */
public final class HelloVerifier {
    /** The minimum time between requests to one member, regardless of how many hellos claim its ID. */
    static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

    private final NodeIdentity self;
    private final boolean acceptsPlaintext;
    private final MemberRecordCache directory;
    private final HelloClient client;
    private final Supplier<PeerHello> localHello;
    private final Consumer<PeerHello> responseHandler;
    private final LongSupplier nanoClock;
    // Keyed by member ID, so unauthenticated clients cannot grow the map.
    private final Map<String, Long> lastRequestNanos = new ConcurrentHashMap<>();

    /**
     * @param acceptsPlaintext whether this node serves requests without TLS
     * @param responseHandler receives the member's response, on any thread
     */
    public HelloVerifier(
            NodeIdentity self,
            boolean acceptsPlaintext,
            MemberRecordCache directory,
            HelloClient client,
            Supplier<PeerHello> localHello,
            Consumer<PeerHello> responseHandler,
            LongSupplier nanoClock) {
        this.self = self;
        this.acceptsPlaintext = acceptsPlaintext;
        this.directory = directory;
        this.client = client;
        this.localHello = localHello;
        this.responseHandler = responseHandler;
        this.nanoClock = nanoClock;
    }

    /**
     * Contacts the member if the hello contains new information about it.
     *
     * @param fromMember whether the sender has the cluster token, which the verification request will carry
     */
    public void verifyIfChanged(PeerHello hello, boolean fromMember) {
        if (hello.nodeId() == null
                || hello.nodeId().equals(self.nodeId())
                || PeerHello.STARTING.equals(hello.state())
                || !self.clusterId().toString().equals(hello.clusterId())) {
            return;
        }
        VersionedRecord<MemberRecord> known = directory.contents().members().get(hello.nodeId());
        if (known == null || !hasChanged(known.value(), hello)) {
            return;
        }
        Optional<String> url = fromMember
                ? verificationUrl(known.value(), hello)
                : Optional.ofNullable(known.value().http());
        if (url.isEmpty() || !tryAcquire(hello.nodeId())) {
            return;
        }
        // A restored copy may run on another port of a member's host, so the recorded URL is tried first.
        String recorded = known.value().http();
        PeerHello request = localHello.get();
        CompletableFuture<PeerHello> verified =
                hello.epoch() > self.epoch() && recorded != null && !recorded.equals(url.get())
                        ? client.hello(recorded, request)
                                .exceptionallyCompose(silent -> client.hello(url.get(), request))
                        : client.hello(url.get(), request);
        verified.whenComplete((response, failure) -> {
            if (response != null && hello.nodeId().equals(response.nodeId())) {
                responseHandler.accept(response);
            }
        });
    }

    private boolean hasChanged(MemberRecord member, PeerHello hello) {
        return hello.epoch() > self.epoch()
                || hello.bootId() > member.bootId()
                || !Objects.equals(hello.http(), member.http());
    }

    /**
     * Selects the URL to contact. A member may report that it moved to another port or to TLS. A different host is
     * accepted only if an operator supplied it, and a downgrade to plaintext only if this node also accepts plaintext.
     */
    private Optional<String> verificationUrl(MemberRecord member, PeerHello hello) {
        Optional<String> recorded = Optional.ofNullable(member.http());
        if (hello.http() == null || recorded.filter(hello.http()::equals).isPresent()) {
            return recorded;
        }
        return hello.http().equals(member.announcedHttp()) || isAcceptableMove(member, hello.http())
                ? Optional.of(hello.http())
                : recorded;
    }

    private boolean isAcceptableMove(MemberRecord member, String http) {
        URI claimed;
        try {
            claimed = new URI(http);
        } catch (URISyntaxException e) {
            return false;
        }
        String host = claimed.getHost();
        boolean isBase = host != null
                && claimed.getPort() > 0
                && http.equals(claimed.getScheme() + "://" + host + ":" + claimed.getPort());
        boolean sameHost = isBase
                && (host.equals(PeerAddress.parse(member.address()).host())
                        || member.http() != null
                                && host.equals(URI.create(member.http()).getHost()));
        boolean encrypted = "https".equals(claimed.getScheme());
        boolean plain = "http".equals(claimed.getScheme());
        boolean wasEncrypted = member.http() != null && member.http().startsWith("https:");
        return sameHost && (encrypted || plain && (acceptsPlaintext || !wasEncrypted));
    }

    private boolean tryAcquire(String nodeId) {
        long now = nanoClock.getAsLong();
        boolean[] allowed = new boolean[1];
        lastRequestNanos.compute(nodeId, (id, last) -> {
            allowed[0] = last == null || now - last >= MIN_INTERVAL.toNanos();
            return allowed[0] ? (Long) now : last;
        });
        return allowed[0];
    }
}
