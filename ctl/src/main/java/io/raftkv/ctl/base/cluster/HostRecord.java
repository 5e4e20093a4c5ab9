package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.SshDestination;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The cluster's record of a node's host, or of the node's removal. Absent values are {@code null}. The login name and
 * the use of sudo differ between administrators and are not recorded.
 *
 * @param address the member's Raft address, which identifies records that a restore brought from other hosts
 * @param port the SSH port
 * @param removedBy the account that removed the node
 * @param lostInEpoch the epoch that a quorum recovery started without the node
 * @param http a removed node's HTTP address
 */
public record HostRecord(
        String address,
        String host,
        Integer port,
        String service,
        String dataDir,
        String removedBy,
        Long lostInEpoch,
        String http) {
    private static final Pattern HOST = Pattern.compile("\\w[\\w.-]{0,252}|[0-9A-Fa-f:][0-9A-Fa-f:.]{1,44}");
    private static final Pattern SERVICE = Pattern.compile(
            "(?!.*\\.(?:target|socket|timer|mount|automount|swap|path|slice|scope|device)$)\\w[\\w.@-]{0,254}");
    private static final Pattern DIRECTORY = Pattern.compile("(?:/(?!\\.\\.?(?:/|$))[\\p{L}\\w.@+:-]{1,255}){1,32}");
    private static final int PORT_MAX = 65_535;

    /** Returns the record for an inventory entry, or empty if the entry has no SSH destination. */
    public static Optional<HostRecord> of(NodeEntry entry, String address) {
        return entry.ssh()
                .map(SshDestination::parse)
                .map(ssh -> new HostRecord(
                        address,
                        ssh.host(),
                        ssh.port(),
                        entry.serviceName(),
                        entry.dataDirectory().toString(),
                        null,
                        null,
                        null));
    }

    /**
     * Returns a removal record. It keeps the previous record's host, unless a restore brought that record from other hosts.
     *
     * @param http the node's HTTP address, if the context still lists the node
     */
    static HostRecord removal(Optional<HostRecord> previous, Optional<String> http, String account, Long lostInEpoch) {
        String url = http.map(known -> Endpoint.parse(known).toString())
                .or(() -> previous.map(HostRecord::http))
                .orElse(null);
        return previous.filter(
                        old -> url != null && old.isOn(Endpoint.parse(url).host()))
                .map(old -> new HostRecord(
                        old.address, old.host, old.port, old.service, old.dataDir, account, lostInEpoch, url))
                .orElseGet(() -> new HostRecord(null, null, null, null, null, account, lostInEpoch, url));
    }

    /** Returns a member's removal record, which still describes the member's host in case the removal is refused. */
    static HostRecord pendingRemoval(Optional<HostRecord> previous, NodeStatus member, String account) {
        String url = Endpoint.parse(member.http()).toString();
        return previous.filter(old -> member.address().equals(old.address))
                .map(old ->
                        new HostRecord(old.address, old.host, old.port, old.service, old.dataDir, account, null, url))
                .orElseGet(() -> removal(previous, Optional.of(url), account, null));
    }

    private boolean isOn(String name) {
        return name.equals(host) || (address != null && address.startsWith(name + ":"));
    }

    /**
     * Returns the name of the first invalid field. Any client can write the records of an unsecured cluster, so only
     * values that neither {@code ssh} nor a shell interprets are valid.
     */
    public Optional<String> invalidField() {
        if (!matches(HOST, host)) {
            return Optional.of("host");
        }
        if (port != null && (port < 1 || port > PORT_MAX)) {
            return Optional.of("port");
        }
        if (!matches(SERVICE, service)) {
            return Optional.of("service");
        }
        return matches(DIRECTORY, dataDir) ? Optional.empty() : Optional.of("data_dir");
    }

    private static boolean matches(Pattern pattern, String value) {
        return value != null && pattern.matcher(value).matches();
    }
}
