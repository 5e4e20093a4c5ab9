package io.raftkv.ctl.tls;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.cli.Plan;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.Report;
import io.raftkv.pem.CertificateMaker.Issued;
import io.raftkv.pem.CertificateNames;
import io.raftkv.pem.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkvctl tls add}. */
@Command(
        name = "add",
        description = {
            "Give a node or a client a certificate of this context's CA, valid for 825 days.",
            "That of a node goes to /etc/raftkv/tls on its host, over ssh, and keeps the names of the one that it replaces."
                    + " The configuration stays as it is."
        })
final class TlsAddCommand extends CtlCommand {
    @Parameters(paramLabel = "NODE", arity = "0..1", description = "Id of the node.")
    private String node;

    @Option(
            names = "--name",
            paramLabel = "HOST",
            split = ",",
            description = "Another name or address under which the node is reached, such as that of a load balancer.")
    private List<String> more = List.of();

    @Option(
            names = "--client",
            paramLabel = "NAME",
            description = "Make one for a client instead, for nodes with tls.client_auth. It needs --out.")
    private String client;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Write certificate and key into this new file, which only you can read, and touch no host.")
    private Path out;

    @Mixin
    private ChangeOptions change;

    /** @param file with certificate and key */
    private record Added(String name, String file, String ca, String sha256, long notAfterMs, List<String> names) {
        static Added of(String name, String file, String ca, Issued issued, List<String> names) {
            return new Added(
                    name,
                    file,
                    ca,
                    PemFiles.fingerprint(issued.certificate()),
                    TlsCommand.endMillis(issued.certificate()),
                    names);
        }

        Report report() {
            String hosts = names.isEmpty() ? "" : ", for " + String.join(", ", names);
            return Report.of("Certificate", this)
                    .line(name, " has a certificate until ", TlsCommand.day(notAfterMs), hosts)
                    .line("certificate and key: ", file)
                    .line("CA: ", ca)
                    .name(name);
        }
    }

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        checkUsage();
        Authority authority = Authority.of(invocation);
        return out == null ? onHost(invocation, authority) : inFile(invocation, authority);
    }

    private void checkUsage() {
        if ((node == null) == (client == null) || (node == null ? client : node).isBlank()) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "name either a node or a client",
                    "raftkvctl tls add NODE, or: raftkvctl tls add --client NAME --out FILE");
        }
        if (client != null && (out == null || !more.isEmpty())) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "the certificate of a client goes into a file, and names no host",
                    "raftkvctl tls add --client NAME --out FILE");
        }
        for (String host : more) {
            if (!CertificateNames.isHost(host)) {
                throw new CtlException(
                        ExitCode.USAGE,
                        "'" + host + "' is neither the name nor the address of a host",
                        "write it in ASCII, without scheme and port: --name kv.example.com");
            }
        }
        if (out != null && Files.exists(out)) {
            throw new CtlException(ExitCode.REFUSED, out + " exists already", "name another file");
        }
    }

    private ExitCode inFile(Invocation invocation, Authority authority) throws IOException {
        String name = node == null ? client : node;
        List<String> hosts = List.of();
        if (node != null) {
            NodeNames names = new NodeNames(node);
            invocation.context().node(node).ifPresent(names::add);
            hosts = completed(names);
        }
        if (!permitted(invocation, name, hosts, List.of("write certificate and key to " + out))) {
            return ExitCode.OK;
        }
        Issued issued = node == null ? authority.forClient(client) : authority.forNode(node, hosts);
        Authority.write(out, authority.pem(issued));
        invocation.print(
                Added.of(name, out.toString(), authority.certificateFile().toString(), issued, hosts)
                        .report());
        if (node == null) {
            invocation.say("it also opens the Raft port of nodes that trust this CA there, unless they have"
                    + " raft.tls.peer_name: " + Authority.MEMBER);
        }
        return ExitCode.OK;
    }

    private ExitCode onHost(Invocation invocation, Authority authority) throws IOException {
        TlsDirectory there = new TlsDirectory(invocation, NodeArgument.entry(invocation.context(), node));
        List<String> hosts = completed(there.names(there.configuration(), there.replaced(authority)));
        Uptake uptake = new Uptake(invocation, there);
        String file = there.nodeFile().path();
        String ca = there.caFile().path();
        List<String> steps = List.of(
                node + ": add the CA to " + ca + ", unless it is there",
                node + ": write certificate and key to " + file);
        if (!permitted(invocation, node, hosts, steps)) {
            return ExitCode.OK;
        }
        Issued issued = authority.forNode(node, hosts);
        there.put(authority, issued);
        invocation.print(Added.of(node, file, ca, issued, hosts).report());
        if (!uptake.readsTheFile()) {
            invocation.say(
                    node + " does not say that it runs with this file. To switch TLS on: raftkvctl access close");
            return ExitCode.OK;
        }
        Optional<String> obstacle = uptake.await(issued.certificate());
        obstacle.ifPresentOrElse(invocation::warn, () -> invocation.done(node + " uses it"));
        return obstacle.isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private List<String> completed(NodeNames names) {
        more.forEach(names::add);
        return names.all();
    }

    private boolean permitted(Invocation invocation, String name, List<String> hosts, List<String> steps)
            throws IOException {
        Plan plan = new Plan(
                "Make a certificate for " + name + " of " + invocation.context().name(),
                steps,
                hosts.isEmpty() ? List.of() : List.of("it names " + String.join(", ", hosts)));
        return new Confirmation(invocation, change).permitsEveryday(plan);
    }
}
