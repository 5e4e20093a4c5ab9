package io.raftkv.ctl.feature.node;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.LogQuery;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.util.DaemonThreads;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Merges the logs of several nodes in timestamp order, which is only as accurate as the hosts' clocks. Memory use is
 * bounded regardless of log size.
 */
final class LogMerger {
    private static final int READ_AHEAD_LINES = 1_000;
    private static final String TIME = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d";
    /** Matches a UTC offset in the systemd journal's format. */
    private static final Pattern OFFSET_WITHOUT_COLON = Pattern.compile("([+-]\\d\\d)(\\d\\d)$");

    private static final Pattern AGENT_TIMESTAMP = Pattern.compile(TIME + "\\.\\d+Z");
    private static final Pattern JOURNAL_TIMESTAMP = Pattern.compile(TIME + "(?:Z|[+-]\\d\\d:?\\d\\d)");

    /** A result from a node's reader thread: either a line, or the end of the log with an optional failure. */
    private record ReadResult(NodeLogLine line, Instant time, CtlException failure) {}

    private static final class Source {
        private final BlockingQueue<ReadResult> buffer = new LinkedBlockingQueue<>(READ_AHEAD_LINES);
        private Instant last = Instant.MIN;
        private Optional<Instant> second = Optional.empty();
        private ReadResult next;

        /**
         * Returns the agent's timestamp, or else the second at which the journal received the line. A line with
         * neither, or in the same journal second as the previous line, inherits that line's time because it may be part
         * of a stack trace.
         */
        Instant time(String line) {
            Optional<Instant> before = second;
            second = find(JOURNAL_TIMESTAMP, line);
            last = find(AGENT_TIMESTAMP, line)
                    .or(() -> second.filter(now -> !Optional.of(now).equals(before)))
                    .filter(last::isBefore)
                    .orElse(last);
            return last;
        }

        /** Returns the first timestamp, or empty if it is missing or invalid, such as month 13 in a logged key. */
        private static Optional<Instant> find(Pattern time, String line) {
            Matcher matcher = time.matcher(line);
            if (!matcher.find()) {
                return Optional.empty();
            }
            try {
                return Optional.of(OffsetDateTime.parse(
                                OFFSET_WITHOUT_COLON.matcher(matcher.group()).replaceFirst("$1:$2"))
                        .toInstant());
            } catch (DateTimeParseException invalid) {
                return Optional.empty();
            }
        }
    }

    private LogMerger() {}

    /**
     * @param lines receives each line in timestamp order, or in arrival order with {@link LogQuery#follow}
     * @return the errors of any nodes whose logs could not be read
     */
    static List<CtlException> read(
            Invocation invocation, List<NodeEntry> nodes, LogFilter filter, Consumer<NodeLogLine> lines) {
        List<Source> sources = new ArrayList<>();
        Source shared = new Source();
        List<Thread> threads = new ArrayList<>();
        for (NodeEntry node : nodes) {
            Source source = filter.query().follow() ? shared : new Source();
            sources.add(source);
            HostService service = invocation.hosts().service(node);
            Thread thread = DaemonThreads.create("log of " + node.id(), () -> read(node.id(), service, filter, source));
            threads.add(thread);
            thread.start();
        }
        try {
            return filter.query().follow() ? mergeByArrival(shared, nodes.size(), lines) : mergeByTime(sources, lines);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        } finally {
            threads.forEach(Thread::interrupt);
        }
    }

    private static void read(String node, HostService service, LogFilter filter, Source source) {
        CtlException failure = null;
        try {
            filter.read(service, line -> {
                put(source, new ReadResult(new NodeLogLine(node, line), source.time(line), null));
            });
        } catch (CtlException e) {
            failure = e;
        }
        put(source, new ReadResult(null, Instant.MAX, failure));
    }

    private static void put(Source source, ReadResult read) {
        try {
            source.buffer.put(read);
        } catch (InterruptedException canceled) {
            Thread.currentThread().interrupt();
        }
    }

    private static List<CtlException> mergeByTime(List<Source> sources, Consumer<NodeLogLine> lines)
            throws InterruptedException {
        List<CtlException> failures = new ArrayList<>();
        PriorityQueue<Source> order = new PriorityQueue<>(Comparator.comparing(source -> source.next.time()));
        for (Source source : sources) {
            source.next = source.buffer.take();
            order.add(source);
        }
        while (!order.isEmpty()) {
            Source earliest = order.remove();
            if (earliest.next.line() != null) {
                lines.accept(earliest.next.line());
                earliest.next = earliest.buffer.take();
                order.add(earliest);
            } else if (earliest.next.failure() != null) {
                failures.add(earliest.next.failure());
            }
        }
        return failures;
    }

    private static List<CtlException> mergeByArrival(Source shared, int nodes, Consumer<NodeLogLine> lines)
            throws InterruptedException {
        List<CtlException> failures = new ArrayList<>();
        for (int open = nodes; open > 0; ) {
            ReadResult read = shared.buffer.take();
            if (read.line() != null) {
                lines.accept(read.line());
            } else {
                open--;
                Optional.ofNullable(read.failure()).ifPresent(failures::add);
            }
        }
        return failures;
    }
}
