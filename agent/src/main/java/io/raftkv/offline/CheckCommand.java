package io.raftkv.offline;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.raftkv.api.AgentExitCode;
import io.raftkv.api.Problem;
import io.raftkv.offline.CheckCommand.Finding.Severity;
import io.raftkv.offline.OfflineSubcommand.Lines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code raftkv-agent offline check}. */
@Command(
        name = "check",
        description = {
            "Check a stopped node's data directory for corruption.",
            "Reads every byte that the node needs and lists all problems. The directory is not modified."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:everything is intact (a torn tail is normal after a crash)",
            "10:some data is corrupt, but the node can start without it",
            "11:data that the node needs is corrupt"
        },
        footerHeading = "%nExamples:%n",
        footer = {"  raftkv-agent offline check /var/lib/raftkv"})
final class CheckCommand extends OfflineSubcommand {
    @Parameters(paramLabel = "DATA_DIR", description = "Data directory of a stopped node.")
    private Path directory;

    @Override
    AgentExitCode run() throws IOException {
        try (StoppedDirectory stopped = StoppedDirectory.toRead(disk, directory)) {
            CheckResult result = DirectoryCheck.of(disk, stopped.reading(disk));
            print("CheckResult", result, result.lines());
            return result.exitCode();
        }
    }

    /** What {@code offline check} found: the most serious problem, and all of them. */
    record CheckResult(String dataDir, int snapshots, int segments, List<Finding> findings) {
        AgentExitCode exitCode() {
            if (has(Severity.DAMAGE)) {
                return AgentExitCode.DAMAGED;
            }
            return has(Severity.WARNING) ? AgentExitCode.DEGRADED : AgentExitCode.OK;
        }

        private boolean has(Severity severity) {
            return findings.stream().anyMatch(finding -> finding.severity() == severity);
        }

        Lines lines() {
            Lines lines = new Lines();
            findings.forEach(finding -> lines.line(finding.text()));
            return lines.line(dataDir + " (segments: " + segments + ", snapshots: " + snapshots + "): "
                    + switch (exitCode()) {
                        case OK -> "everything is intact";
                        case DEGRADED -> "corrupt, but the node can start without the corrupt part";
                        default -> "CORRUPT, the node cannot start with this data";
                    });
        }
    }

    /**
     * One thing that {@code offline check} found.
     *
     * @param offset byte in the file, {@code null} where the file as a whole is meant
     */
    @JsonPropertyOrder({"severity", "code", "file", "offset", "problem", "remedy"})
    record Finding(
            Severity severity,
            String file,
            Long offset,
            @JsonIgnore Problem what) {
        enum Severity {
            /** Everything is in order; only mentioned so that nobody wonders about it. */
            NOTE,
            /** Damaged, but the node can start without it. */
            WARNING,
            /** Damaged, and the node needs it. */
            DAMAGE
        }

        @JsonProperty("code")
        String code() {
            return what.code();
        }

        @JsonProperty("problem")
        String problem() {
            return what.message();
        }

        /** Empty where nothing needs to be done. */
        @JsonProperty("remedy")
        String remedy() {
            return what.remedy() == null ? "" : what.remedy();
        }

        String text() {
            return severity + " " + file + (offset == null ? "" : " at byte " + offset) + ": " + problem()
                    + (remedy().isEmpty() ? "" : System.lineSeparator() + "  remedy: " + remedy());
        }
    }
}
