package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.StopCause;
import io.raftkv.ctl.base.client.ExitReason;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExitLogReaderTest {
    private static final String STARTING = "systemd[1]: Starting raftkv.service";
    private static final String STARTED = "raftkv-agent[7]: 10:00 INFO agent started node_id=node1";
    private static final String FAILED =
            "systemd[1]: raftkv.service: Main process exited, code=exited, status=1/FAILURE";

    private static Optional<ExitReason> read(String... lines) {
        return ExitLogReader.parse(Stream.of(lines)::forEach);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "10:00 ERROR agent exiting cause=IDENTITY_CHANGED data_of=node3 file=/srv/my data",
                "{\"level\":\"ERROR\",\"message\":\"agent exiting cause=IDENTITY_CHANGED data_of=node3 file=/srv/my data\"}"
            })
    void shouldPreferTheLoggedCauseToTheMessage(String line) {
        assertThat(read(
                        STARTING,
                        line,
                        "raftkv-agent: refused to start: reworded. Remedy: raftkvctl replace node4",
                        FAILED))
                .contains(new ExitReason(
                        StopCause.IDENTITY_CHANGED,
                        "/srv/my data",
                        Optional.of("node3"),
                        "refused to start: reworded",
                        Optional.of("raftkvctl replace node4")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "agent exiting cause=ADDED_LATER file=/x | raftkv-agent: No space left on device | UNKNOWN",
                "| raftkv-agent: cannot start: something new | UNKNOWN",
                "| Main process exited, code=dumped, status=11/SEGV | UNKNOWN",
                "| Main process exited, code=killed, status=9/KILL | STOPPED",
                "A process of this unit has been killed by the OOM killer. | Main process exited, code=killed, status=9/KILL | KILLED_BY_KERNEL",
                "Terminating due to java.lang.OutOfMemoryError: Java heap space | Main process exited, code=exited, status=3/NOTIMPLEMENTED | HEAP_FULL",
                "| raftkv-agent: refused to start: the log is corrupt. Remedy: run raftkvctl replace node1: a copy | UNKNOWN",
                "| 10:00 INFO agent stopped reason=\"SIGTERM\" | STOPPED",
                "agent exiting cause=DISK_FAILED file=/x | fatal error, the agent stops now error=\"e\" remedy=\"r\" at=\"a\" | DISK_FAILED",
                "agent exiting cause=NO_SPACE file=/x | raftkv-agent: stopped by a full disk | NO_SPACE",
                "raftkv-agent: stopped during startup because it received SIGTERM | raftkv.service: Deactivated successfully. | STOPPED",
                "raftkv-agent: reworded | raftkv.service: Succeeded. | STOPPED"
            })
    void shouldClassifyAnExit(String first, String second, StopCause cause) {
        assertThat(read(STARTING, STARTED, String.valueOf(first), second).map(ExitReason::cause))
                .contains(cause);
    }

    @Test
    void shouldNotBlameAnEarlierCauseForALaterExit() {
        String cause = "agent exiting cause=NO_SPACE file=/var/lib/raftkv";
        String message = "raftkv-agent: cannot start: full";

        assertThat(read(cause, message, FAILED, STARTING).map(ExitReason::cause))
                .contains(StopCause.NO_SPACE);
        assertThat(read(cause, message, FAILED, STARTING, FAILED).map(ExitReason::cause))
                .contains(StopCause.UNKNOWN);
        assertThat(read(cause, message, FAILED, STARTING, STARTED)).isEmpty();
    }
}
