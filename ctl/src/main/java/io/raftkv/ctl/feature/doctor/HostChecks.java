package io.raftkv.ctl.feature.doctor;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.ExitReason;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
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

/** What the machines say, also that of a node which does not start. */
final class HostChecks {
    private static final double CLOCKS_SECONDS = 1;
    private static final int INODES_PERCENT = 90;
    private static final int RESTARTS = 3;
    /** The least that {@code limits.memory} may be. */
    private static final long MEMORY_MIN_MIB = 128;

    /** A service that has run for as long has got over what ended it before. */
    private static final Duration STEADY = Duration.ofMinutes(30);

    private static final Duration CHOWN_MAX = Duration.ofMinutes(5);
    private static final Duration START_MAX = Duration.ofMinutes(5);
    private static final Pattern LISTENER = Pattern.compile("(\\d+) (\\d+) (.+)");
    private static final Pattern OLD = Pattern.compile("(-?\\d{1,15}) (\\d{1,15}) (.+)");

    /** The agent begins with the file or the variable that is wrong. */
    private static final Pattern OF_CONFIGURATION = Pattern.compile("(\\S+\\.ya?ml|\\S+:\\d+|RAFTKV_\\w+): .*");

    /** Disks that can tell how they are; volumes made of them cannot. */
    private static final Pattern DEVICE = Pattern.compile("\\bdev(?:ice)? ((?:sd|hd|nvme)[a-z0-9]+)");

    private final Invocation invocation;
    private final NodeFacts node;
    private final String id;
    private final List<DoctorFinding> complaints = new ArrayList<>();

    private HostChecks(Invocation invocation, NodeFacts node) {
        this.invocation = invocation;
        this.node = node;
        this.id = node.id();
    }

    static List<DoctorFinding> of(Invocation invocation, NodeFacts node) {
        HostChecks checks = new HostChecks(invocation, node);
        node.host().ifPresent(checks::machine); // first: a service needs its data before it is started
        node.service().ifPresent(checks::service);
        return checks.complaints;
    }

    private void service(ServiceStatus status) {
        if (node.status().isUp() || !(status.isDown() || node.endsAtEachStart())) {
            return;
        }
        Optional<Matcher> listener = node.host()
                .flatMap(host -> host.fact("listener"))
                .map(LISTENER::matcher)
                .filter(Matcher::matches);
        if (listener.isPresent()) {
            Matcher other = listener.get();
            String kill = node.host().orElseThrow().byHand().apply("kill " + other.group(2));
            complaints.add(DoctorFinding.failure(
                    "PORT_TAKEN",
                    id,
                    "port " + other.group(1) + " is used by another program: " + other.group(3) + ", process "
                            + other.group(2),
                    "the agent cannot start",
                    "stop that program: " + kill + "; then: raftkvctl node start " + id,
                    "ServiceDown"));
            return;
        }
        String evidence =
                (node.endsAtEachStart() ? "the service is in a crash loop" : "the service is down: " + status.detail())
                        + node.lastWords()
                                .map(words -> "; the agent's last error: " + words.cause())
                                .orElse("");
        Optional<String> remedy = node.lastWords().flatMap(ExitReason::remedy);
        String replacement = "raftkvctl replace " + id;
        if (remedy.filter(text -> text.contains(replacement)).isPresent() && !isAlone()) {
            complaints.add(DoctorFinding.failure(
                    "SERVICE_DOWN",
                    id,
                    evidence,
                    "restarting will not help: the node's data must be replaced",
                    replacement,
                    "replace"));
            return;
        }
        NodeEntry entry = entry();
        Optional<String> first = obstacle(entry);
        if (first.isPresent()) {
            complaints.add(DoctorFinding.failure(
                    "SERVICE_DOWN",
                    id,
                    evidence,
                    "the cause must be fixed before the node can start",
                    first.get() + "; then: raftkvctl node start " + id,
                    "ServiceDown"));
            return;
        }
        complaints.add(DoctorFinding.failure(
                        "SERVICE_DOWN",
                        id,
                        evidence,
                        node.lastWords().isPresent() ? null : "the end of the agent's log may show why it exited",
                        remedy.orElse("raftkvctl node logs " + id) + "; then: raftkvctl node start " + id,
                        "ServiceDown")
                .curedBy(
                        "start the service of " + id,
                        () -> invocation.hosts().service(entry).start(START_MAX)));
    }

