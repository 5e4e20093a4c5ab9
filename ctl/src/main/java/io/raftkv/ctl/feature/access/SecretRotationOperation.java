package io.raftkv.ctl.feature.access;

import static io.raftkv.ctl.base.host.ServiceEnvFile.SECOND_SECRET;
import static io.raftkv.ctl.base.host.ServiceEnvFile.SECRET;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.host.ServiceEnvFile;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationOutcome;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.service.credentials.JwtSecretProvisioner;
import io.raftkv.ctl.service.credentials.RotatedSecret;
import io.raftkv.ctl.service.credentials.RotationRecords;
import io.raftkv.ctl.service.rolling.NodeFile;
import io.raftkv.ctl.service.rolling.NodeFileEdit;
import io.raftkv.ctl.service.rolling.NodeUpdate;
import io.raftkv.ctl.service.rolling.RollingOperation;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import io.raftkv.ctl.service.rolling.RollingUpdateTarget;
import io.raftkv.ctl.service.rolling.RolloutParameters;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs one phase of {@code access rotate} as an operation. The journal records only the new secret's sequence number.
 * The secret itself is written to the first node's file and copied from there to the other nodes.
 */
public final class SecretRotationOperation extends RollingOperation<SecretRotationOperation.Parameters> {
    /**
     * Marks the second secret as the old one. Without the marker, an unnumbered second secret could be a new one that
     * was added manually.
     */
    static final String OLD_SECRET_MARKER =
            "# " + SECOND_SECRET + " is the old secret, until: raftkvctl access rotate --finish\n";

    private final Invocation invocation;

    public SecretRotationOperation(Invocation invocation) {
        super("secret", Parameters.class, invocation.cluster());
        this.invocation = invocation;
    }

    /**
     * The parameters stored in the operation journal.
     *
     * @param members all members, including those that have already completed this phase
     */
    record Parameters(
            SecretRotationPhase turn, int number, List<String> members, RollingUpdatePlan rolling, List<NodeFile> files)
            implements RolloutParameters {}

    private record Done(String cluster, String done, List<String> nodes) {}

    ServiceEnvFile fileOf(String node) {
        return new ServiceEnvFile(invocation.hosts(), invocation.node(node));
    }

    /** Runs the phase and returns once all nodes have completed it. */
    void execute(ClusterSecurity cluster, SecretRotationPhase phase, int number) throws IOException {
        List<String> pending = cluster.ids().stream()
                .filter(node -> !phase.isAppliedIn(fileOf(node).text(), number))
                .toList();
        List<NodeFile> files = pending.stream()
                .map(node -> NodeFile.of(node, fileOf(node).file()))
                .toList();
        RollingUpdatePlan rolling = RollingUpdatePlan.plan(invocation.cluster(), cluster.status(), pending);
        new OperationRunner(invocation)
                .execute(this, procedure(new Parameters(phase, number, cluster.ids(), rolling, files)));
    }

    @Override
    protected String title(Parameters parameters) {
        RollingUpdatePlan rolling = parameters.rolling();
        return "Rotate the JWT secret of " + rolling.cluster() + ": "
                + parameters.turn().description();
    }

    @Override
    protected NodeUpdate edit(Parameters parameters) {
        return new SecretFileEdits(parameters);
    }

    /** Records the rotation and deletes the saved copies of the files, because they contain secrets. */
    @Override
    public void cleanUp(Operation ended) {
        if (ended.ended().filter(end -> end.as() == OperationOutcome.DONE).isPresent()) {
            new RotationRecords(invocation.client()).record(RotatedSecret.JWT_SECRET, invocation.output());
        }
        new SecretFileEdits(parameters(ended)).deleteOriginals();
    }

    @Override
    public CommandReport report(Operation done) {
        Parameters parameters = parameters(done);
        RollingUpdatePlan rolling = parameters.rolling();
        return CommandReport.of(
                        "SecretRound",
                        new Done(rolling.cluster(), parameters.turn().description(), rolling.ids()))
                .line(
                        "all nodes of ",
                        rolling.cluster(),
                        " now ",
                        parameters.turn().description())
                .names(rolling.ids());
    }

    @Override
    public Optional<String> continuation(Operation done) {
        String context = command(" --context %s", done.begun().context());
        return switch (parameters(done).turn()) {
            case ACCEPT -> Optional.of("continue with: raftkvctl access rotate" + context);
            case USE -> Optional.of("when all JWTs are renewed: raftkvctl access rotate --finish" + context);
            case FORGET -> Optional.empty();
        };
    }

    private final class SecretFileEdits extends NodeFileEdit {
        private final Parameters parameters;
        private String newSecret;

        SecretFileEdits(Parameters parameters) {
            super(invocation.cluster(), parameters.files());
            this.parameters = parameters;
        }

        @Override
        public String stepName(RollingUpdateTarget node) {
            return parameters.turn().description();
        }

        @Override
        public Duration observationPeriod() {
            return RestartRoundCoordinator.OBSERVATION_PERIOD;
        }

        @Override
        protected String rewrite(NodeFile file, String text) {
            if (parameters.turn().isAppliedIn(text, parameters.number())) {
                return text;
            }
            return switch (parameters.turn()) {
                case ACCEPT -> ServiceEnvFile.with(text, SECOND_SECRET, Optional.of(newSecret()));
                case USE ->
                    ServiceEnvFile.with(
                                    ServiceEnvFile.with(text, SECRET, Optional.of(newSecret())),
                                    SECOND_SECRET,
                                    ServiceEnvFile.valueIn(text, SECRET))
                            + OLD_SECRET_MARKER;
                case FORGET ->
                    ServiceEnvFile.with(text, SECOND_SECRET, Optional.empty()).replace(OLD_SECRET_MARKER, "");
            };
        }

        /** Returns the new secret from any host that has it, or generates it. */
        private String newSecret() {
            if (newSecret == null) {
                newSecret = parameters.members().stream()
                        .map(node -> fileOf(node).text())
                        .flatMap(text -> Stream.of(SECRET, SECOND_SECRET)
                                .flatMap(name -> ServiceEnvFile.valueIn(text, name).stream()))
                        .filter(secret -> JwtSecretProvisioner.number(secret) == parameters.number())
                        .findFirst()
                        .orElseGet(this::generateSecret);
            }
            return newSecret;
        }

        private String generateSecret() {
            if (parameters.turn() != SecretRotationPhase.ACCEPT) {
                throw CtlException.refused(
                        "the new secret is no longer on any host: raftkv.env was modified outside this operation",
                        "roll back this operation, then repeat the command that started it");
            }
            return JwtSecretProvisioner.generate(parameters.number());
        }
    }
}
