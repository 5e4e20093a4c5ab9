package io.raftkv.util;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Tracks whether a host name still resolves to the addresses of its pooled connections. A connection that was opened
 * with an outdated DNS record may lead to another node, and regular use would keep it open forever.
 *
 * <p>Lookups run in the background, so a DNS outage neither delays requests nor closes connections. Thread-safe.
 */
public final class HostAddresses {
    private final String host;
    private final Duration interval;
    private final Executor lookups;
    private final Set<InetAddress> current = ConcurrentHashMap.newKeySet();
    private long resolvedNanos = System.nanoTime();
    private boolean resolving;

    public HostAddresses(String host) {
        this(host, DnsCache.TTL, lookup -> DaemonThreads.start("raftkv-dns", lookup));
    }

    HostAddresses(String host, Duration interval, Executor lookups) {
        this.host = host;
        this.interval = interval;
        this.lookups = lookups;
    }

    /** Records the address of a new connection. */
    public void add(InetAddress address) {
        current.add(address);
    }

    /** Returns whether a connection to the address may be reused, and starts the next lookup if it is due. */
    public boolean isCurrent(InetAddress address) {
        if (tryBeginLookup()) {
            lookups.execute(this::resolve);
        }
        return current.contains(address);
    }

    private synchronized boolean tryBeginLookup() {
        boolean due = !resolving && System.nanoTime() - resolvedNanos >= interval.toNanos();
        resolving |= due;
        return due;
    }

    private void resolve() {
        try {
            current.retainAll(List.of(InetAddress.getAllByName(host)));
        } catch (UnknownHostException e) {
            // The open connections are now the only way to reach the host.
        } finally {
            endLookup();
        }
    }

    private synchronized void endLookup() {
        resolving = false;
        resolvedNanos = System.nanoTime();
    }
}