    /** What a person has to do before the service can be started. */
    private Optional<String> obstacle(NodeEntry entry) {
        return node.host()
                .filter(host -> host.fact("LoadState").filter("masked"::equals).isPresent())
                .map(host -> "unmask the service: " + host.byHand().apply("systemctl unmask " + entry.serviceName()))
                .or(() -> node.lastWords()
                        .filter(words -> words.remedy().isEmpty())
                        .map(words -> OF_CONFIGURATION.matcher(words.cause()))
                        .filter(Matcher::matches)
                        .map(wrong -> "correct " + wrong.group(1) + " on the node's host"));
    }

    /** Whether no other member has its data. */
    private boolean isAlone() {
        return invocation.context().nodes().size() < 2;
    }

    private NodeEntry entry() {
        return invocation.context().node(id).orElseThrow();
    }

    private void machine(HostFacts host) {
        oldData(host);
        host.fact("disk_error").ifPresent(line -> diskError(host, line));
        host.number("inodes")
                .filter(percent -> percent >= INODES_PERCENT)
                .ifPresent(percent -> complaints.add(inodes(host, percent)));
        Optional<Duration> uptime = host.serviceUptime().filter(time -> time.compareTo(STEADY) < 0);
        host.number("NRestarts")
                .filter(restarts -> restarts >= RESTARTS && node.status().isUp())
                .ifPresent(restarts -> uptime.ifPresent(time -> complaints.add(DoctorFinding.warning(
                        "RESTARTS",
                        id,
                        "systemd has restarted the agent " + restarts + " times after failures, most recently "
                                + HumanDuration.of(time) + " ago",
                        null,
                        "raftkvctl node logs " + id
                                + " --since 1h   # the lines around each 'Main process exited' show the cause",
                        "InstanceRestarting"))));
        owner(host);
        memory(host);
    }

