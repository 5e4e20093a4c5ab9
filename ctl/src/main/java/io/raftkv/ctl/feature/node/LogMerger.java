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
 * The logs of several nodes as one, in the order of the times that the lines carry. So it is as right as the clocks of
 * the machines. Holds few lines at a time, however long the logs are.
 */
final class LogMerger {
    private static final int LINES_AHEAD_MAX = 1_000;
    private static final String TIME = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d";
    /** As the journal writes the distance to UTC. */
    private static final Pattern COLONLESS = Pattern.compile("([+-]\\d\\d)(\\d\\d)$");

    private static final Pattern AGENTS_TIME = Pattern.compile(TIME + "\\.\\d+Z");
    private static final Pattern JOURNALS_SECOND = Pattern.compile(TIME + "(?:Z|[+-]\\d\\d:?\\d\\d)");

    /** What a node's thread has read: a line, or that there are no more, and why. */
    private record ReadResult(NodeLogLine line, Instant time, CtlException failure) {}

    private static final class Source {
        private final BlockingQueue<ReadResult> ahead = new LinkedBlockingQueue<>(LINES_AHEAD_MAX);
        private Instant last = Instant.MIN;
        private Optional<Instant> second = Optional.empty();
        private ReadResult next;

        /**
         * The agent's own time, or the second in which the journal got the line. What has neither, or came within the
         * same second as the line before, belongs to that one: it may be a line of its stack trace.
         */
        Instant time(String line) {
            Optional<Instant> before = second;
            second = find(JOURNALS_SECOND, line);
            last = find(AGENTS_TIME, line)
                    .or(() -> second.filter(now -> !Optional.of(now).equals(before)))
                    .filter(last::isBefore)
                    .orElse(last);
            return last;
        }

        /** Nothing for what only looks like a time, such as a 13th month in a key that is logged. */
        private static Optional<Instant> find(Pattern time, String line) {
            Matcher found = time.matcher(line);
            if (!found.find()) {
                return Optional.empty();
            }
            try {
                return Optional.of(
                        OffsetDateTime.parse(COLONLESS.matcher(found.group()).replaceFirst("$1:$2"))
                                .toInstant());
            } catch (DateTimeParseException noTime) {
                return Optional.empty();
            }
        }
    }

    private LogMerger() {}

    /**
     * @param lines hears each line: by time, or with {@link LogQuery#follow} as they come
     * @return why nodes were left out, if any were
     */
    static List<CtlException> read(
            Invocation invocation, List<NodeEntry> nodes, LogFilter wanted, Consumer<NodeLogLine> lines) {
        List<Source> sources = new ArrayList<>();
        Source together = new Source();
        List<Thread> threads = new ArrayList<>();
        for (NodeEntry node : nodes) {
            Source source = wanted.query().follow() ? together : new Source();
            sources.add(source);
            HostService service = invocation.hosts().service(node);
            Thread thread = DaemonThreads.of("log of " + node.id(), () -> read(node.id(), service, wanted, source));
            threads.add(thread);
            thread.start();
        }
        try {
            return wanted.query().follow() ? asTheyCome(together, nodes.size(), lines) : byTime(sources, lines);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        } finally {
            threads.forEach(Thread::interrupt);
        }
    }

    private static void read(String node, HostService service, LogFilter wanted, Source source) {
        CtlException failure = null;
        try {
            wanted.read(service, line -> {
                put(source, new ReadResult(new NodeLogLine(node, line), source.time(line), null));
            });
        } catch (CtlException e) {
            failure = e;
        }
        put(source, new ReadResult(null, Instant.MAX, failure));
    }

    private static void put(Source source, ReadResult read) {
        try {
            source.ahead.put(read);
        } catch (InterruptedException nobodyReads) {
            Thread.currentThread().interrupt();
        }
    }

    private static List<CtlException> byTime(List<Source> sources, Consumer<NodeLogLine> lines)
            throws InterruptedException {
        List<CtlException> failures = new ArrayList<>();
        PriorityQueue<Source> order = new PriorityQueue<>(Comparator.comparing(source -> source.next.time()));
        for (Source source : sources) {
            source.next = source.ahead.take();
            order.add(source);
        }
        while (!order.isEmpty()) {
            Source earliest = order.remove();
            if (earliest.next.line() != null) {
                lines.accept(earliest.next.line());
                earliest.next = earliest.ahead.take();
                order.add(earliest);
            } else if (earliest.next.failure() != null) {
                failures.add(earliest.next.failure());
            }
        }
        return failures;
    }

    private static List<CtlException> asTheyCome(Source together, int nodes, Consumer<NodeLogLine> lines)
            throws InterruptedException {
        List<CtlException> failures = new ArrayList<>();
        for (int open = nodes; open > 0; ) {
            ReadResult read = together.ahead.take();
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
