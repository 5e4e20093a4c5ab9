package io.raftkv.api.cluster;

/**
 * The request body of {@code POST /admin/lease}. The lease allows one operation at a time to change the cluster.
 *
 * @param holder the requester, for example {@code alice@ops1 pid 4711}
 * @param operation the purpose, for example {@code node restart --all}
 * @param ttlMs how long the lease lasts after its last renewal; one minute if absent
 * @param takeOver the number of another holder's unexpired lease to take over
 */
public record LeaseRequest(String holder, String operation, Long ttlMs, Long takeOver) {}
