package io.raftkv.ctl.feature.tls;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.CertificateInUse;
import io.raftkv.api.access.CertificateValidity;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.CertificateExpiry;
import io.raftkv.ctl.base.client.CertificateExpiryThreshold;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import io.raftkv.tls.CertificateChain;
import io.raftkv.tls.CertificateNames;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;

/** Implements {@code raftkvctl tls show}. */
@Command(
        name = "show",
        description = {
            "Show the certificates that the nodes use, whichever CA issued them.",
            "If a node does not report its certificates, the files on its host are shown instead."
                    + " Exits with code 3 if neither is available."
        },
        footer = {"raftkvctl tls show"})
final class TlsShowCommand extends CtlCommand {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    /**
     * One node's certificates.
     *
     * @param source {@code agent} or {@code files}, or {@code null} if neither was available
     * @param problem the reason that the agent did not report its certificates
     */
    private record NodeCertificates(String node, String source, List<CertificateInUse> certificates, String problem) {}

    private record CertificateList(List<NodeCertificates> nodes) {}

    @Override
    protected ExitCode run(Invocation invocation) {
        AgentClient agents = invocation.client().withTimeout(invocation.timeoutOr(REQUEST_TIMEOUT));
        Map<String, String> urls = new TreeMap<>();
        invocation.context().nodes().forEach(node -> urls.put(node.id(), node.http()));
        try {
            NodesResponse members = agents.nodes();
            members.removed().forEach(removed -> urls.remove(removed.id()));
            members.nodes().stream()
                    .filter(member -> member.http() != null)
                    .forEach(member -> urls.putIfAbsent(member.id(), member.http()));
        } catch (CtlException e) {
            if (urls.isEmpty()) {
                throw e;
            }
        }
        List<NodeCertificates> nodes =
                Parallel.map(urls.keySet(), id -> fetchCertificates(invocation, id, agents.at(urls.get(id))));
        Table table = Table.withHeadings("NODE", "PORT", "SIGNED BY", "EXPIRES", "NAMES");
        nodes.forEach(node -> addRows(table, node));
        invocation.print(CommandReport.of("CertificateList", new CertificateList(nodes))
                .table(table)
                .names(List.copyOf(urls.keySet())));
        nodes.forEach(node -> warn(invocation, node));
        return nodes.stream().allMatch(node -> node.source() != null) ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private static NodeCertificates fetchCertificates(Invocation invocation, String id, AgentClient agent) {
        String problem;
        try {
            return new NodeCertificates(id, "agent", agent.access().certificates(), null);
        } catch (CtlException e) {
            problem = e.getMessage();
        }
        Optional<NodeEntry> entry = invocation.context().node(id);
        try {
            return entry.isEmpty()
                    ? new NodeCertificates(id, null, List.of(), problem)
                    : new NodeCertificates(
                            id, "files", readFromFiles(new TlsDirectory(invocation.hosts(), entry.get())), problem);
        } catch (CtlException | IOException e) {
            return new NodeCertificates(id, null, List.of(), problem + "; " + e.getMessage());
        }
    }

    private static List<CertificateInUse> readFromFiles(TlsDirectory tlsDirectory) throws IOException {
        ConfigFile configuration = tlsDirectory.file("config.yaml").settings();
        List<CertificateInUse> certificates = new ArrayList<>();
        for (String port : List.of("http", "raft")) {
            String section = port.equals("http") ? "tls." : "raft.tls.";
            Optional<String> file = configuration.value(section + "certificate");
            if (file.isPresent()) {
                CertificateChain chain = tlsDirectory
                        .chain(tlsDirectory.file(file.get()))
                        .orElseThrow(() -> new IOException("there is no " + file.get() + " on its host"));
                List<X509Certificate> authorities = configuration
                        .value(section + "ca")
                        .map(ca -> tlsDirectory.certificates(tlsDirectory.file(ca)))
                        .orElse(List.of());
                X509Certificate leaf = chain.leaf();
                certificates.add(new CertificateInUse(
                        port,
                        file.get(),
                        PemFiles.fingerprint(leaf),
                        CertificateNames.issuer(leaf),
                        CertificateNames.of(leaf).names(),
                        CertificateDateConverter.notAfterMillis(leaf),
                        null,
                        List.of(),
                        null,
                        CertificateValidity.of(chain.firstToExpire(authorities)),
                        List.of()));
            }
        }
        return certificates;
    }

    private static void addRows(Table table, NodeCertificates node) {
        List<CertificateInUse> ports = node.certificates();
        boolean shared = ports.size() == 2
                && ports.get(0).sha256().equals(ports.get(1).sha256())
                && Objects.equals(ports.get(0).firstToExpire(), ports.get(1).firstToExpire());
        if (ports.isEmpty()) {
            table.row(node.node(), node.source() == null ? "unknown" : "no TLS", "-", "-", "-");
        }
        for (CertificateInUse port : shared ? ports.subList(0, 1) : ports) {
            table.row(
                    node.node(),
                    shared ? "both" : port.port(),
                    port.issuer(),
                    expiryCell(port),
                    String.join(", ", port.names()));
        }
    }

    private static Cell expiryCell(CertificateInUse port) {
        CertificateValidity first = port.firstToExpire();
        CertificateExpiry expiry = new CertificateExpiry(
                port.file(), Instant.ofEpochMilli(first.notBeforeMs()), Instant.ofEpochMilli(first.notAfterMs()));
        Instant now = Instant.now();
        Duration remaining = expiry.remaining(now);
        String day = CertificateDateConverter.toLocalDate(first.notAfterMs()).toString();
        String cause = first.notAfterMs() < port.notAfterMs() ? ", limited by " + first.subject() : "";
        if (remaining.isNegative()) {
            return Cell.of(day + " (expired)" + cause, TextStyle.BAD);
        }
        String text = day + " (in "
                + (remaining.toDays() < 2 ? remaining.toHours() + " h)" : remaining.toDays() + " days)") + cause;
        return expiry.isWithin(CertificateExpiryThreshold.WARNING, now)
                ? Cell.of(text, TextStyle.WARNING)
                : Cell.of(text);
    }

    private static void warn(Invocation invocation, NodeCertificates node) {
        if (node.problem() != null) {
            invocation.warn(node.node() + " did not report its certificates"
                    + (node.source() == null ? "" : ", so its files are shown") + ": " + node.problem());
        }
        node.certificates().stream()
                .map(CertificateInUse::problem)
                .filter(Objects::nonNull)
                .distinct()
                .forEach(problem -> invocation.warn(node.node() + " cannot use its new files: " + problem));
        node.certificates().stream()
                .flatMap(port -> port.warnings().stream())
                .distinct()
                .forEach(warning -> invocation.warn(node.node() + ": " + warning));
    }
}
