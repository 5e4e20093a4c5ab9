package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.DaemonThreads;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Holds an operation's leases on several hosts until closed, and keeps its record there. A host that fails is skipped
 * from then on, because a missing record must not prevent a restore.
 */
public final class HostLeases implements AutoCloseable {
    private static final long RENEWAL_SECONDS = HeldLease.TTL.toSeconds() / 3;

    private final List<HostOperationRecords> hosts;
    private final Consumer<HostException> onFailure;
    private ScheduledExecutorService renewal;

    public HostLeases(List<HostOperationRecords> hosts, Consumer<HostException> onFailure) {
        this.hosts = new CopyOnWriteArrayList<>(hosts);
        this.onFailure = onFailure;
    }

    /**
     * Acquires or checks the leases.
     *
     * @return the hosts' copies of the operation
     * @throws CtlException with exit code 9 if another machine holds a lease
     */
    public synchronized List<Operation> claim(Operation operation) {
        if (renewal == null && !hosts.isEmpty()) {
            renewal = Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("host-lease-renewal"));
            // A lost lease ends the renewals, and the next step reports it.
            renewal.scheduleWithFixedDelay(() -> renew(operation), RENEWAL_SECONDS, RENEWAL_SECONDS, TimeUnit.SECONDS);
        }
        return query(host -> host.claim(operation).stream().toList());
    }

    private synchronized void renew(Operation operation) {
        if (!renewal.isShutdown()) {
            claim(operation);
        }
    }

    /** Returns whether any host has stored the record. */
    public boolean put(Operation operation) {
        change(host -> host.put(operation));
        return !hosts.isEmpty();
    }

    public void preserve(List<Operation> operations) {
        change(host -> host.preserve(operations));
    }

    public List<Operation> preserved() {
        return query(HostOperationRecords::preserved);
    }

    private void change(Consumer<HostOperationRecords> action) {
        query(host -> {
            action.accept(host);
            return List.of();
        });
    }

    private List<Operation> query(Function<HostOperationRecords, List<Operation>> request) {
        return Parallel.map(hosts, host -> queryOrSkip(host, request)).stream()
                .flatMap(List::stream)
                .toList();
    }

    private List<Operation> queryOrSkip(
            HostOperationRecords host, Function<HostOperationRecords, List<Operation>> request) {
        try {
            return request.apply(host);
        } catch (HostException e) {
            if (hosts.remove(host)) {
                onFailure.accept(e);
            }
            return List.of();
        }
    }

    @Override
    public synchronized void close() {
        if (renewal == null) {
            return;
        }
        renewal.shutdown();
        try {
            change(HostOperationRecords::release);
        } catch (CtlException heldByAnotherMachine) {
            // The leases of this process on the other hosts were released.
        }
    }
}
