package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.FREE_SPACE;
import static io.raftkv.ctl.base.remedy.ActionKind.INSPECT;
import static io.raftkv.ctl.base.remedy.ActionKind.LOGS;
import static io.raftkv.ctl.base.remedy.ActionKind.REPAIR_HOST;
import static io.raftkv.ctl.base.remedy.ActionKind.RESTART;
import static io.raftkv.ctl.base.remedy.ActionKind.ROLLING;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.FindingSeverity;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.cli.Invocation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** Checks the nodes' hosts, including hosts on which the agent fails to start. */
final class HostChecks {
    private static final double CLOCK_SKEW_MAX_SECONDS = 1;
    private static final int INODES_PERCENT = 90;
    private static final int RESTARTS = 3;
    private static final int OPEN_FILES_MIN = 1024;
    private static final int THREADS_MIN = 256;
    /** The minimum value of {@code limits.memory}. */
    private static final long MEMORY_MIN_MIB = 128;

    /** A service that has run this long is considered to have recovered from earlier crashes. */
    private static final Duration STABLE_UPTIME = Duration.ofMinutes(30);

    private static final Duration CHOWN_TIMEOUT = Duration.ofMinutes(5);
    private static final Pattern OLD_DATA = Pattern.compile("(-?\\d{1,15}) (\\d{1,15}) (.+)");

    /** Matches physical disks, which can report their health, unlike the volumes built on them. */
    private static final Pattern DEVICE = Pattern.compile("\\bdev(?:ice)? ((?:sd|hd|nvme)[a-z0-9]+)");

    private final Invocation invocation;
    private final NodeFacts node;
    private final String id;
    private final List<DoctorFinding> findings = new ArrayList<>();

    private HostChecks(Invocation invocation, NodeFacts node) {
        this.invocation = invocation;
        this.node = node;
        this.id = node.id();
    }

    static List<DoctorFinding> of(Invocation invocation, NodeFacts node) {
        HostChecks checks = new HostChecks(invocation, node);
        node.host().ifPresent(checks::machine);

        return checks.findings;
    }

    private NodeEntry entry() {
        return invocation.context().node(id).orElseThrow();
    }

    private void machine(HostFacts host) {
        checkOldData(host);
        host.fact("disk_error").ifPresent(line -> diskError(host, line));
        host.number("inodes")
                .filter(percent -> percent >= INODES_PERCENT)
                .ifPresent(percent -> findings.add(inodes(host, percent)));
        Optional<Duration> uptime = host.serviceUptime().filter(time -> time.compareTo(STABLE_UPTIME) < 0);
        host.number("NRestarts")
                .filter(restarts -> restarts >= RESTARTS && node.status().isUp())
                .ifPresent(restarts -> uptime.ifPresent(time -> findings.add(DoctorFinding.warning(
                        FindingCode.RESTARTS,
                        id,
                        "systemd has restarted the agent " + restarts + " times after failures, most recently "
                                + HumanDuration.format(time) + " ago",
                        null,
                        LOGS.on(id, " --since 1h")
                                .comment("the lines around each 'Main process exited' show the cause")))));
        host.fact("unresolved").ifPresent(names -> findings.add(unresolved(host, names)));
        if (node.has("java_updated")) {
            findings.add(DoctorFinding.warning(
                    FindingCode.JAVA_UPDATED,
                    id,
                    "Java was updated or removed after the agent started",
                    "the agent still runs the old version, and may fail when it loads a file of the new one",
                    ROLLING.run(command("raftkvctl node restart %s", id))));
        }
        checkOwner(host);
        checkMemory(host);
        checkLimit(host, "LimitNOFILE", OPEN_FILES_MIN, "open files");
        checkLimit(host, "TasksMax", THREADS_MIN, "threads");
    }

    private DoctorFinding unresolved(HostFacts host, String names) {
        return DoctorFinding.failure(
                FindingCode.NAME_RESOLUTION,
                id,
                "the host cannot resolve " + names.replace(" ", ", "),
                "the agent cannot open new connections to these members, so restart no node until this is repaired",
                REPAIR_HOST
                        .instruct("repair DNS on the node's host, or add the names to its /etc/hosts")
                        .then(INSPECT.run(host.command("getent ahosts %s", names.split(" ")[0]))));
    }

