package io.raftkv.ctl.feature.access;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.LocalCaRotator;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.credentials.SecurityStage;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import io.raftkv.tls.CertificateGenerator;
import io.raftkv.tls.CertificateNames;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Plans the part of an offboarding that {@code tls renew --new-ca} performs. */
final class CaOffboarding {
    private final Invocation invocation;
    private final ClusterSecurity cluster;
    private final LocalCaRotator local;
    private final Set<X509Certificate> trusted = new LinkedHashSet<>();
    private final boolean managed;

    /** @throws CtlException if the nodes use a built-in CA whose key is not on this machine */
    CaOffboarding(ClusterSecurity cluster) {
        this.invocation = cluster.invocation();
        this.cluster = cluster;
        this.local = new LocalCaRotator(invocation.certificates().caFile().getParent());
        boolean builtIn = false;
        for (NodeEntry node : usesTls() ? cluster.entries() : List.<NodeEntry>of()) {
            TlsDirectory directory = new TlsDirectory(invocation.hosts(), node);
            trusted.addAll(directory.certificates(directory.caFile()));
            if (directory.signers().stream().anyMatch(CertificateGenerator::isGeneratedCa)) {
                builtIn = true;
                CertificateAuthority authority = invocation.certificates().authority();
                if (!PemFiles.isSignedByAny(directory.nodeCertificate().orElseThrow(), local.known())) {
                    directory.certificateToReplace(authority); // throws with the remedy
                }
            }
        }
        this.managed = builtIn;
    }

    private boolean usesTls() {
        return cluster.securityModes().stream()
                .flatMap(SecurityMode::ports)
                .anyMatch(port -> port != SecurityStage.OPEN);
    }

    /** Returns the fingerprints of the signing CA and of any CA that it is replacing. */
    Set<String> fingerprints() {
        return local.known().stream().map(PemFiles::fingerprint).collect(Collectors.toSet());
    }

    /** Returns the CA file that clients need, or empty if the nodes do not use the built-in CA. */
    Optional<Path> caFile() {
        return managed ? Optional.of(invocation.certificates().caFile()) : Optional.empty();
    }

    /** Describes the keys that raftkvctl cannot rotate. */
    List<String> manualRotations() {
        if (usesTls() && !managed) {
            return List.of("replace the nodes' keys and their external CA: raftkvctl runbook show certificates");
        }
        List<X509Certificate> known = local.known();
        return trusted.stream()
                .filter(each -> !known.contains(each))
                .map(each -> "remove '" + CertificateNames.issuer(each)
                        + "' from each node's ca.pem, unless the person has no key that it signed")
                .toList();
    }

    boolean isPending(OffboardingState state) {
        return managed && !Collections.disjoint(fingerprints(), state.compromised());
    }

    List<OffboardingTask> tasks(OffboardingState state, boolean finish) throws IOException {
        List<OffboardingTask> tasks = new ArrayList<>();
        if (isPending(state)) {
            // The new CA of a rotation that began before the offboarding may be compromised too.
            if (!local.former().isEmpty() && state.compromised().containsAll(fingerprints())) {
                tasks.add(new OffboardingTask("CA: finish the rotation that is in progress", () -> rotate(finish)));
            }
            tasks.add(new OffboardingTask(
                    "CA: issue certificates from a new CA, then "
                            + RestartRoundCoordinator.describeStep(cluster, "refuse the old CA"),
                    () -> rotate(finish)));
        }
        return tasks;
    }

    /** @throws CtlException with exit code 3 if the clients must be updated before the rotation can continue */
    private void rotate(boolean clientsReady) throws IOException {
        try {
            invocation.commands().rotateCa(invocation, clientsReady);
        } finally {
            invocation.reloadContext();
        }
    }
}
