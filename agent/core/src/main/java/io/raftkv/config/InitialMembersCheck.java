package io.raftkv.config;

import io.raftkv.config.AddressResolver.JoinAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Finds mistakes in {@code raft.initial_members} by comparing the list with this node's settings. Most mistakes are only warnings,
 * because other nodes may have other settings, and one working entry is enough to join.
 */
final class InitialMembersCheck {
    private final SettingsParser settings;
    private final AgentConfig config;
    private final HostInfo host;
    private final List<URI> entries;

    /** The configuration must be valid otherwise. */
    InitialMembersCheck(SettingsParser settings, AgentConfig config, HostInfo host) {
        this.settings = settings;
        this.config = config;
        this.host = host;
        this.entries = settings.elements(ConfigKeys.INITIAL_MEMBERS).stream()
                .map(entry -> URI.create(JoinAddress.baseUrl(entry, config.tls().scheme())))
                .toList();
    }

    /** Reports each mistake as a warning, or as a problem if the node could never become a member. */
    void report(List<String> warnings) {
        for (String mistake : mistakes()) {
            if (preventsMembership()) {
                settings.addProblem(ConfigKeys.INITIAL_MEMBERS, mistake);
            } else {
                warnings.add(ConfigKeys.INITIAL_MEMBERS.name() + ": " + mistake);
            }
        }
    }

    private boolean preventsMembership() {
        return entries.stream().allMatch(this::hasRaftPort)
                && entries.stream().anyMatch(this::namesThisHost)
                && settings.elements(ConfigKeys.JOIN_ADDR).isEmpty()
                && !config.raft().bootstrap()
                && !host.hasRaftState(config.storage().dataDir());
    }

    private List<String> mistakes() {
        List<String> mistakes = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (URI entry : entries) {
            if (!seen.add(entry.getAuthority())) {
                mistakes.add(entry.getAuthority() + " is listed more than once: list each member once");
                continue;
            }
            addressMistake(entry)
                    .ifPresent(mistake -> mistakes.add(entry.getAuthority() + " " + mistake
                            + ": list the members' HTTP addresses; this node advertises " + advertised()));
            schemeMistake(entry).ifPresent(mistake -> mistakes.add(entry + " " + mistake + ": omit the scheme"));
        }
        return mistakes;
    }

    private Optional<String> addressMistake(URI entry) {
        if (hasRaftPort(entry)) {
            return Optional.of("has the Raft port");
        }
        if (!hasHttpPort(entry)
                && config.etcd()
                        .filter(etcd -> etcd.addr().port() == entry.getPort())
                        .isPresent()) {
            return Optional.of("has the etcd port");
        }
        if (!hasHttpPort(entry) && (entry.getPort() == 80 || entry.getPort() == 443)) {
            return Optional.of("has the default port of a URL without a port");
        }
        if (AddressResolver.WILDCARDS.contains(entry.getHost())) {
            return Optional.of("is a wildcard address");
        }
        if (AddressResolver.isLoopbackLiteral(entry.getHost())
                && !AddressResolver.isLoopbackLiteral(advertisedHost())) {
            return Optional.of("is a loopback address");
        }
        // If several entries name this host, the host runs several nodes, and this node may have been added later.
        if (config.raft().initialMembers().self().isEmpty()
                && entries.stream().filter(this::namesThisHost).toList().equals(List.of(entry))) {
            return Optional.of("seems to refer to this node, but differs from server.advertise_http");
        }
        return Optional.empty();
    }

    private Optional<String> schemeMistake(URI entry) {
        if (advertised().startsWith(entry.getScheme() + ":")) {
            return Optional.empty(); // A proxy may terminate TLS.
        }
        if (entry.getScheme().equals("https")) {
            return config.tls().enabled() ? Optional.empty() : Optional.of("uses TLS, but tls.enabled is false");
        }
        return config.tls().acceptsPlaintext()
                ? Optional.empty()
                : Optional.of("uses plaintext, but this node requires TLS");
    }

    private boolean hasRaftPort(URI entry) {
        return !hasHttpPort(entry)
                && (entry.getPort() == config.raft().raftAddr().port()
                        || config.raft().advertiseAddr().endsWith(":" + entry.getPort()));
    }

    private boolean hasHttpPort(URI entry) {
        return advertised().endsWith(":" + entry.getPort());
    }

    private boolean namesThisHost(URI entry) {
        String name = entry.getHost();
        return name.equals(advertisedHost())
                || (name + ".").startsWith(config.raft().nodeId().toLowerCase(Locale.ROOT) + ".");
    }

    private String advertisedHost() {
        return AddressResolver.hostOf(AddressResolver.authorityOf(advertised()));
    }

    private String advertised() {
        return config.server().advertiseHttp();
    }
}
