package io.raftkv.ctl.feature.access;

import static io.raftkv.ctl.base.host.ServiceEnvFile.SECOND_SECRET;
import static io.raftkv.ctl.base.host.ServiceEnvFile.SECRET;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.host.ServiceEnvFile;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.service.credentials.JwtSecret;
import io.raftkv.ctl.service.rolling.FileRollout;
import io.raftkv.ctl.service.rolling.NodeFile;
import io.raftkv.ctl.service.rolling.NodeFileEdit;
import io.raftkv.ctl.service.rolling.NodeUpdate;
import io.raftkv.ctl.service.rolling.RollingUpdate;
import io.raftkv.ctl.service.rolling.RollingUpdateTarget;
import io.raftkv.ctl.service.rolling.RolloutParameters;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One round of {@code access rotate} as an operation. The journal has only the number of the new secret: the file of the first
 * node holds it, and the others get it from there.
 */
public final class SecretRotationOperation extends FileRollout<SecretRotationOperation.Parameters> {
    static final String KEY = "auth.jwt_secret";
    /** A second secret without a number could otherwise be a new one that somebody has put there by hand. */
    static final String SECOND_IS_OLD =
            "# " + SECOND_SECRET + " is the old secret, until: raftkvctl access rotate --finish\n";

    private final Invocation invocation;

    public SecretRotationOperation(Invocation invocation) {
        super("secret", Parameters.class, invocation.cluster());
        this.invocation = invocation;
    }

    /** As stored in the journal. @param members also those that are past this turn */
    record Parameters(
            SecretRotationPhase turn, int number, List<String> members, RollingUpdate rolling, List<NodeFile> files)
            implements RolloutParameters {}

    private record Done(String cluster, String done, List<String> nodes) {}

    ServiceEnvFile fileOf(String node) {
        return new ServiceEnvFile(invocation.hosts(), NodeArgument.entry(invocation.context(), node));
    }

    /** Returns when all nodes are past that turn. */
    void carryOut(ClusterSecurity cluster, SecretRotationPhase turn, int number) throws IOException {
        List<String> behind = cluster.ids().stream()
                .filter(node -> !turn.isMadeIn(fileOf(node).text(), number))
                .toList();
        List<NodeFile> files = behind.stream()
                .map(node -> NodeFile.of(node, fileOf(node).file()))
                .toList();
        RollingUpdate rolling = RollingUpdate.plan(
                invocation.context().name(),
                invocation.cluster(),
                invocation.client(),
                invocation::hasToken,
                cluster.status(),
                behind);
        RestartPlan.carryOutRound(
                invocation, this, procedure(new Parameters(turn, number, cluster.ids(), rolling, files)));
    }

    @Override
    protected String title(Parameters parameters) {
        RollingUpdate rolling = parameters.rolling();
        return "Rotate the JWT secret of " + rolling.cluster() + ": "
                + parameters.turn().words();
    }

    @Override
    protected NodeUpdate edit(Parameters parameters) {
        return new SecretFileEdits(parameters);
    }

    /** No copy of a secret is left lying around. */
    @Override
    public void tidy(Operation ended) {
        new SecretFileEdits(ended.parameters(Parameters.class)).forgetBefore();
    }

    @Override
    protected CommandReport result(Parameters parameters) {
        RollingUpdate rolling = parameters.rolling();
        CommandReport report = CommandReport.of(
                        "SecretRound",
                        new Done(rolling.cluster(), parameters.turn().words(), rolling.ids()))
                .line(
                        "all nodes of ",
                        rolling.cluster(),
                        " now ",
                        parameters.turn().words())
                .names(rolling.ids());
        return switch (parameters.turn()) {
            case ACCEPT -> report.line("continue with: raftkvctl access rotate");
            case USE -> report.line("when all JWTs are renewed: raftkvctl access rotate --finish");
            case FORGET -> report;
        };
    }

    private final class SecretFileEdits extends NodeFileEdit {
        private final Parameters parameters;
        private String fresh;

        SecretFileEdits(Parameters parameters) {
            super(invocation.hosts(), id -> NodeArgument.entry(invocation.context(), id), parameters.files());
            this.parameters = parameters;
        }

        @Override
        public String words(RollingUpdateTarget node) {
            return parameters.turn().words();
        }

        @Override
        public Duration trial() {
            return SecurityStageOperation.TRIAL;
        }

        @Override
        protected String changed(NodeFile file, String text) {
            if (parameters.turn().isMadeIn(text, parameters.number())) {
                return text;
            }
            return switch (parameters.turn()) {
                case ACCEPT -> ServiceEnvFile.with(text, SECOND_SECRET, Optional.of(fresh()));
                case USE ->
                    ServiceEnvFile.with(
                                    ServiceEnvFile.with(text, SECRET, Optional.of(fresh())),
                                    SECOND_SECRET,
                                    ServiceEnvFile.valueIn(text, SECRET))
                            + SECOND_IS_OLD;
                case FORGET ->
                    ServiceEnvFile.with(text, SECOND_SECRET, Optional.empty()).replace(SECOND_IS_OLD, "");
            };
        }

        /** The new secret, from whichever host has it. */
        private String fresh() {
            if (fresh == null) {
                fresh = parameters.members().stream()
                        .map(node -> fileOf(node).text())
                        .flatMap(text -> Stream.of(SECRET, SECOND_SECRET)
                                .flatMap(name -> ServiceEnvFile.valueIn(text, name).stream()))
                        .filter(secret -> JwtSecret.number(secret) == parameters.number())
                        .findFirst()
                        .orElseGet(this::made);
            }
            return fresh;
        }

        private String made() {
            if (parameters.turn() != SecretRotationPhase.ACCEPT) {
                throw new CtlException(
                        ExitCode.REFUSED,
                        "the new secret is no longer on any host: raftkv.env was modified outside this operation",
                        "raftkvctl op abort ID, then raftkvctl access rotate");
            }
            return JwtSecret.random(parameters.number());
        }
    }
}
