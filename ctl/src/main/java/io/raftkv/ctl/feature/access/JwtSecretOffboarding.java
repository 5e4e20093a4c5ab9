package io.raftkv.ctl.feature.access;

import io.raftkv.ctl.base.host.ServiceEnvFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Plans the part of an offboarding that {@code access rotate} performs. */
final class JwtSecretOffboarding {
    private final ClusterSecurity cluster;
    private final List<String> files;

    JwtSecretOffboarding(ClusterSecurity cluster) {
        this.cluster = cluster;
        this.files = cluster.secretFiles();
    }

    int highestNumber() {
        return AccessRotateCommand.highestNumber(files);
    }

    private boolean isManaged() {
        return files.stream()
                        .allMatch(text -> ServiceEnvFile.valueIn(text, ServiceEnvFile.SECRET)
                                .isPresent())
                && cluster.members().stream()
                        .allMatch(member -> member.setting(CredentialInstallPlan.JWT_SECRET_KEY)
                                .filter(setting -> ServiceEnvFile.SECRET.equals(setting.origin()))
                                .isPresent());
    }

    /** Describes the secrets that raftkvctl cannot rotate. */
    List<String> manualRotations() {
        List<String> lines = new ArrayList<>();
        if (!isManaged()) {
            lines.add("rotate the JWT secret, which is not in raftkv.env: raftkvctl runbook show secret");
        }
        if (cluster.members().stream().anyMatch(AccessRotateCommand::hasOwnClusterToken)) {
            lines.add("rotate auth.cluster_token: raftkvctl runbook show secret");
        }
        return lines;
    }

    List<String> consequences(OffboardingState state, boolean finish) {
        List<String> lines = new ArrayList<>();
        pendingRounds(state, finish)
                .forEach((number, phases) -> lines.add(
                        phases.contains(SecretRotationPhase.FORGET)
                                ? "LOCKED OUT: every client whose JWT is signed with a secret older than v" + number
                                : "a copy of the old JWT secret grants ADMIN access until --finish; if no client uses JWTs, run"
                                        + " raftkvctl access rotate --finish after this command"));
        return lines;
    }

    List<OffboardingTask> tasks(OffboardingState state, boolean finish) {
        List<OffboardingTask> tasks = new ArrayList<>();
        pendingRounds(state, finish)
                .forEach((number, phases) -> phases.forEach(phase -> tasks.add(new OffboardingTask(
                        "JWT secret: " + RestartRoundCoordinator.describeStep(cluster, phase.description()),
                        () -> AccessRotateCommand.execute(cluster, List.of(phase), number)))));
        return tasks;
    }

    private Map<Integer, List<SecretRotationPhase>> pendingRounds(OffboardingState state, boolean finish) {
        return isManaged() ? rounds(files, state.jwtSecretNumber(), finish) : Map.of();
    }

    /**
     * Returns the remaining phases by secret number. A rotation that began before the offboarding is finished and then
     * repeated, because its new secret is compromised too.
     */
    static SortedMap<Integer, List<SecretRotationPhase>> rounds(List<String> files, int compromised, boolean finish) {
        SortedMap<Integer, List<SecretRotationPhase>> rounds = new TreeMap<>();
        for (int number = AccessRotateCommand.nextNumber(files); number <= compromised + 1; number++) {
            rounds.put(number, AccessRotateCommand.pendingPhases(files, number, finish || number <= compromised));
        }
        return rounds;
    }
}
