package io.raftkv.ctl.base.context;

import io.raftkv.util.Check;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node's inventory entry, which holds the details needed to manage the node while it is down.
 *
 * @param http the base URL, such as {@code http://node1:8080}
 * @param ssh the {@code ssh} destination: an ssh_config(5) name, {@code user@name} or {@code ssh://user@name:port};
 *     empty if the node is local or its host allows no login
 * @param service the systemd unit's name, if not {@value #SERVICE}
 * @param dataDir the node's {@code storage.data_dir}, if not {@code /var/lib/raftkv}
 * @param sudo whether privileged commands on the host need {@code sudo}
 */
public record NodeEntry(
        String id, String http, Optional<String> ssh, Optional<String> service, Optional<Path> dataDir, boolean sudo) {
    /** Captures the host of a URL with an optional scheme and port. A host in brackets is an IPv6 address. */
    private static final Pattern ADDRESS = Pattern.compile("(?:\\w+://)?(\\[[^]]+]|[^/:]+).*");

    public static final String SERVICE = "raftkv";
    public static final Path DATA_DIRECTORY = Path.of("/var/lib/raftkv");
    /**
     * A unit name as defined in systemd.unit(5), except that a leading dash is rejected because it would be parsed as
     * an option.
     */
    private static final String UNIT_NAME = "[A-Za-z0-9:_.@\\\\][A-Za-z0-9:_.@\\\\-]*";

    public NodeEntry {
        Check.argument(!id.isBlank(), "a node has no ID");
        Check.argument(!http.isBlank(), "node %s has no HTTP address", id);
        Check.argument(
                ssh.map(host -> host.matches("[^-\\s\\p{Cntrl}][^\\s\\p{Cntrl}]*"))
                        .orElse(true),
                "node %s: '%s' is not a valid SSH host",
                id,
                ssh.orElse(""));
        Check.argument(
                service.map(name -> name.matches(UNIT_NAME)).orElse(true),
                "node %s: '%s' is not a valid name for a service",
                id,
                service.orElse(""));
    }

    public static NodeEntry local(String id, String http, Path dataDir) {
        return new NodeEntry(id, http, Optional.empty(), Optional.empty(), Optional.of(dataDir), false);
    }

    public NodeEntry withUrl(String url) {
        return new NodeEntry(id, url, ssh, service, dataDir, sudo);
    }

    public String serviceName() {
        return service.orElse(SERVICE);
    }

    public Path dataDirectory() {
        return dataDir.orElse(DATA_DIRECTORY);
    }

    /** Returns whether the node runs on this machine: it has no {@code ssh} host, and its address is local. */
    public boolean isLocal() {
        Matcher address = ADDRESS.matcher(http.strip());
        return ssh.isEmpty() && address.matches() && isLocalHost(address.group(1));
    }

    /** Returns whether the host resolves to this machine. An unresolvable name counts as remote. */
    private static boolean isLocalHost(String host) {
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                if (address.isLoopbackAddress()
                        || address.isAnyLocalAddress()
                        || NetworkInterface.getByInetAddress(address) != null) {
                    return true;
                }
            }
            return false;
        } catch (UnknownHostException | SocketException e) {
            return false;
        }
    }
}
