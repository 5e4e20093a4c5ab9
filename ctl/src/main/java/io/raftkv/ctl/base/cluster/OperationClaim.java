package io.raftkv.ctl.base.cluster;

import io.raftkv.api.cluster.LeaseResponse;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An unexpired lease, which shows that a process is running an operation or did so in the last few seconds.
 *
 * @param own whether the holder is a process that uses this state directory
 */
public record OperationClaim(String operation, boolean own) {
    private static final int TITLE_MAX = 160;
    private static final Pattern LEASE_TEXT = Pattern.compile(".* \\(operation (\\w+)\\)");

    /** Returns the text with which a journaled operation acquires the operation lease. */
    public static String leaseText(String title, String id) {
        return (title.length() > TITLE_MAX ? title.substring(0, TITLE_MAX) : title) + " (operation " + id + ")";
    }

    /**
     * @param lease the leader's response, because no other node knows whether the lease has expired
     * @param owner identifies this state directory
     */
    public static Optional<OperationClaim> of(LeaseResponse lease, Supplier<String> owner) {
        if (!LeaseAdminClient.isActive(lease)) {
            return Optional.empty();
        }
        return idIn(lease.operation())
                .map(id -> new OperationClaim(id, LeaseHolder.belongsTo(lease.holder(), owner.get())));
    }

    static Optional<String> idIn(String leaseText) {
        return Optional.of(LEASE_TEXT.matcher(leaseText))
                .filter(Matcher::matches)
                .map(text -> text.group(1));
    }
}
