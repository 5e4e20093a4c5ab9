package io.raftkv.ctl.feature.tls;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.service.credentials.CaRotation;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import io.raftkv.ctl.service.rolling.NodeUpdate;
import io.raftkv.ctl.service.rolling.RollingUpdateTarget;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The steps of a change of the CA. Their proofs are the files, here and on the hosts, and what the agents say of them. */
final class CaRotationSteps {
    private static final UndoResult STILL_NEEDED = UndoResult.impossible("a node has a certificate from the new CA");

    private final Invocation invocation;
    private final CaRotationParameters change;
    private final CaRotation succession;

    CaRotationSteps(Invocation invocation, CaRotationParameters change) {
        this.invocation = invocation;
        this.change = change;
        this.succession = new CaRotation(ContextCaLoader.directory(invocation));
    }

    Step making() {
        return new CreateCa();
    }

    Step trust(String id) {
        return new TrustNewCa(id);
    }

    Step certificate(String id) {
        return new InstallCertificate(id);
    }

    NodeUpdate forgetting() {
        return new RemoveOldCa();
    }

    Step ending() {
        return new FinishRotation();
    }

    void dropWayBack(String id) {
        wayBack(on(id)).delete();
    }

    /** The certificate and key that a node had: without the old CA's key, nobody could make them again. */
    private static RemoteFile wayBack(TlsDirectory there) {
        return there.nodeFile().beside(".before");
    }

    private TlsDirectory on(String id) {
        return new TlsDirectory(invocation.hosts(), NodeArgument.entry(invocation.context(), id));
    }

    private CertificateAuthority authority() {
        return ContextCaLoader.load(invocation);
    }

    private boolean isFormer(X509Certificate authority) {
        return change.former().contains(PemFiles.fingerprint(authority));
    }

    private boolean hasNewCertificate(String id) {
        return on(id).own().filter(authority()::hasSigned).isPresent();
    }

    private boolean isNewInUse() {
        return change.rolling().ids().stream().anyMatch(this::hasNewCertificate);
    }

    private final class CreateCa implements Step {
        @Override
        public String name() {
            return "make a new CA, and sign it with the old one";
        }

        @Override
        public boolean isProven() {
            return !isFormer(authority().own().certificate());
        }

        @Override
        public void act(ProgressListener listener) throws IOException {
            CertificateAuthority old = authority();
            List<X509Certificate> former = List.of(old.own().certificate());
            IssuedCertificate next =
                    CertificateAuthority.successor(change.rolling().cluster(), former);
            succession.begin(next, former, Optional.of(old.crossSigned(next.certificate())));
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            if (isProven() && isNewInUse()) {
                return STILL_NEEDED;
            }
            succession.takeBack();
            return UndoResult.UNDONE;
        }
    }

    /** Done only when the agent has read the file: the next step, or a client, may show it the new CA at once. */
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
        public boolean isProven() {
            TlsDirectory there = on(id);
            X509Certificate next = authority().own().certificate();
            return there.trusts(next) && !new CertificateReloadCheck(invocation, there).distrusts(next);
        }

        @Override
        public void act(ProgressListener listener) {
            TlsDirectory there = on(id);
            X509Certificate next = authority().own().certificate();
            there.trust(List.of(next));
            new CertificateReloadCheck(invocation, there).awaitTrust(next).ifPresent(obstacle -> {
                throw new CtlException(ExitCode.FAILURE, obstacle);
            });
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            if (isNewInUse()) {
                return STILL_NEEDED;
            }
            on(id).distrust(authority().own().certificate()::equals);
            return UndoResult.UNDONE;
        }
    }

    /** An agent that is down reads the file when it starts, so only one that answers is waited for. */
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
        public boolean isProven() {
            TlsDirectory there = on(id);
            return there.own()
                    .filter(authority()::hasSigned)
                    .filter(own -> !new CertificateReloadCheck(invocation, there).usesAnotherThan(own))
                    .isPresent();
        }

        @Override
        public void act(ProgressListener listener) {
            TlsDirectory there = on(id);
            if (!hasNewCertificate(id)) {
                CertificateAuthority authority = authority();
                List<String> hosts =
                        there.names(there.configuration(), there.own()).all();
                wayBack(there).write(there.nodeFile().bytes(), there.rights());
                there.put(authority, authority.forNode(id, hosts));
            }
            awaitUptake(there);
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            TlsDirectory there = on(id);
            if (hasNewCertificate(id)) {
                if (!there.exists(wayBack(there))) {
                    return UndoResult.impossible("there is no " + wayBack(there).path());
                }
                there.write(there.nodeFile(), wayBack(there).text(), there.rights());
            }
            awaitUptake(there);
            dropWayBack(id);
            return UndoResult.UNDONE;
        }

        private void awaitUptake(TlsDirectory there) {
            CertificateReloadCheck uptake = new CertificateReloadCheck(invocation, there);
            there.own().filter(uptake::usesAnotherThan).flatMap(uptake::await).ifPresent(obstacle -> {
                throw new CtlException(ExitCode.FAILURE, obstacle);
            });
        }
    }

    /** With a restart, because a connection is checked only when it is made. */
    private final class RemoveOldCa implements NodeUpdate {
        @Override
        public String words(RollingUpdateTarget node) {
            return "restart it without the old CA";
        }

        @Override
        public Duration trial() {
            return Duration.ZERO;
        }

        @Override
        public boolean isMade(String node) {
            return !isTakenBack(node);
        }

        /** A member may have joined from another machine while this operation was interrupted. */
        @Override
        public void prepare(String node) {
            invocation.cluster().status().members().stream()
                    .filter(member -> !hasNewCertificate(member.id()))
                    .findFirst()
                    .ifPresent(member -> {
                        throw new CtlException(
                                ExitCode.REFUSED,
                                member.id() + " has no certificate from the new CA, and would be cut off",
                                "end this operation with raftkvctl op abort --as-it-stands ID; then: "
                                        + CertificateAuthority.ROTATE_COMMAND);
                    });
        }

        @Override
        public void make(String node) {
            on(node).distrust(CaRotationSteps.this::isFormer);
        }

        @Override
        public boolean isTakenBack(String node) {
            TlsDirectory there = on(node);
            return there.certificates(there.caFile()).stream().anyMatch(CaRotationSteps.this::isFormer);
        }

        @Override
        public void takeBack(String node) {
            try {
                on(node).trust(succession.former());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private final class FinishRotation implements Step {
        @Override
        public String name() {
            return "take the old CA out of ca.pem on this machine";
        }

        @Override
        public boolean isProven() throws IOException {
            return succession.former().stream().noneMatch(CaRotationSteps.this::isFormer);
        }

        @Override
        public void act(ProgressListener listener) throws IOException {
            succession.end();
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            return UndoResult.impossible("the old CA was already removed");
        }
    }
}
