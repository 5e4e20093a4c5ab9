package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.SshDestination;
import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.OptionValueParser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Command-line options for a new host: its SSH destination and the package to install. */
final class NewHostOptions {
    private static final int RAFT_PORT = 7000;

    @Option(
            names = "--package",
            paramLabel = "FILE",
            description =
                    "The raftkv-agent package to install, as .deb or .rpm (default: copy the agent from a member).")
    private Path file;

    @Option(
            names = "--ssh",
            paramLabel = "TARGET",
            description =
                    "SSH destination of the new host (default: HOST, with the other hosts' SSH user). The SSH user needs sudo.")
    private String ssh;

    boolean isGiven() {
        return file != null || ssh != null;
    }

    Optional<AgentPackage> agentPackage() throws IOException {
        return file == null ? Optional.empty() : Optional.of(AgentPackage.of(file));
    }

    /** @param http the HTTP address, or {@code null} for the host's default port */
    NodeEntry entry(Context context, String id, String address, String http) {
        String host = address.substring(0, address.lastIndexOf(':'));
        List<String> users = context.nodes().stream()
                .flatMap(node -> node.ssh().stream())
                .map(destination -> SshDestination.parse(destination).user())
                .distinct()
                .toList();
        String target = ssh != null
                ? ssh
                : new SshDestination(users.size() == 1 ? users.get(0) : null, host.replaceAll("[\\[\\]]", ""), null)
                        .toString();
        return entry(id, Endpoint.parse(http == null ? host : http), target);
    }

    NamedHost named(Context context, String id, String address, String http) throws IOException {
        return new NamedHost(entry(context, id, address, http), address, agentPackage());
    }

    /** Creates an inventory entry that uses sudo, which is skipped if the SSH user is root. */
    static NodeEntry entry(String id, Endpoint http, String ssh) {
        return OptionValueParser.parse(
                () -> new NodeEntry(id, http.toString(), Optional.of(ssh), Optional.empty(), Optional.empty(), true));
    }

    /** @param host the host argument, with an optional port */
    static String raftAddress(String host) {
        int colon = host.lastIndexOf(':');
        boolean hasPort = colon >= 0 && host.indexOf(']') < colon;
        if (host.isBlank() || (hasPort && !host.substring(colon + 1).matches("\\d{1,5}"))) {
            throw CtlException.usage("'" + host + "' is not a Raft address", "HOST or HOST:PORT");
        }
        return hasPort ? host : host + ":" + RAFT_PORT;
    }
}
