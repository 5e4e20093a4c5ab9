package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.ShellScript;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.JwtSecretProvisioner;
import io.raftkv.ctl.service.credentials.NodeCertificateProvisioner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Provides the additional steps that make a new cluster secured from its first start. */
record SecureBootstrapSteps(Invocation invocation, MemberChangeParameters change, String operation) {
    private NodeCertificateProvisioner certificates() {
        return invocation.certificates(change.cluster());
    }

    Step caStep() {
        return new CreateCaStep("make the CA of " + change.cluster() + ", unless there is one", certificates())
                .describedAs("create the CA of " + change.cluster() + " if it does not exist");
    }

    /**
     * Returns the steps that install certificates and the secret. They must run after the package is installed on every
     * host and before any configuration refers to these files.
     */
    List<Step> credentialSteps() {
        List<Step> steps = new ArrayList<>();
        change.joiningEntries().forEach(node -> steps.add(new CertificateStep(node)));
        steps.add(JwtSecretProvisioner.distributionStep(invocation.hosts(), change.joiningEntries()));
        return steps;
    }

    /** Returns the login step, which must run after the cluster is serving. */
    Step loginStep() {
        return new LoginStep(
                        "store an administrator's token for you in the context",
                        invocation,
                        change.joiningIds().get(0))
                .describedAs("create an admin token and store it in the context");
    }

    /** Removes the directories that were needed only to verify the steps. */
    void cleanUp() {
        change.joiningEntries().forEach(node -> new CertificateStep(node).cleanUp());
    }

    private record CreateCaStep(String name, NodeCertificateProvisioner certificates) implements Step {
        /** The CA is created before the operation begins, because the context refers to its file. */
        @Override
        public boolean hasPriorEffect() {
            return true;
        }

        @Override
        public boolean isComplete() {
            return certificates.hasAuthority();
        }

        @Override
        public void execute(ProgressListener listener) {
            certificates.ensureAuthority();
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            return UndoResult.undone("the CA stays in " + certificates.caFile().getParent() + " for the next attempt");
        }
    }

    /**
     * Installs a node's certificate. Files from an earlier cluster are set aside, so that the old CA cannot grant
     * access to this cluster. The set-aside directory is created atomically and indicates that the step has started.
     */
    private final class CertificateStep implements Step {
        private final NodeEntry node;

        CertificateStep(NodeEntry node) {
            this.node = node;
        }

        @Override
        public String name() {
            return node.id() + ": give it a certificate";
        }

        @Override
        public String description() {
            return node.id() + ": issue a certificate";
        }

        /** Also checks the issuer, because an administrator who takes a recovery over may have another CA. */
        @Override
        public boolean isComplete() {
            return host().run(command("certificate-is-new.sh", "check the certificate"))
                            .isSuccess()
                    && certificates().hasValidCertificate(node);
        }

        @Override
        public void execute(ProgressListener listener) {
            host().require(command("certificate-set-aside.sh", "set the previous certificates aside"));
            certificates().issue(node, change.closed().names());
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            host().require(command("certificate-roll-back.sh", "roll back the certificate"));
            return UndoResult.UNDONE;
        }

        void cleanUp() {
            host().require(command("certificate-clean-up.sh", "clean up the certificates"));
        }

        private Host host() {
            return invocation.hosts().host(node);
        }

        /** @param description a description of the script, for messages */
        private HostCommand command(String script, String description) {
            String nodeFile = certificates().nodeFile(node);
            Path aside = Path.of(nodeFile).resolveSibling("before-" + operation);
            String caFile = certificates().caFile(node);
            return host().privileged(
                            "sh", "-c", ShellScript.load(script), description, aside.toString(), nodeFile, caFile);
        }
    }

    /**
     * Stores an administrator token in the context.
     *
     * @param node the node whose host authenticates the operator
     */
    private record LoginStep(String name, Invocation invocation, String node) implements Step {
        /** Checks the context's own token, regardless of the token that this command was given. */
        @Override
        public boolean isComplete() {
            Context context = invocation.context();
            Optional<String> token = context.tokenFile().filter(Files::exists).map(GlobalOptions::readToken);
            if (token.isEmpty()) {
                return false;
            }
            try (AgentClient agents = AgentClient.of(context, token, invocation.timeout())) {
                return agents.whoAmI().isAdministrator();
            } catch (CtlException rejected) {
                return false;
            }
        }

        @Override
        public void execute(ProgressListener listener) throws IOException {
            invocation.login().viaHost(invocation.node(node));
            invocation.reloadContext();
        }

        /** Does nothing, because the token is deleted with the cluster's data and the context is removed. */
        @Override
        public UndoResult undo(ProgressListener listener) {
            return UndoResult.UNDONE;
        }
    }
}
