package io.raftkv.http.access;

import io.raftkv.api.Role;
import io.raftkv.api.access.InsecureRequestSummary;
import io.raftkv.api.access.SecurityGap;
import io.raftkv.api.event.EventRecords;
import io.raftkv.auth.Caller;
import io.raftkv.auth.CallerKind;
import io.raftkv.config.AgentConfig;
import io.raftkv.http.Exchange;
import io.raftkv.http.ForwardingAuthenticator;
import io.raftkv.http.codec.RoutePaths;
import io.raftkv.http.connection.ClientSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;

/**
 * Records the clients that a node serves during an access migration but would reject once secured. A repeated request
 * costs one map lookup. Thread-safe.
 */
public final class InsecureClientLog implements SslHandshakeListener {
    static final int ENTRIES_MAX = 100;
    /** Longer than the quiet period that {@code raftkvctl access enable} waits for. */
    static final Duration RETENTION = Duration.ofHours(48);

    private static final int AGENTS_MAX = 100;
    private static final int TEXT_CHARS_MAX = 64;
    private static final List<SecurityGap> TLS = List.of(SecurityGap.TLS);
    private static final List<SecurityGap> CREDENTIALS = List.of(SecurityGap.CREDENTIALS);
    private static final List<SecurityGap> BOTH = List.of(SecurityGap.TLS, SecurityGap.CREDENTIALS);
    private static final List<SecurityGap> HANDSHAKE = List.of(SecurityGap.HANDSHAKE);

    private final boolean enabled;
    private final boolean tlsMigrating;
    private final LongSupplier nanoClock;
    private final long startNanos;
    private final Map<ClientKey, RequestCounter> counters = new ConcurrentHashMap<>();
    /** The addresses that have sent a hello or events. */
    private final Set<InetAddress> agents = ConcurrentHashMap.newKeySet();

    /**
     * Groups similar requests from one client.
     *
     * @param hungUp whether the client disconnected during a handshake without giving a reason
     */
    private record ClientKey(
            InetAddress address,
            List<SecurityGap> lacks,
            String method,
            String template,
            String program,
            String token,
            boolean hungUp) {}

    private static final class RequestCounter {
        private final LongAdder count = new LongAdder();
        private volatile long lastNanos;

        void add(long nowNanos) {
            count.increment();
            lastNanos = nowNanos;
        }
    }

    public InsecureClientLog(AgentConfig config, LongSupplier nanoClock) {
        this.tlsMigrating = config.tls().isMigrating();
        this.enabled = tlsMigrating
                || config.raft().tls().isMigrating()
                || config.auth().anonymousAdmin();
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
    }

    /** Records a request that passed access control, if it lacks TLS or credentials. */
    public void onAdmitted(Exchange exchange) {
        if (!enabled) {
            return;
        }
        InetAddress address =
                addressOf(exchange.request().getConnectionMetaData().getRemoteSocketAddress());
        if (exchange.route().template().equals(RoutePaths.HELLO)
                || exchange.route().template().equals(EventRecords.SUBMIT_PATH)) {
            if (address != null && agents.size() < AGENTS_MAX) {
                agents.add(address);
            }
            return;
        }
        boolean plain = tlsMigrating && !exchange.connection().isEncrypted();
        Caller caller = exchange.caller();
        boolean anonymous = caller.kind() == CallerKind.TOLERATED;
        // A member opens idle connections without proof.
        boolean preconnect = exchange.route().role() == Role.PUBLIC
                && ForwardingAuthenticator.isPresentIn(exchange.request().getHeaders());
        if (!(plain || anonymous) || exchange.isForwarded() || preconnect) {
            return;
        }
        boolean named = caller.kind() == CallerKind.TOKEN || caller.kind() == CallerKind.JWT;
        record(new ClientKey(
                address,
                plain && anonymous ? BOTH : plain ? TLS : CREDENTIALS,
                exchange.method(),
                exchange.route().template(),
                program(exchange.header(HttpHeader.USER_AGENT)),
                named ? truncate(caller.name(), caller.name().length()) : null,
                false));
    }

    @Override
    public void handshakeFailed(Event event, Throwable failure) {
        if (enabled) {
            InetAddress address = addressOf(event.getEndPoint().getRemoteSocketAddress());
            boolean hungUp = ClientSocket.of(event.getEndPoint()).isInputShutdown();
            record(new ClientKey(address, HANDSHAKE, null, null, null, null, hungUp));
        }
    }

    private void record(ClientKey key) {
        if (key.address() == null) {
            return;
        }
        RequestCounter existing = counters.get(key);
        if (existing == null) {
            recordNew(key);
        } else {
            existing.add(nanoClock.getAsLong());
        }
    }

    private synchronized void recordNew(ClientKey key) {
        long now = nanoClock.getAsLong();
        RequestCounter first = new RequestCounter();
        first.add(now);
        RequestCounter existing = counters.putIfAbsent(key, first);
        if (existing != null) {
            existing.add(now);
        } else if (counters.size() > ENTRIES_MAX) {
            counters.entrySet().stream()
                    .max(Comparator.comparingLong(entry -> now - entry.getValue().lastNanos))
                    .ifPresent(oldest -> counters.remove(oldest.getKey()));
        }
    }

    /**
     * Returns the entries, most recent first. Agents' aborted handshakes are omitted, because stopping an agent can
     * cause them.
     */
    public synchronized List<InsecureRequestSummary> list() {
        long now = nanoClock.getAsLong();
        counters.values().removeIf(counter -> now - counter.lastNanos > RETENTION.toNanos());
        return counters.entrySet().stream()
                .filter(entry -> !(entry.getKey().hungUp()
                        && agents.contains(entry.getKey().address())))
                .map(entry -> describe(entry.getKey(), entry.getValue(), now))
                .sorted(Comparator.comparingLong(InsecureRequestSummary::agoMs))
                .toList();
    }

    public long observedMillis() {
        return enabled ? Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - startNanos)) : 0;
    }

    private static InsecureRequestSummary describe(ClientKey key, RequestCounter counter, long nowNanos) {
        return new InsecureRequestSummary(
                key.address().getHostAddress(),
                key.lacks(),
                key.method() == null ? null : key.method() + " " + key.template(),
                printable(key.program()),
                printable(key.token()),
                counter.count.sum(),
                Math.max(0, TimeUnit.NANOSECONDS.toMillis(nowNanos - counter.lastNanos)));
    }

    /** Returns the first product in a User-Agent header, such as {@code curl/8.5.0} (RFC 9110, section 10.1.5). */
    private static String program(String userAgent) {
        if (userAgent == null || userAgent.isEmpty()) {
            return null;
        }
        int blank = userAgent.indexOf(' ');
        return truncate(userAgent, blank < 0 ? userAgent.length() : blank);
    }

    private static String truncate(String text, int end) {
        return text.substring(0, Math.min(end, TEXT_CHARS_MAX));
    }

    /** Replaces control characters, because the text is shown in an operator's terminal. */
    private static String printable(String text) {
        return text == null ? null : text.replaceAll("\\p{C}", "?");
    }

    /** @return {@code null} if the socket is closed */
    private static InetAddress addressOf(SocketAddress remote) {
        return remote instanceof InetSocketAddress client ? client.getAddress() : null;
    }
}