    private void oldData(HostFacts host) {
        List<Matcher> found = IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> OLD.matcher(host.fact("old" + number).orElse("")))
                .takeWhile(Matcher::matches)
                .toList();
        if (found.isEmpty()) {
            return;
        }
        String oldest = found.get(0).group(3);
        String each = found.stream()
                .map(old -> old.group(3) + " (" + HumanSize.of(Long.parseLong(old.group(2)) << 10) + ", "
                        + HumanDuration.of(Duration.ofSeconds(Math.max(0, Long.parseLong(old.group(1))))) + " old)")
                .collect(Collectors.joining(", "));
        complaints.add(DoctorFinding.warning(
                "OLD_DATA",
                id,
                "the disk is filling up and contains data that was set aside: " + each,
                "operations keep a node's previous data, and it is not deleted automatically",
                host.byHand()
                                .apply("rm -r "
                                        + (oldest.matches("[\\w./:-]+")
                                                ? oldest
                                                : "'" + oldest.replace("'", "'\\''") + "'"))
                        + "   # deletes the oldest copy; first make sure that it is no longer needed",
                "DataDiskFillsIn4Hours"));
    }

    private void diskError(HostFacts host, String line) {
        Matcher device = DEVICE.matcher(line);
        String remedy = device.find()
                ? host.byHand().apply("smartctl -a /dev/" + device.group(1)) + "   # requires the smartmontools package"
                : host.byHand().apply("dmesg");
        String age = host.number("disk_error_age")
                .map(seconds -> HumanDuration.of(Duration.ofSeconds(seconds)) + " ago ")
                .orElse("");
        complaints.add(DoctorFinding.failure(
                "DISK_ERRORS",
                id,
                age + "the host's kernel reported: " + line,
                "a disk on this host is failing",
                remedy,
                "WalErrors"));
    }

    private DoctorFinding inodes(HostFacts host, long percent) {
        String remedy =
                host.byHand().apply("du -x --inodes " + host.fact("mount").orElse("/") + " | sort -n | tail")
                        + "   # shows the directories with the most files";
        return percent < 100
                ? DoctorFinding.warning(
                        "INODES",
                        id,
                        percent + "% of the disk's inodes are in use",
                        "when inodes run out, no files can be created, even if disk space is free",
                        remedy,
                        "DataDiskFillsIn4Hours")
                : DoctorFinding.failure(
                        "INODES",
                        id,
                        "the disk has no free inodes",
                        "the agent exits as soon as it needs to create a file, even if disk space is free",
                        remedy,
                        "DataDiskFillsIn4Hours");
    }

    private void owner(HostFacts host) {
        Optional<String> foreign = host.fact("foreign");
        if (foreign.isEmpty()) {
            return;
        }
        String user = host.fact("User").orElseThrow();
        NodeEntry entry = entry();
        String directory = entry.dataDirectory().toString();
        complaints.add(DoctorFinding.failure(
                        "DATA_OWNER",
                        id,
                        foreign.get() + " is owned by " + host.fact("owner").orElse("another user")
                                + ", but the service runs as " + user,
                        node.status().isUp()
                                ? "the agent may not be able to start again"
                                : "the agent cannot use its data",
                        host.byHand().apply("chown -R " + user + ": " + directory),
                        "ServiceDown")
                .curedBy("change the owner of " + directory + " on the host of " + id + " to " + user, () -> {
                    Host machine = invocation.hosts().host(entry);
                    machine.require(HostCommand.of("chown", "-R", user + ":", "--", directory)
                            .asRoot(machine.usesSudo())
                            .within(CHOWN_MAX));
                }));
    }

    /** Heap, caches and memtables have to fit into what systemd allows, beside the JVM itself. */
    private void memory(HostFacts host) {
        Optional<Long> limit = host.number("MemoryMax");
        Optional<Long> heap = node.figures()
                .map(figures -> Math.round(figures.sum("jvm_memory_max_bytes", "area=\"heap\"")))
                .filter(bytes -> bytes > 0);
        if (limit.isPresent() && heap.isPresent() && heap.get() * 4 > limit.get() * 3) {
            complaints.add(DoctorFinding.failure(
                    "MEMORY_LIMIT",
                    id,
                    "the heap can grow to " + HumanSize.of(heap.get()) + ", but the service's total memory limit is "
                            + HumanSize.of(limit.get()),
                    "the kernel's OOM killer will terminate the agent",
                    "raftkvctl config apply --set limits.memory=" + Math.max(MEMORY_MIN_MIB, limit.get() >> 21)
                            + "MiB --node " + id,
                    "InstanceRestarting"));
        }
    }

    /** Of all machines that were asked: two clocks that differ by more than asking can explain. */
    static List<DoctorFinding> clocks(List<NodeFacts> nodes) {
        List<NodeFacts> asked = nodes.stream()
                .filter(node -> node.host().isPresent())
                .sorted(Comparator.comparingDouble(HostChecks::clockOffset))
                .toList();
        if (asked.size() < 2) {
            return List.of();
        }
        NodeFacts slow = asked.get(0);
        NodeFacts fast = asked.get(asked.size() - 1);
        double apart = clockOffset(fast) - clockOffset(slow);
        double error = slow.host().orElseThrow().clockErrorSeconds()
                + fast.host().orElseThrow().clockErrorSeconds();
        if (apart - error <= CLOCKS_SECONDS) {
            return List.of();
        }
        double[] all = DoubleStream.concat(DoubleStream.of(0), asked.stream().mapToDouble(HostChecks::clockOffset))
                .sorted()
                .toArray(); // that of this machine is a witness, too
        double middle = all[all.length / 2];
        NodeFacts odd = clockOffset(fast) - middle > middle - clockOffset(slow) ? fast : slow;
        return List.of(DoctorFinding.warning(
                "CLOCKS",
                null,
                "the clock on " + fast.id() + " is " + HumanDuration.of(Duration.ofMillis(Math.round(apart * 1000)))
                        + " ahead of the clock on " + slow.id(),
                "tokens expire too early, and log timestamps cannot be compared",
                odd.host().orElseThrow().byHand().apply("timedatectl set-ntp true"),
                "health"));
    }

    private static double clockOffset(NodeFacts node) {
        return node.host().orElseThrow().clockOffsetSeconds();
    }
}
