package io.raftkv.ctl.feature.tls;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.OperationOutcome;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.RotatedSecret;
import io.raftkv.ctl.service.credentials.RotationRecords;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The {@code tls renew --new-ca} operation, in which the nodes trust both CAs, receive certificates from the new CA,
 * and then stop trusting the old CA. If clients must be updated in between, the operation ends at that point and a
 * second operation finishes the rotation, so that the lease is not held for days.
 */
public final class CaRotationOperation extends OperationKind<CaRotationParameters> {
    static final String CONTINUE_COMMAND = CertificateAuthority.ROTATE_COMMAND + " --clients-ready";

    private final Invocation invocation;

    public CaRotationOperation(Invocation invocation) {
        super("change-ca", CaRotationParameters.class);
        this.invocation = invocation;
    }

    private record RotationResult(String cluster, List<String> nodes, Path ca, boolean crossSigned) {}

    @Override
    public Procedure rebuild(Operation operation) {
        return procedure(parameters(operation));
    }

    /** Plans and runs a rotation that the operator has already confirmed. */
    public void execute(boolean clientsReady) throws IOException {
        Procedure procedure = procedure(new CaRotationPlanner(invocation).plan(clientsReady));
        invocation.print(report(new OperationRunner(invocation).execute(this, procedure)));
    }

    Procedure procedure(CaRotationParameters change) {
        RollingUpdatePlan rolling = change.rolling();
        CaRotationSteps rotationSteps = new CaRotationSteps(invocation, change);
        List<String> consequences = new ArrayList<>();
        if (change.reach() != CaRotationStage.TRUST) {
            consequences.add(
                    change.crossSigned()
                            ? "clients that trust only the old CA keep working, because it cross-signs the new CA"
                            : "clients without the new " + caFile() + " will reject the nodes' certificates");
        }
        if (change.reach() == CaRotationStage.END) {
            consequences.addAll(rotationSteps.restartConsequences());
            if (change.clientCertificates()) {
                consequences.add("clients with a certificate from the old CA will be rejected");
            }
        } else {
            consequences.add("no node is restarted; the command stops after these steps with exit code 3, because "
                    + clientRequirements(change));
        }
        return Procedure.ofContext(
                name(),
                "Rotate the CA of " + rolling.cluster(),
                rolling.cluster(),
                rolling.clusterId(),
                change,
                rotationSteps.steps(),
                consequences);
    }

    private String clientRequirements(CaRotationParameters change) {
        List<String> clientRequirements = new ArrayList<>();
        if (!change.crossSigned()) {
            clientRequirements.add(caFile() + ", which contains the old and the new CA");
        }
        if (change.clientCertificates()) {
            clientRequirements.add("a certificate from the new CA (raftkvctl tls add --client NAME --out FILE)");
        }
        return "every client needs " + String.join(", and ", clientRequirements);
    }

    private Path caFile() {
        return invocation.certificates().caFile();
    }

    @Override
    public LeasePolicy lease(CaRotationParameters change) {
        return change.reach() == CaRotationStage.END ? change.rolling().lease() : super.lease(change);
    }

    @Override
    public void requireRollbackPossible(Operation operation) {
        boolean completesRotation = parameters(operation).reach() == CaRotationStage.END;
        if (completesRotation
                && operation.steps().get(operation.steps().size() - 1).mayHaveActed()) {
            throw CtlException.refused(
                    "the old CA was already removed from all nodes; only this machine still needs to be updated",
                    command("raftkvctl op resume %s", operation.id()));
        }
    }

    @Override
    public List<String> rollbackLosses(Operation operation) {
        return List.of("clients that trust only the new CA will reject a node whose old certificate is restored");
    }

    @Override
    public void cleanUp(Operation ended) {
        if (ended.ended().filter(end -> end.as() == OperationOutcome.DONE).isPresent()) {
            new RotationRecords(invocation.client()).record(RotatedSecret.CA, invocation.output());
        }
        CaRotationParameters change = parameters(ended);
        CaRotationSteps rotationSteps = new CaRotationSteps(invocation, change);
        change.rolling().ids().forEach(rotationSteps::deleteRollbackCopy);
    }

    /**
     * Reports the rotation's result.
     *
     * @throws CtlException with exit code 3 if clients must be updated next, including when the operation was resumed
     */
    @Override
    public CommandReport report(Operation done) {
        CaRotationParameters change = parameters(done);
        RollingUpdatePlan rolling = change.rolling();
        if (change.reach() != CaRotationStage.END) {
            throw new CtlException(
                    ExitCode.PARTIAL,
                    "the nodes of " + rolling.cluster()
                            + " trust the old and the new CA. Before the old CA is removed, "
                            + clientRequirements(change),
                    done.parentCommand()
                            .orElse("after you have updated all clients, including this context: " + CONTINUE_COMMAND));
        }
        CommandReport report = CommandReport.of(
                        "AuthorityChanged",
                        new RotationResult(rolling.cluster(), rolling.ids(), caFile(), change.crossSigned()))
                .line("no node of ", rolling.cluster(), " trusts the old CA anymore")
                .line("the new CA: ", caFile())
                .line("copy that file to every client, context and Prometheus server that uses the old file");
        if (change.crossSigned()) {
            report.line("clients with the old file keep working until the old CA expires");
        }
        report.line("anyone with the old CA's key can impersonate a node to clients that still trust the old CA");
        if (done.parentCommand().isEmpty()) { // an offboarding writes its own kit
            report.line("store the new CA in a safe place: raftkvctl kit create FILE");
        }
        return report.name(caFile().toString());
    }
}
