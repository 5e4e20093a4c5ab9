package io.raftkv.ctl.service.kit;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.backup.BackupKey;
import io.raftkv.ctl.base.client.RecordClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ConnectedCluster;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.PrometheusEndpoint;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.LocalCaRotator;
import io.raftkv.ctl.service.credentials.NodeCertificateProvisioner;
import io.raftkv.ctl.service.credentials.RotationRecords;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Collects a recovery kit from this machine and the nodes' hosts, writes it, and records it in the cluster.
 *
 * @param context the stored context, without command-line overrides
 */
public record KitWriter(ContextStore store, Context context, ConnectedCluster cluster) {
    /**
     * @throws CtlException if the kit would lack a member, the CA or the current backup key; nothing is written then
     */
    public RecoveryKit write(Path file, char[] passphrase, ClusterStatus status, List<NamedRepository> repositories)
            throws IOException {
        RecoveryKit kit = collect(status, repositories);
        new KitFile(file).write(kit, passphrase);
        try {
            new RecordClient(cluster.client())
                    .put(KitRecord.NAME, new KitRecord(kit.clusterId(), kit.nodeIds(), kit.rotations()));
        } catch (CtlException e) {
            cluster.output().warn("the kit is complete, but raftkvctl report will not show it: " + e.getMessage());
        }
        return kit;
    }

    private RecoveryKit collect(ClusterStatus status, List<NamedRepository> repositories) throws IOException {
        List<NodeEntry> members = context.nodes().stream()
                .filter(node -> !status.drift().isRemoved(node.id()))
                .toList();
        if (members.isEmpty() || !status.drift().missing().isEmpty()) {
            throw CtlException.refused(
                    "the inventory of context " + context.name() + " does not list every member",
                    ContextDrift.remedy(context.name()));
        }
        // Read the rotations before the files, so that a concurrent rotation marks this kit as outdated.
        Map<String, Long> rotationTimes = new TreeMap<>();
        new RotationRecords(cluster.client())
                .lastRotations()
                .forEach((secret, time) -> rotationTimes.put(secret.name(), time.toEpochMilli()));
        List<KitRepository> keys = repositories(repositories);
        Optional.ofNullable(new RecordClient(cluster.client())
                        .list("rotation/", JsonNode.class)
                        .get("backup-key"))
                .map(record -> record.value().path("key_id").textValue())
                .ifPresent(id -> requireKey(keys, id));

        Path caDirectory = CertificateAuthority.directory(store, context.name());
        Map<String, byte[]> ca = caFiles(caDirectory);
        KitNodeCollector collector = new KitNodeCollector(cluster, new LocalCaRotator(caDirectory).known());
        List<KitNode> nodes = new ArrayList<>();
        for (NodeEntry member : members) {
            nodes.add(collector.collect(member));
        }
        return new RecoveryKit(
                System.currentTimeMillis(), status.clusterId(), rotationTimes, kitContext(members), ca, nodes, keys);
    }

    private List<KitRepository> repositories(List<NamedRepository> repositories) throws IOException {
        List<KitRepository> collected = new ArrayList<>();
        for (NamedRepository each : repositories) {
            byte[] key = each.isEncrypted()
                    ? BackupKey.read(each.keyFile().orElseThrow())
                            .toFileFormat()
                            .getBytes(StandardCharsets.US_ASCII)
                    : null;
            collected.add(
                    new KitRepository(each.name(), each.address().absolute().text(), key));
        }
        return collected;
    }

    private static void requireKey(List<KitRepository> repositories, String id) {
        if (repositories.stream().noneMatch(each -> id.equals(each.keyId()))) {
            throw CtlException.refused(
                    "the backup key was rotated, and the kit would not contain the new key " + id,
                    "create the kit on the machine that has the key, or import its kit first: raftkvctl kit import FILE");
        }
    }

    private NodeCertificateProvisioner certificates() {
        return new NodeCertificateProvisioner(() -> store, cluster.hosts(), cluster.output(), context.name());
    }

    private Map<String, byte[]> caFiles(Path directory) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        if (Files.exists(directory)) {
            certificates().authority(); // fails unless the CA can sign certificates
            Path root = directory.toRealPath();
            try (Stream<Path> all = Files.walk(root)) {
                for (Path file : all.filter(Files::isRegularFile).toList()) {
                    files.put(root.relativize(file).toString(), TextFileReader.bytes(file));
                }
            }
        }
        return files;
    }

    private KitContext kitContext(List<NodeEntry> members) throws IOException {
        List<String> endpoints = new ArrayList<>(context.endpoints());
        context.nodes().stream()
                .filter(node -> !members.contains(node))
                .forEach(removed -> endpoints.remove(removed.http()));
        ClientTlsFiles tls = context.tls().absolute();
        boolean trustsOwnCa = tls.ca().equals(Optional.of(certificates().caFile()));
        return new KitContext(
                context.name(),
                context.isProtected(),
                context.clusterId().isPresent(),
                endpoints.isEmpty() ? members.stream().map(NodeEntry::http).toList() : endpoints,
                trustsOwnCa,
                trustsOwnCa ? null : content(tls.ca()),
                content(tls.certificate()),
                content(tls.key()),
                context.prometheus().map(PrometheusEndpoint::url).orElse(null),
                content(context.prometheus().flatMap(PrometheusEndpoint::loginFile)));
    }

    private static byte[] content(Optional<Path> file) throws IOException {
        return file.isPresent() ? TextFileReader.bytes(file.get()) : null;
    }
}
