package io.raftkv.api.cluster;

/**
 * {@code POST /admin/lease}: the right to change the cluster, for one operation at a time.
 *
 * @param holder who asks, for example {@code alice@ops1 pid 4711}
 * @param operation what for, for example {@code node restart --all}
 * @param ttlMs how long the lease lasts after its last renewal; a minute if absent
 * @param takeOver number of somebody else's lease to take over although it has not expired
 */
public record LeaseRequest(String holder, String operation, Long ttlMs, Long takeOver) {}
