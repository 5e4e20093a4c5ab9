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
 * What the operator knows of one node that the node itself cannot tell when it is down.
 *
 * @param http base URL, e.g. {@code http://node1:8080}
 * @param ssh host for {@code ssh}: a name of ssh_config(5), {@code user@name} or {@code ssh://user@name:port};
 *     empty when the node runs on this machine, or on one that cannot be logged in to
 * @param service name of its systemd unit, if it is not {@value #SERVICE}
 * @param dataDir its {@code storage.data_dir}, if it is not {@code /var/lib/raftkv}
 * @param sudo whether the user needs {@code sudo} for what only root may do there
 */
public record NodeEntry(
        String id, String http, Optional<String> ssh, Optional<String> service, Optional<Path> dataDir, boolean sudo) {
    /** Of a URL whose scheme and port may be missing; a host in brackets is an IPv6 address. */
    private static final Pattern ADDRESS = Pattern.compile("(?:\\w+://)?(\\[[^]]+]|[^/:]+).*");

    private static final String SERVICE = "raftkv";
    private static final Path DATA_DIRECTORY = Path.of("/var/lib/raftkv");
    /** Of systemd.unit(5), without the leading dash that a program would take for an option. */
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

    /** The same node under another URL. */
    public NodeEntry withUrl(String url) {
        return new NodeEntry(id, url, ssh, service, dataDir, sudo);
    }

    public String serviceName() {
        return service.orElse(SERVICE);
    }

    public Path dataDirectory() {
        return dataDir.orElse(DATA_DIRECTORY);
    }

    /** Whether it runs on this machine: no other is named for {@code ssh}, and its address leads here. */
    public boolean isLocal() {
        Matcher address = ADDRESS.matcher(http.strip());
        return ssh.isEmpty() && address.matches() && isLocalHost(address.group(1));
    }

    /** Nobody knows where a name leads that cannot be resolved, so it does not lead here. */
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
