package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import java.util.List;

/** The result of {@code offline check}. The most severe finding determines the exit code. */
record IntegrityReport(String dataDir, int snapshots, int segments, List<IntegrityFinding> findings) {
    AgentExitCode exitCode() {
        if (has(IntegritySeverity.DAMAGE)) {
            return AgentExitCode.DAMAGED;
        }
        return has(IntegritySeverity.WARNING) ? AgentExitCode.DEGRADED : AgentExitCode.OK;
    }

    private boolean has(IntegritySeverity severity) {
        return findings.stream().anyMatch(finding -> finding.severity() == severity);
    }

    TextOutputBuilder lines() {
        TextOutputBuilder textOutputBuilder = new TextOutputBuilder();
        findings.forEach(finding -> textOutputBuilder.line(finding.text()));
        return textOutputBuilder.line(dataDir + " (segments: " + segments + ", snapshots: " + snapshots + "): "
                + switch (exitCode()) {
                    case OK -> "everything is intact";
                    case DEGRADED -> "corrupt, but the node can start without the corrupt part";
                    default -> "CORRUPT, the node cannot start with this data";
                });
    }
}
