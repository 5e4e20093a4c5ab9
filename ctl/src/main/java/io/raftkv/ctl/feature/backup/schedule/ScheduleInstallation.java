package io.raftkv.ctl.feature.backup.schedule;

import io.raftkv.ctl.base.host.AgentBinaryLocator;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.schedule.BackupSchedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The raftkvctl, Java runtime and agent that a schedule uses. Neither systemd nor cron passes on the environment in which
 * the schedule was installed.
 *
 * @param environment the variables that the schedule must set
 */
record ScheduleInstallation(Path program, Map<String, String> environment) {

    static final ScheduleInstallation PACKAGED = new ScheduleInstallation(Path.of("/usr/bin/raftkvctl"), Map.of());

    private static final String LAUNCHER_PROPERTY = "raftkvctl.launcher";

    /** The launcher searches this directory itself, and the names in it can change with a Java update. */
    private static final Path SYSTEM_JVMS = Path.of("/usr/lib/jvm");

    /** Returns the installation that is running this command. */
    static ScheduleInstallation current(Map<String, String> environment) throws IOException {
        Map<String, String> kept = new TreeMap<>();
        String javaHome = environment.getOrDefault("JAVA_HOME", "");
        Path runtime = Path.of(javaHome.isBlank() ? System.getProperty("java.home") : javaHome);
        if (!javaHome.isBlank() || !runtime.startsWith(SYSTEM_JVMS)) {
            kept.put("JAVA_HOME", runtime.toAbsolutePath().normalize().toString());
        }
        agent(environment)
                .filter(agent ->
                        !agent(Map.of("PATH", BackupSchedule.CRON_PATH)).equals(Optional.of(agent)))
                .ifPresent(agent -> kept.put(AgentBinaryLocator.VARIABLE, agent.toString()));
        return new ScheduleInstallation(launcher(), kept);
    }

    private static Path launcher() throws IOException {
        Path packaged = PACKAGED.program();
        String launcher = System.getProperty(LAUNCHER_PROPERTY);
        return launcher == null || (Files.exists(packaged) && Files.isSameFile(packaged, Path.of(launcher)))
                ? packaged
                : Path.of(launcher).toAbsolutePath().normalize();
    }

    private static Optional<Path> agent(Map<String, String> environment) {
        try {
            return Optional.of(AgentBinaryLocator.find(environment));
        } catch (CtlException notFound) {
            return Optional.empty(); // only drills need the agent
        }
    }
}
