package io.raftkv.ctl.feature.tls;

import static io.raftkv.ctl.base.remedy.ActionKind.ROLLING;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.journal.OutdatedOperationException;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.UncheckedIo;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.LocalCaRotator;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import io.raftkv.ctl.service.rolling.NodeUpdate;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import io.raftkv.ctl.service.rolling.RollingUpdateTarget;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Creates the steps of a CA rotation. Each step verifies its completion from the local and remote files and from what
 * the agents report having loaded.
 */
final class CaRotationSteps {
    private static final UndoResult STILL_NEEDED = UndoResult.impossible("a node has a certificate from the new CA");

    private final Invocation invocation;
    private final CaRotationParameters parameters;
    private final LocalCaRotator caRotation;

    CaRotationSteps(Invocation invocation, CaRotationParameters parameters) {
        this.invocation = invocation;
        this.parameters = parameters;
        this.caRotation = new LocalCaRotator(invocation.certificates().caFile().getParent());
    }

    /** Returns the steps up to the stage that this operation reaches. */
    List<Step> steps() {
        RollingUpdatePlan rolling = parameters.rolling();
        List<Step> steps = new ArrayList<>();
        if (parameters.makes()) {
            steps.add(new CreateCa());
        }
        rolling.ids().forEach(id -> steps.add(new TrustNewCa(id)));
        if (parameters.reach() != CaRotationStage.TRUST) {
            rolling.ids().forEach(id -> steps.add(new InstallCertificate(id)));
        }
        if (parameters.reach() == CaRotationStage.END) {
            steps.addAll(rolling.steps(invocation.cluster(), new RemoveOldCa()));
            steps.add(new FinishRotation());
        }
        return steps;
    }

    List<String> restartConsequences() {
        return parameters.rolling().consequences(new RemoveOldCa());
    }

    void deleteRollbackCopy(String id) {
        rollbackCopy(invocation.tlsDirectory(id)).delete();
    }

    /**
     * Returns the saved copy of a node's previous certificate and key, which cannot be reissued without the old CA's
     * key.
     */
    private static RemoteFile rollbackCopy(TlsDirectory tlsDirectory) {
        return tlsDirectory.nodeFile().withSuffix(".before");
    }

    private CertificateReloadCheck reloadCheck(String id) {
        return new CertificateReloadCheck(invocation.cluster(), invocation.tlsDirectory(id));
    }

    private static void failWith(String problem) {
        throw new CtlException(ExitCode.FAILURE, problem);
    }

    private CertificateAuthority authority() {
        return invocation.certificates().authority();
    }

    private boolean isFormer(X509Certificate authority) {
        return parameters.former().contains(PemFiles.fingerprint(authority));
    }

    private boolean hasNewCertificate(String id) {
        return invocation
                .tlsDirectory(id)
                .nodeCertificate()
                .filter(authority()::hasSigned)
                .isPresent();
    }

    private boolean isNewCaInUse() {
        return parameters.rolling().ids().stream().anyMatch(this::hasNewCertificate);
    }

    private final class CreateCa implements Step {
        @Override
        public String name() {
            return "make a new CA, and sign it with the old one";
        }

        @Override
        public String description() {
            return "create a new CA, and cross-sign it with the old CA";
        }

        @Override
        public boolean isComplete() {
            return !isFormer(authority().own().certificate());
        }

        @Override
        public void execute(ProgressListener listener) throws IOException {
            CertificateAuthority old = authority();
            List<X509Certificate> former =
                    ReplacedCas.of(invocation, old, parameters.rolling().ids());
            IssuedCertificate next =
                    CertificateAuthority.createSuccessor(parameters.rolling().cluster(), former);
            caRotation.begin(next, former, Optional.of(old.crossSign(next.certificate())));
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            if (isComplete() && isNewCaInUse()) {
                return STILL_NEEDED;
            }
            caRotation.rollBack();
            return UndoResult.UNDONE;
        }
    }

    /**
     * Adds the new CA to a node's trusted CAs. The step completes only after the agent has reloaded the file, because
     * the next step or a client may present a new certificate immediately.
     */
    private final class TrustNewCa implements Step {
        private final String id;

        TrustNewCa(String id) {
            this.id = id;
        }

        @Override
        public String name() {
            return id + ": trust the new CA too";
        }

        @Override
        public String description() {
            return id + ": trust both the old and the new CA";
        }

        @Override
        public boolean isComplete() {
            X509Certificate next = authority().own().certificate();
            return invocation.tlsDirectory(id).trusts(next) && !reloadCheck(id).distrusts(next);
        }

