package io.raftkv.ctl.feature.access;

import static io.raftkv.ctl.base.host.ServiceEnvFile.SECOND_SECRET;
import static io.raftkv.ctl.base.host.ServiceEnvFile.SECRET;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.host.ServiceEnvFile;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.JwtSecretProvisioner;
import io.raftkv.ctl.service.credentials.SecurityStage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl access rotate}, which rotates the JWT secret on a running cluster. */
@Command(
        name = "rotate",
        description = {
            "Rotate the JWT secret on a running cluster.",
            "The secret signs JWTs. By default, the nodes also derive the cluster token from it. They use that"
                    + " token to authenticate to each other. The first run leaves both secrets valid and exits"
                    + " with code 3. Reissue all JWTs, then use --finish to invalidate the old secret."
                    + " Tokens from 'raftkvctl token create' are not affected.",
            "If the command is interrupted, run 'raftkvctl op resume' and then repeat the command."
        },
        footer = {"raftkvctl access rotate", "# After all JWTs have been reissued", "raftkvctl access rotate --finish"})
final class AccessRotateCommand extends ChangeCommand {
    @Option(
            names = "--finish",
            description = "Revoke the old secret and its JWTs. If no rotation is in progress, create a new secret"
                    + " and revoke the old one in a single run.")
    private boolean finish;

    @Option(names = "--accept-incomplete", description = "Rotate the JWT secret, but not an explicit cluster token.")
    private boolean acceptIncomplete;

    private record Rotated(String cluster, boolean finished) {}

    @Override
    protected Change prepare(Invocation original) throws IOException {
        ClusterSecurity cluster = ClusterSecurity.fetchForChange(original);
        Invocation invocation = cluster.invocation();
        cluster.members().forEach(member -> requireSecretInFile(invocation, member));
        List<String> files = cluster.secretFiles();
        int number = nextNumber(files);
        boolean needsConsent = number > highestNumber(files) && !acceptIncomplete; // only a new rotation
        if (needsConsent && cluster.members().stream().anyMatch(AccessRotateCommand::hasOwnClusterToken)) {
            throw Hazard.INCOMPLETE.refusal(
                    "auth.cluster_token is set explicitly, so it would not be rotated with the JWT secret",
                    "rotate both secrets manually: raftkvctl runbook show secret");
        }
        List<SecretRotationPhase> phases = pendingPhases(files, number, finish);
        Plan plan = phases.isEmpty() ? Plan.NONE : plan(cluster, phases);
        return RestartRoundCoordinator.change(cluster, plan, () -> {
            execute(cluster, phases, number);
            return print(invocation);
        });
    }

    private ExitCode print(Invocation invocation) {
        String name = invocation.context().name();
        CommandReport report =
                CommandReport.of("SecretRotated", new Rotated(name, finish)).name(name);
        if (finish) {
            report.line(name, " has a new secret; the old secret and its JWTs are no longer valid");
        } else {
            report.line(name, " uses a new secret, and still accepts JWTs signed with the old secret")
                    .line("sign new JWTs on a node's host: sudo raftkv-agent token NAME --role ROLE")
                    .line("then finish the rotation (now, if no client uses JWTs): raftkvctl access rotate"
                            + " --finish");
        }
        invocation.print(report);
        return finish ? ExitCode.OK : ExitCode.PARTIAL;
    }

    /** Returns the phases that at least one of the nodes' secrets files has not completed. */
    static List<SecretRotationPhase> pendingPhases(List<String> files, int number, boolean finish) {
        return Stream.of(SecretRotationPhase.values())
                .filter(phase -> finish || phase != SecretRotationPhase.FORGET)
                .filter(phase -> !files.stream().allMatch(text -> phase.isAppliedIn(text, number)))
                .toList();
    }

    static void execute(ClusterSecurity cluster, List<SecretRotationPhase> phases, int number) throws IOException {
        Invocation invocation = cluster.invocation();
        SecretRotationOperation rotation = new SecretRotationOperation(invocation);
        for (SecretRotationPhase phase : phases) {
            if (phase == SecretRotationPhase.FORGET
                    && cluster.securityModes().stream().noneMatch(node -> node.tokens() == SecurityStage.OPEN)) {
                AdminTokenProvisioner.ensureAdministrator(
                        invocation, cluster.ids().get(0));
            }
            rotation.execute(ClusterSecurity.fetchForChange(invocation), phase, number);
        }
    }

    /** Returns the highest sequence number of any secret in the files. */
    static int highestNumber(List<String> files) {
        return files.stream()
                .flatMap(text -> Stream.of(SECRET, SECOND_SECRET).map(name -> ServiceEnvFile.valueIn(text, name)))
                .flatMap(Optional::stream)
                .mapToInt(JwtSecretProvisioner::number)
                .max()
                .orElse(0);
    }

    private static void requireSecretInFile(Invocation invocation, MemberSecurity member) {
        if (!member.hasJwtSecret()) {
            throw CtlException.refused(member.id() + " has no JWT secret", "to create one: raftkvctl access enable");
        }
        String origin = member.setting(CredentialInstallPlan.JWT_SECRET_KEY)
                .orElseThrow()
                .origin();
        ServiceEnvFile file = new SecretRotationOperation(invocation).fileOf(member.id());
        if (!origin.equals(SECRET) || file.value(SECRET).isEmpty()) {
            throw CtlException.refused(
                    member.id() + " reads its JWT secret from " + origin + " instead of "
                            + file.file().path(),
                    "rotate it manually: raftkvctl runbook show secret");
        }
    }

    static boolean hasOwnClusterToken(MemberSecurity member) {
        return member.setting("auth.cluster_token")
                .filter(setting -> !setting.source().equals("default"))
                .isPresent();
    }

    /** Returns the new secret's sequence number: that of the rotation in progress, or else the next unused number. */
    static int nextNumber(List<String> files) {
        int highest = highestNumber(files);
        List<String> filesWithTwoSecrets = files.stream()
                .filter(text -> ServiceEnvFile.valueIn(text, SECOND_SECRET).isPresent())
                .toList();
        if (filesWithTwoSecrets.isEmpty()) {
            return highest + 1;
        }
        boolean managedRotation = highest > 0
                && filesWithTwoSecrets.stream()
                        .allMatch(text -> SecretRotationPhase.USE.isAppliedIn(text, highest)
                                ? text.contains(SecretRotationOperation.OLD_SECRET_MARKER)
                                : SecretRotationPhase.ACCEPT.isAppliedIn(text, highest));
        if (!managedRotation) {
            throw CtlException.refused(
                    "a manual rotation is in progress, so it is not known which of the two secrets is new",
                    "finish that rotation first: raftkvctl runbook show secret");
        }
        return highest;
    }

    private Plan plan(ClusterSecurity cluster, List<SecretRotationPhase> phases) {
        return new Plan(
                "Rotate the JWT secret of " + cluster.name(),
                phases.stream()
                        .map(phase -> RestartRoundCoordinator.describeStep(cluster, phase.description()))
                        .toList(),
                List.of(
                        finish
                                ? "LOCKED OUT afterward: every client whose JWT is signed with the old secret"
                                : "JWTs signed with the old secret stay valid until you run raftkvctl"
                                        + " access rotate --finish",
                        "stored tokens stay valid"));
    }
}