    /** Reads the limit from systemd, because an agent that has reached it cannot serve its metrics. */
    private void checkLimit(HostFacts host, String property, int minimum, String resource) {
        host.number(property)
                .filter(limit -> limit < minimum)
                .ifPresent(limit -> findings.add(DoctorFinding.of(
                        node.status().isUp() ? FindingSeverity.WARNING : FindingSeverity.FAILURE,
                        FindingCode.RESOURCE_LIMIT,
                        id,
                        "systemd limits the service to " + limit + " " + resource,
                        "at that limit, the agent cannot start or accept connections",
                        host.repair("systemctl cat %s", entry().serviceName())
                                .labeled("remove the " + property + " override that this command shows")
                                .then(host.repair("systemctl daemon-reload"))
                                .then(
                                        node.status().isUp()
                                                ? RESTART.on(id)
                                                : host.repair("systemctl restart %s", entry().serviceName())))));
    }

    private void checkOldData(HostFacts host) {
        List<Matcher> matches = IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> OLD_DATA.matcher(host.fact("old" + number).orElse("")))
                .takeWhile(Matcher::matches)
                .toList();
        if (matches.isEmpty()) {
            return;
        }
        String oldest = matches.get(0).group(3);
        String each = matches.stream()
                .map(old -> old.group(3) + " (" + HumanSize.format(Long.parseLong(old.group(2)) << 10) + ", "
                        + HumanDuration.format(Duration.ofSeconds(Math.max(0, Long.parseLong(old.group(1))))) + " old)")
                .collect(Collectors.joining(", "));
        findings.add(
                DoctorFinding.warning(
                        FindingCode.OLD_DATA,
                        id,
                        "the disk is filling up and contains data that was set aside: " + each,
                        "operations keep a node's previous data, and it is not deleted automatically",
                        FREE_SPACE
                                .run(host.command("raftkv-agent offline backup --whole-log %s -", oldest)
                                        + " >set-aside.tar.gz && raftkvctl backup verify set-aside.tar.gz")
                                .comment(
                                        "the oldest copy may hold writes that are in no backup; delete it only after this has succeeded")));
    }

    private void diskError(HostFacts host, String line) {
        Matcher device = DEVICE.matcher(line);
        Remedy remedy = device.find()
                ? INSPECT.run(host.command("smartctl -a /dev/%s", device.group(1)))
                        .comment("requires the smartmontools package")
                : INSPECT.run(host.command("dmesg"));
        String age = host.number("disk_error_age")
                .map(seconds -> HumanDuration.format(Duration.ofSeconds(seconds)) + " ago ")
                .orElse("");
        findings.add(DoctorFinding.failure(
                FindingCode.DISK_ERRORS,
                id,
                age + "the host's kernel reported: " + line,
                "a disk on this host is failing",
                remedy));
    }

    private DoctorFinding inodes(HostFacts host, long percent) {
        Remedy remedy = FREE_SPACE
                .run(host.command(
                        "du -x --inodes %s | sort -n | tail", host.fact("mount").orElse("/")))
                .comment("shows the directories with the most files");
        return percent < 100
                ? DoctorFinding.warning(
                        FindingCode.INODES,
                        id,
                        percent + "% of the disk's inodes are in use",
                        "when inodes run out, no files can be created, even if disk space is free",
                        remedy)
                : DoctorFinding.failure(
                        FindingCode.INODES,
                        id,
                        "the disk has no free inodes",
                        "the agent exits as soon as it needs to create a file, even if disk space is free",
                        remedy);
    }

    private void checkOwner(HostFacts host) {
        Optional<String> foreign = host.fact("foreign");
        if (foreign.isEmpty()) {
            return;
        }
        String user = host.fact("User").orElseThrow();
        NodeEntry entry = entry();
        String directory = entry.dataDirectory().toString();
        findings.add(DoctorFinding.failure(
                        FindingCode.DATA_OWNER,
                        id,
                        foreign.get() + " is owned by " + host.fact("owner").orElse("another user")
                                + ", but the service runs as " + user,
                        node.status().isUp()
                                ? "the agent may not be able to start again"
                                : "the agent cannot use its data",
                        host.repair("chown -R %s: %s", user, directory))
                .withFix("change the owner of " + directory + " on the host of " + id + " to " + user, () -> {
                    Host machine = invocation.hosts().host(entry);
                    machine.require(HostCommand.of("chown", "-R", user + ":", "--", directory)
                            .asRoot(machine.usesSudo())
                            .withTimeout(CHOWN_TIMEOUT));
                }));
    }

    /** Checks that the heap leaves enough of systemd's memory limit for caches, memtables and the JVM itself. */
    private void checkMemory(HostFacts host) {
        Optional<Long> limit = host.number("MemoryMax");
        Optional<Long> heap = node.metrics()
                .map(metrics -> Math.round(metrics.sum("jvm_memory_max_bytes", "area=\"heap\"")))
                .filter(bytes -> bytes > 0);
        if (limit.isPresent() && heap.isPresent() && heap.get() * 4 > limit.get() * 3) {
            findings.add(DoctorFinding.failure(
                    FindingCode.MEMORY_LIMIT,
                    id,
                    "the heap can grow to " + HumanSize.format(heap.get())
                            + ", but the service's total memory limit is " + HumanSize.format(limit.get()),
                    "the kernel's OOM killer will terminate the agent",
                    ROLLING.run(command(
                            "raftkvctl config apply --set limits.memory=%sMiB --node %s",
                            Math.max(MEMORY_MIN_MIB, limit.get() >> 21), id))));
        }
    }

    /** Reports a full disk on a node that is down, because that would make a start or a rebuild fail. */
    static Optional<DoctorFinding> checkDiskSpace(NodeFacts node, ClusterStatus cluster) {
        return node.host()
                .filter(host -> !node.status().isUp())
                .flatMap(host -> host.number("free"))
                .filter(free -> free < cluster.diskReserveBytes(node.id()))
                .map(free -> DoctorFinding.failure(
                        FindingCode.DISK_RESERVE,
                        node.id(),
                        "the data disk has only " + HumanSize.format(free) + " free",
                        "the node needs its disk reserve to accept writes or to be rebuilt",
                        node.diskSpaceRemedy()));
    }

    /** Reports clock skew between the probed hosts that exceeds the measurement error. */
    static List<DoctorFinding> checkClocks(List<NodeFacts> nodes) {
        List<NodeFacts> probed = nodes.stream()
                .filter(node -> node.host().isPresent())
                .sorted(Comparator.comparingDouble(HostChecks::clockOffset))
                .toList();
        if (probed.size() < 2) {
            return List.of();
        }
        NodeFacts slow = probed.get(0);
        NodeFacts fast = probed.get(probed.size() - 1);
        double skew = clockOffset(fast) - clockOffset(slow);
        double error = slow.host().orElseThrow().clockErrorSeconds()
                + fast.host().orElseThrow().clockErrorSeconds();
        if (skew - error <= CLOCK_SKEW_MAX_SECONDS) {
            return List.of();
        }
        double[] all = DoubleStream.concat(DoubleStream.of(0), probed.stream().mapToDouble(HostChecks::clockOffset))
                .sorted()
                .toArray(); // includes this machine's clock, at offset 0
        double median = all[all.length / 2];
        NodeFacts outlier = clockOffset(fast) - median > median - clockOffset(slow) ? fast : slow;
        return List.of(DoctorFinding.warning(
                FindingCode.CLOCKS,
                null,
                "the clock on " + fast.id() + " is " + HumanDuration.format(Duration.ofMillis(Math.round(skew * 1000)))
                        + " ahead of the clock on " + slow.id(),
                "tokens expire too early, and log timestamps cannot be compared",
                outlier.host().orElseThrow().repair("timedatectl set-ntp true")));
    }

    private static double clockOffset(NodeFacts node) {
        return node.host().orElseThrow().clockOffsetSeconds();
    }
}
