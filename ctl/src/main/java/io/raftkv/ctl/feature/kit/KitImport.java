package io.raftkv.ctl.feature.kit;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.backup.BackupKey;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextFile;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.PrometheusEndpoint;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.LocalCaRotator;
import io.raftkv.ctl.service.kit.KitContext;
import io.raftkv.ctl.service.kit.KitRepository;
import io.raftkv.ctl.service.kit.RecoveryKit;
import io.raftkv.disk.LocalDisk;
import io.raftkv.disk.OutputFile;
import io.raftkv.disk.OutputMode;
import io.raftkv.tls.CertificateNames;
import io.raftkv.tls.PemFiles;
import io.raftkv.util.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The local changes that import a recovery kit. The constructor plans and validates them without writing anything. The
 * context file is written last, and an interrupted import can be repeated.
 */
final class KitImport {
    /** The files that mark a CA rotation in progress. They must not outlive the CA that they belong to. */
    private static final List<String> ROTATION_FILES = List.of("former.pem", "ca.key.next");

    private final RecoveryKit kit;
    private final String name;
    private final Path home;
    private final Path caDirectory;
    private final Map<Path, byte[]> files = new TreeMap<>();
    private final List<Path> obsolete = new ArrayList<>();
    private final List<String> changes = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private ContextFile contextFile;

    /** @param fromKit the name, endpoints and inventory to use if the context does not exist */
    KitImport(ContextStore store, RecoveryKit kit, Context fromKit) throws IOException {
        this.kit = kit;
        this.name = fromKit.name();
        this.contextFile = store.writable();
        this.home = contextFile.path().toAbsolutePath().getParent();
        this.caDirectory = CertificateAuthority.directory(store, name);
        planContext(fromKit);
        planAuthority();
        Map<String, NamedRepository> repositories = new HashMap<>();
        store.repositories().forEach(each -> repositories.put(each.name(), each));
        for (KitRepository repository : kit.repositories()) {
            planRepository(repository, repositories);
        }
    }

