package io.raftkv.ctl.feature.doctor;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.ClockOffset;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.SystemdService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Information from a node's host that the agent does not have or can no longer report.
 *
 * @param clockOffsetSeconds the amount by which the host's clock is ahead of this machine's
 * @param clockErrorSeconds the offset's uncertainty, caused by the round trip
 * @param byHand converts a shell line into the command that an operator types here to run it on the host
 */
record HostFacts(
        Map<String, String> facts, double clockOffsetSeconds, double clockErrorSeconds, UnaryOperator<String> byHand) {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int OVERLOAD_PER_CPU = 4;

    /**
     * Prints one fact per line, omitting anything that is unavailable or that this user cannot read. Ownership is
     * checked only for the agent's own files. I/O errors count only for the data directory's disk, because even an
     * empty floppy drive reports some.
     */
    private static final String FACTS_SCRIPT = SystemdService.HAS_DEFAULT_CONFIG + """
            data=$1 unit=$2
            shift 2
            uptime=$(cut -d . -f 1 /proc/uptime)
            echo "uptime=$uptime"
            awk -v processors="$(nproc)" '{ printf "load=%d\\nload15=%d\\n", $1 / processors, $3 / processors }' /proc/loadavg
            systemctl show --property=Id,User,LoadState,UnitFileState,MemoryMax,LimitNOFILE,TasksMax,NRestarts,ActiveEnterTimestampMonotonic "$unit" 2>/dev/null
            for port in "$@"; do
                ss -Hltnp "sport = :$port" 2>/dev/null |
                    sed -n "s/.*users:((\\"\\([^\\"]*\\)\\",pid=\\([0-9]*\\).*/listener=$port \\2 \\1/p"
            done | head -n 1 | while read -r port pid name; do
                echo "$port $pid $name"
                other=$(ps -o unit= -p "$pid" 2>/dev/null)
                [ "$(systemctl show --property=MainPID --value "$other" 2>/dev/null)" != "$pid" ] || echo "listener_unit=$other"
            done
            ! has_default_config "$unit" || echo default_config=yes
            [ -e "$data/raft" ] || { [ -e "$data" ] && [ ! -x "$data" ]; } || [ ! -x "${data%/*}" ] || echo "no_member_data=$data"
            ! grep -Eqs '"raft_enabled" *: *false' "$data/raft/identity" || echo standalone_data=yes
            [ -e "$data" ] || exit 0
            df --output=ipcent,target "$data" | sed -n 's/^ *\\([0-9]*\\)% */inodes=\\1\\nmount=/p'
            echo "free=$(df -B1 --output=avail "$data" | tr -dc 0-9)"
            # du cannot find a deleted file that is still open. Report the largest, if it has a tenth of the used space.
            find /proc/[0-9]*/fd -lname '* (deleted)' -exec stat -L -c '%d %b %n' {} + 2>/dev/null | sort -rnk 2 |
                awk -F '[ /]' -v disk="$(stat -L -c %d "$data")" -v used="$(df -B512 --output=used "$data" | tr -dc 0-9)" '
                    $1 == disk && $2 * 10 > used { print "deleted_blocks=" $2; print "deleted_by=" $5; exit }'
            # If the disk is filling up, list set-aside directories, oldest first, with age (s) and size (KiB).
            [ "$(df --output=pcent "$data" | tr -dc 0-9)" -lt 80 ] ||
                for old in "$data".backup.* "$data".removed.* "$data".aborted-* \\
                    "$data"/set-aside/*.backup.* "$data"/set-aside/*.removed.* "$data"/set-aside/*.aborted-*; do
                    [ ! -d "$old" ] || echo "$(($(date +%s) - $(stat -c %Z "$old"))) $(du -sk "$old" | cut -f 1) $old"
                done | sort -rn | awk '{ print "old" NR "=" $0 }'
            disk=$(df --output=source "$data" | tail -n 1)
            disks=$(echo $(basename "$disk"; lsblk -nrso NAME "$disk" 2>/dev/null) | tr ' ' '|')
            dmesg 2>/dev/null | awk -v now="$uptime" -v disks="[ (]($disks)[,) ]" -F '[][]' '
                /I.O error|critical .* error|EXT4-fs error|XFS .*[Ee]rror/ && $3 ~ disks && now - $2 < 86400 {
                    age = now - $2
                    line = $3
                }
                END { if (line) printf "disk_error_age=%d\\ndisk_error=%s\\n", age, line }'
            user=$(systemctl show --property=User --value "$unit" 2>/dev/null)
            [ -z "$user" ] || {
                find -L "$data" -maxdepth 0 ! -user "$user"
                find -L "$data"/*.wal "$data"/raft "$data"/snapshots "$data"/published "$data"/state "$data"/joining \\
                    "$data"/audit "$data"/LOCK ! -user "$user"
            } 2>/dev/null | head -n 1 | while read -r file; do
                echo "foreign=$file"
                stat -L -c owner=%U "$file"
            done
            """;

    static HostFacts collect(HostConnector hosts, NodeEntry node, Path dataDirectory, List<Integer> ports) {
        Host host = hosts.host(node);
        ClockOffset clock = host.clock();
        List<String> arguments =
                new ArrayList<>(List.of("inspect the host", dataDirectory.toString(), node.serviceName()));
        ports.forEach(port -> arguments.add(port.toString()));
        Map<String, String> facts = new HashMap<>();
        for (String line : run(host, FACTS_SCRIPT, arguments).lines().toList()) {
            int equals = line.indexOf('=');
            if (equals > 0 && equals < line.length() - 1) {
                facts.put(line.substring(0, equals), line.substring(equals + 1).strip());
            }
        }
        return new HostFacts(
                facts, clock.millis() / 1e3, clock.errorMillis() / 1e3, line -> hosts.manualCommand(node, line));
    }

    private static String run(Host host, String script, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of("sh", "-c", script));
        command.addAll(arguments);
        return host.run(HostCommand.of(command.toArray(String[]::new))
                        .asRoot(host.usesSudo())
                        .withTimeout(TIMEOUT))
                .text();
    }

    /** Returns a copy with a fact that was not collected by the script. */
    HostFacts with(String name, boolean holds) {
        Map<String, String> all = new HashMap<>(facts);
        if (holds) {
            all.put(name, "yes");
        }
        return new HostFacts(all, clockOffsetSeconds, clockErrorSeconds, byHand);
    }

    Optional<String> fact(String name) {
        return Optional.ofNullable(facts.get(name));
    }

    boolean isMasked() {
        return fact("LoadState").equals(Optional.of("masked"));
    }

    Optional<Long> number(String name) {
        return fact(name).filter(text -> text.matches("\\d{1,18}")).map(Long::valueOf);
    }

    /**
     * Returns the load average per CPU if it is high enough to delay all processes.
     *
     * @param average {@code load} for the last minute, or {@code load15} for the last 15 minutes
     */
    Optional<Long> overload(String average) {
        return number(average).filter(processes -> processes >= OVERLOAD_PER_CPU);
    }

    /** Returns the service's uptime, if it is running. */
    Optional<Duration> serviceUptime() {
        return number("uptime")
                .flatMap(uptime -> number("ActiveEnterTimestampMonotonic")
                        .filter(micros -> micros > 0)
                        .map(micros -> Duration.ofSeconds(Math.max(0, uptime - micros / 1_000_000))));
    }
}