        @Override
        public void execute(ProgressListener listener) {
            X509Certificate next = authority().own().certificate();
            invocation.tlsDirectory(id).trust(List.of(next));
            reloadCheck(id).awaitTrust(next).ifPresent(CaRotationSteps::failWith);
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            if (isNewCaInUse()) {
                return STILL_NEEDED;
            }
            invocation.tlsDirectory(id).distrust(authority().own().certificate()::equals);
            return UndoResult.UNDONE;
        }
    }

    /**
     * Installs a certificate from the new CA. Waits only for a running agent, because a stopped agent reads the file at
     * startup.
     */
    private final class InstallCertificate implements Step {
        private final String id;

        InstallCertificate(String id) {
            this.id = id;
        }

        @Override
        public String name() {
            return id + ": use a certificate of the new CA";
        }

        @Override
        public String description() {
            return id + ": install a certificate from the new CA";
        }

        @Override
        public boolean isComplete() {
            return invocation
                    .tlsDirectory(id)
                    .nodeCertificate()
                    .filter(authority()::hasSigned)
                    .filter(own -> !reloadCheck(id).usesDifferentCertificate(own))
                    .isPresent();
        }

        @Override
        public void execute(ProgressListener listener) throws IOException {
            invocation.contextTls().updateTrustedCopy(authority().own().certificate(), List.of());
            TlsDirectory tlsDirectory = invocation.tlsDirectory(id);
            if (!hasNewCertificate(id)) {
                CertificateAuthority authority = authority();
                List<String> hosts = tlsDirectory
                        .names(tlsDirectory.configuration(), tlsDirectory.nodeCertificate())
                        .all();
                rollbackCopy(tlsDirectory).write(tlsDirectory.nodeFile().bytes(), tlsDirectory.permissions());
                tlsDirectory.install(authority, authority.issueForNode(id, hosts));
            }
            awaitReload();
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            TlsDirectory tlsDirectory = invocation.tlsDirectory(id);
            if (hasNewCertificate(id)) {
                RemoteFile saved = rollbackCopy(tlsDirectory);
                if (!tlsDirectory.exists(saved)) {
                    return UndoResult.impossible("there is no " + saved.path());
                }
                tlsDirectory.write(tlsDirectory.nodeFile(), saved.text(), tlsDirectory.permissions());
            }
            awaitReload();
            deleteRollbackCopy(id);
            return UndoResult.UNDONE;
        }

        private void awaitReload() {
            CertificateReloadCheck check = reloadCheck(id);
            invocation
                    .tlsDirectory(id)
                    .nodeCertificate()
                    .filter(check::usesDifferentCertificate)
                    .flatMap(check::await)
                    .ifPresent(CaRotationSteps::failWith);
        }
    }

    /**
     * Removes the old CA from a node. This requires a restart, because certificates are verified only when a connection
     * is established.
     */
    private final class RemoveOldCa implements NodeUpdate {
        @Override
        public String stepName(RollingUpdateTarget node) {
            return "restart it without the old CA";
        }

        @Override
        public String description(RollingUpdateTarget node) {
            return "remove the old CA and restart";
        }

        @Override
        public Duration observationPeriod() {
            return Duration.ZERO;
        }

        @Override
        public boolean isApplied(String node) {
            return !isRolledBack(node);
        }

        /**
         * Rechecks all members, because one may have been added from another machine while this operation was
         * interrupted.
         */
        @Override
        public void prepare(String node) {
            for (String member : invocation.cluster().status().memberIds()) {
                if (!hasNewCertificate(member)) {
                    throw new OutdatedOperationException(
                            member + " has no certificate from the new CA, and would be cut off",
                            ROLLING.run(CertificateAuthority.ROTATE_COMMAND));
                }
            }
        }

        @Override
        public void apply(String node) {
            invocation.tlsDirectory(node).distrust(CaRotationSteps.this::isFormer);
        }

        @Override
        public boolean isRolledBack(String node) {
            TlsDirectory tlsDirectory = invocation.tlsDirectory(node);
            return tlsDirectory.certificates(tlsDirectory.caFile()).stream().anyMatch(CaRotationSteps.this::isFormer);
        }

        @Override
        public void rollBack(String node) {
            invocation.tlsDirectory(node).trust(UncheckedIo.get(caRotation::former));
        }
    }

    private final class FinishRotation implements Step {
        @Override
        public String name() {
            return "take the old CA out of ca.pem on this machine";
        }

        @Override
        public String description() {
            return "remove the old CA from ca.pem on this machine";
        }

        @Override
        public boolean isComplete() throws IOException {
            return caRotation.former().stream().noneMatch(CaRotationSteps.this::isFormer);
        }

        @Override
        public void execute(ProgressListener listener) throws IOException {
            invocation.contextTls().updateTrustedCopy(authority().own().certificate(), caRotation.former());
            caRotation.finish();
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            return UndoResult.impossible("the old CA was already removed");
        }
    }
}