    List<String> changes() {
        return List.copyOf(changes);
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    private void planContext(Context fromKit) {
        KitContext saved = kit.context();
        Optional<Context> existing = contextFile.context(name);
        existing.ifPresent(context -> requireSameCluster(context, fromKit));
        Context base = existing.orElse(fromKit);
        Optional<Path> trusted = base.tls().ca();
        if (isReplaceable(trusted)) {
            trusted = saved.trustsOwnCa()
                    ? Optional.of(caDirectory.resolve("ca.pem"))
                    : planFile("trusted/" + name + ".pem", saved.trusted()).or(base.tls()::ca);
        }
        ClientTlsFiles tls =
                saved.clientCertificate() != null && isReplaceable(base.tls().certificate())
                        ? new ClientTlsFiles(
                                trusted,
                                planFile("keys/" + name + "-client.pem", saved.clientCertificate()),
                                planFile("keys/" + name + "-client.key", saved.clientKey()))
                        : new ClientTlsFiles(
                                trusted, base.tls().certificate(), base.tls().key());
        Context context = new Context(
                name,
                base.isProtected() || saved.protect(),
                base.clusterId().or(() -> Optional.ofNullable(saved.pinned() ? kit.clusterId() : null)),
                base.endpoints(),
                base.tokenFile(),
                tls,
                base.nodes().isEmpty() ? fromKit.nodes() : base.nodes(),
                base.prometheus()
                        .or(() -> Optional.ofNullable(saved.prometheusUrl())
                                .map(url -> new PrometheusEndpoint(
                                        url, planFile("keys/" + name + "-prometheus", saved.prometheusLogin())))));
        // An only context is selected implicitly, and must stay selected when a second context is added.
        if (contextFile.currentContext().isEmpty() && contextFile.contexts().size() <= 1) {
            contextFile = contextFile.withCurrent(contextFile.contexts().stream()
                    .map(Context::name)
                    .findFirst()
                    .orElse(name));
        }
        contextFile = contextFile.with(context);
        changes.add("context " + name + ": "
                + context.nodes().stream()
                        .map(node -> node.ssh().orElse(node.id()))
                        .collect(Collectors.joining(", ")));
        if (!context.nodes().stream()
                .map(NodeEntry::id)
                .collect(Collectors.toSet())
                .equals(Set.copyOf(kit.nodeIds()))) {
            warnings.add("the context keeps its inventory, but the kit lists " + String.join(", ", kit.nodeIds())
                    + "; to update the context: " + ContextDrift.remedy(name));
        }
    }

    /** Returns whether a setting is absent or names a file that raftkvctl wrote. */
    private boolean isReplaceable(Optional<Path> file) {
        return file.isEmpty()
                || Stream.of("ca", "trusted", "keys").map(home::resolve).anyMatch(file.get()::startsWith);
    }

    private void requireSameCluster(Context existing, Context fromKit) {
        boolean same = existing.clusterId()
                .map(id -> id.equals(kit.clusterId()))
                .orElseGet(() -> !Collections.disjoint(addresses(existing), addresses(fromKit)));
        if (!same) {
            throw CtlException.refused(
                    "context " + name + " belongs to a different cluster than the kit; nothing was changed",
                    command("choose another name with --name, or first run raftkvctl context remove %s", name));
        }
    }

    private static List<String> addresses(Context context) {
        return Stream.concat(
                        context.endpoints().stream(), context.nodes().stream().map(NodeEntry::http))
                .map(Endpoint::parse)
                .map(endpoint -> endpoint.host() + ":" + endpoint.port())
                .toList();
    }

    private void planAuthority() throws IOException {
        Optional<X509Certificate> imported = kit.authority();
        if (imported.isEmpty()) {
            return;
        }
        Optional<X509Certificate> replaced = new LocalCaRotator(caDirectory)
                .known().stream().findFirst().filter(local -> !local.equals(imported.get()));
        if (replaced.isPresent() && !supersedes(imported.get(), replaced.get())) {
            throw CtlException.refused(
                    "the kit's CA is older than the CA in " + caDirectory + "; nothing was changed",
                    "use a newer kit, or import this kit under another name with --name");
        }
        kit.ca().forEach((path, content) -> files.put(caDirectory.resolve(path), content));
        // A kit from the middle of a rotation that this machine has finished would trust the retired CA again.
        Path trusted = caDirectory.resolve("ca.pem");
        byte[] finished = PemFiles.text(imported.get()).getBytes(StandardCharsets.US_ASCII);
        if (Files.exists(trusted)
                && Arrays.equals(Files.readAllBytes(trusted), finished)
                && files.remove(caDirectory.resolve("former.pem")) != null) {
            files.remove(trusted);
        }
        ROTATION_FILES.stream()
                .map(caDirectory::resolve)
                .filter(file -> Files.exists(file) && !files.containsKey(file))
                .forEach(obsolete::add);
        changes.add(CertificateNames.issuer(imported.get()) + ": " + caDirectory
                + (replaced.isPresent() ? "; the previous key is kept in retired/" : ""));
    }

    /** Returns whether the kit's CA was created later, or the kit has retired the local CA. */
    private boolean supersedes(X509Certificate imported, X509Certificate local) {
        String pem = PemFiles.text(local).strip();
        return imported.getNotBefore().toInstant().isAfter(local.getNotBefore().toInstant())
                || kit.ca().values().stream()
                        .anyMatch(file -> new String(file, StandardCharsets.US_ASCII).contains(pem));
    }

    /** Adds a repository. Its name gets a suffix if this machine uses the name for a repository that the kit lacks. */
    private void planRepository(KitRepository repository, Map<String, NamedRepository> known) {
        String chosen = repository.name();
        for (int suffix = 2; known.containsKey(chosen) && !isSameRepository(known.get(chosen), repository); suffix++) {
            chosen = repository.name() + "-" + suffix;
        }
        Optional<NamedRepository> existing = Optional.ofNullable(known.get(chosen));
        Optional<Path> keyFile = existing.flatMap(NamedRepository::keyFile);
        NamedRepository local = new NamedRepository(
                chosen,
                existing.map(NamedRepository::address).orElse(new RepositoryAddress(repository.address())),
                repository.backupKey().map(key -> planKey(key, keyFile)).or(() -> keyFile));
        known.put(chosen, local);
        contextFile = contextFile.with(local);
        changes.add("repository " + chosen + ": " + local.address()
                + local.keyFile().map(file -> ", key " + file).orElse(""));
        if (!chosen.equals(repository.name())) {
            warnings.add("repository " + repository.name()
                    + " has a different address or key on this machine and is unchanged"
                    + command("; to use the kit's repository: --repo %s", chosen));
        }
    }

    /** Compares the keys too, because the same directory name can denote different repositories on two machines. */
    private static boolean isSameRepository(NamedRepository local, KitRepository repository) {
        Optional<BackupKey> localKey = local.keyFile().flatMap(KitImport::readKey);
        Optional<BackupKey> kitKey = repository.backupKey();
        return local.address().key().equals(new RepositoryAddress(repository.address()).key())
                && (localKey.isEmpty()
                        || kitKey.isEmpty()
                        || kitKey.get().find(localKey.get().id()).isPresent()
                        || localKey.get().find(kitKey.get().id()).isPresent());
    }

    /**
     * Updates an older key file in place, because backup schedules refer to its path. A newer key file is unchanged.
     */
    private Path planKey(BackupKey key, Optional<Path> configured) {
        Path file = configured
                .filter(path -> readKey(path).isPresent())
                .orElse(home.resolve("keys/" + key.id() + ".key"))
                .toAbsolutePath();
        Optional<BackupKey> local = readKey(file);
        if (local.flatMap(keys -> keys.find(key.id())).isEmpty()) {
            files.put(file, local.map(key::replacing).orElse(key).toFileFormat().getBytes(StandardCharsets.US_ASCII));
        }
        return file;
    }

    private static Optional<BackupKey> readKey(Path file) {
        try {
            return Optional.of(BackupKey.read(file));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** @param content {@code null} if the kit has no such file */
    private Optional<Path> planFile(String path, byte[] content) {
        if (content == null) {
            return Optional.empty();
        }
        files.put(home.resolve(path), content);
        return Optional.of(home.resolve(path));
    }

    void apply() throws IOException {
        for (Map.Entry<Path, byte[]> each : files.entrySet()) {
            Path file = each.getKey();
            if (Files.exists(file) && !Arrays.equals(Files.readAllBytes(file), each.getValue())) {
                retire(file);
            }
            write(file, each.getValue());
            if (file.equals(caDirectory.resolve("ca.pem"))) { // the copies that clients receive inherit this mode
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
            }
        }
        for (Path file : obsolete) {
            retire(file);
            Files.delete(file);
            new LocalDisk().syncDirectory(caDirectory);
        }
        contextFile.save();
    }

    /**
     * Copies a file to {@code retired/}, under a name that depends on its content so that no other copy is replaced.
     */
    private static void retire(Path file) throws IOException {
        byte[] content = Files.readAllBytes(file);
        write(
                file.resolveSibling("retired").resolve(Sha256.of(content).substring(0, 16) + "-" + file.getFileName()),
                content);
    }

    private static void write(Path file, byte[] content) throws IOException {
        if (!Files.isDirectory(file.getParent())) {
            CertificateAuthority.makeDirectory(file.getParent());
        }
        OutputFile.write(file, OutputMode.PRIVATE, content);
    }
}
