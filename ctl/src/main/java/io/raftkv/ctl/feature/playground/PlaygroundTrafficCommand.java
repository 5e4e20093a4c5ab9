package io.raftkv.ctl.feature.playground;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OptionValueParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code raftkvctl playground traffic}, which writes test keys and reports the longest gap between
 * acknowledged writes.
 */
@Command(
        name = "traffic",
        description = {
            "Write test keys and report the longest gap between acknowledged writes.",
            "Numbered keys are written one at a time. Each key is printed to standard output as soon"
                    + " as its write is acknowledged."
        },
        footer = {
            "raftkvctl playground traffic --duration 30s",
            "# Measure the failover time",
            "raftkvctl playground traffic --kill-leader"
        })
final class PlaygroundTrafficCommand extends CtlCommand {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

    @Mixin
    private PlaygroundSelectionOptions location;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "How long to write (default: ${DEFAULT-VALUE}).")
    private String duration;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            defaultValue = "traffic/",
            description = "Prefix of the keys (default: '${DEFAULT-VALUE}').")
    private String prefix;

    @Option(
            names = "--kill-leader",
            description = "Kill the leader after a quarter of --duration, then keep writing until a write"
                    + " succeeds. The command fails if no write succeeds.")
    private boolean killLeader;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        Playground playground = location.require(invocation.environment());
        Context context = invocation.contextStore().require(playground.name());
        TrafficGenerator.Result result;
        Optional<String> token = invocation.globalOptions().token(context, invocation.environment());
        try (TrafficGenerator traffic = TrafficGenerator.to(context, token, REQUEST_TIMEOUT)) {
            LeaderKiller kill = new LeaderKiller(
                    playground,
                    () -> traffic.leader(context, REQUEST_TIMEOUT),
                    traffic::acknowledged,
                    parsedDuration().dividedBy(4));
            if (killLeader) {
                kill.start();
            }
            result = traffic.write(
                    prefix,
                    parsedDuration(),
                    () -> !killLeader || kill.isComplete(),
                    key -> acknowledged(key, invocation));
            if (result.acknowledged() == 0) {
                kill.cancel();
                throw CtlException.failure("no write was acknowledged", "raftkvctl health");
            }
            if (killLeader) {
                reportFailover(kill.await(), result, invocation);
            }
        }
        invocation.success(result.acknowledged() + " writes acknowledged; the longest gap between two was "
                + HumanDuration.format(result.longestGap()));
        return ExitCode.OK;
    }

    private static void reportFailover(
            LeaderKiller.KillResult kill, TrafficGenerator.Result result, Invocation invocation) {
        long after = result.acknowledged() - kill.writesBefore();
        if (after == 0) {
            throw CtlException.failure(
                    "no write was acknowledged after " + kill.nodeId() + ", the leader, was killed",
                    "try a longer --duration");
        }
        invocation.success(kill.nodeId() + ", the leader, was killed after " + kill.writesBefore() + " writes; " + after
                + " followed");
    }

    private Duration parsedDuration() {
        return OptionValueParser.parse("--duration", () -> HumanDuration.parse(duration));
    }

    private static void acknowledged(String key, Invocation invocation) {
        invocation.output().console().out().println(key);
        invocation.output().console().out().flush();
    }

    /** Writes numbered keys from a single client, retrying each through cluster failures until it is acknowledged. */
    static final class TrafficGenerator implements AutoCloseable {
        private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(20);
        private static final Duration MAX_OVERRUN = Duration.ofMinutes(2);

        private final List<AgentClient> agents;
        private volatile long acknowledged;

        private TrafficGenerator(List<AgentClient> agents) {
            this.agents = agents;
        }

        /**
         * The statistics of a run.
         *
         * @param longestGap the longest time between two consecutive acknowledged writes
         */
        record Result(long acknowledged, Duration longestGap) {}

        /** @param requestTimeout the time to wait for one agent before trying the next */
        static TrafficGenerator to(Context context, Optional<String> token, Duration requestTimeout) {
            return new TrafficGenerator(context.endpoints().stream()
                    .map(url -> AgentClient.of(context.withEndpoints(List.of(url)), token, requestTimeout))
                    .toList());
        }

        /** Returns the number of writes acknowledged so far. May be called from any thread. */
        long acknowledged() {
            return acknowledged;
        }

        /** @throws CtlException if no agent reports a leader */
        String leader(Context context, Duration timeout) {
            try (AgentClient client = AgentClient.of(context, Optional.empty(), timeout)) {
                return client.leader().leader();
            }
        }

        /**
         * Writes keys for the given duration. Retries are safe because a key always gets the same value.
         *
         * @param canStop checked after the duration has elapsed; while it returns false, writing continues for a
         *     bounded time, so that a failover that outlasts the duration can be measured
         */
        Result write(String prefix, Duration duration, BooleanSupplier canStop, Consumer<String> onAcknowledged) {
            Deadline end = Deadline.in(duration);
            Deadline latestEnd = Deadline.in(duration.plus(MAX_OVERRUN));
            long lastNanos = System.nanoTime();
            long longestNanos = 0;
            long count = 0;
            int agent = 0;
            while (!end.isExpired() || (!canStop.getAsBoolean() && !latestEnd.isExpired())) {
                String key = String.format("%s%08d", prefix, count + 1);
                byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
                try {
                    agents.get(agent).put(bytes, bytes, WriteCondition.ALWAYS);
                } catch (CtlException failure) {
                    agent = (agent + 1) % agents.size();
                    latestEnd.pause(PAUSE_AFTER_FAILURE);
                    continue;
                }
                long now = System.nanoTime();
                longestNanos = count == 0 ? 0 : Math.max(longestNanos, now - lastNanos);
                lastNanos = now;
                count++;
                onAcknowledged.accept(key);
                acknowledged = count;
            }
            return new Result(count, Duration.ofNanos(longestNanos));
        }

        @Override
        public void close() {
            agents.forEach(AgentClient::close);
        }
    }

    /** Kills a playground's leader from a background thread. */
    static final class LeaderKiller {
        private static final long POLL_MILLIS = 10;

        private final Playground playground;
        private final Supplier<String> leader;
        private final LongSupplier acknowledged;
        private final Duration killDelay;
        private final Thread thread = new Thread(this::run, "leader-kill");
        private volatile Optional<KillResult> done = Optional.empty();
        private volatile Optional<Exception> failure = Optional.empty();

        /**
         * Identifies the killed leader.
         *
         * @param writesBefore the number of writes acknowledged by the time the leader had exited
         */
        record KillResult(String nodeId, long writesBefore) {}

        /** @param killDelay the delay between the first acknowledged write and the kill */
        LeaderKiller(Playground playground, Supplier<String> leader, LongSupplier acknowledged, Duration killDelay) {
            this.playground = playground;
            this.leader = leader;
            this.acknowledged = acknowledged;
            this.killDelay = killDelay;
            thread.setDaemon(true);
        }

        void start() {
            thread.start();
        }

        /** @throws CtlException if no leader was killed */
        KillResult await() throws IOException {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CtlException(ExitCode.INTERRUPTED, "interrupted while the leader was being killed");
            }
            if (failure.isPresent()) {
                throw new IOException(
                        "the leader was not killed: " + failure.get().getMessage(), failure.get());
            }
            return done.orElseThrow(() ->
                    new CtlException(ExitCode.FAILURE, "the leader was not killed, because no write was acknowledged"));
        }

        /** Returns whether a write has succeeded since the kill, or the kill has failed. */
        boolean isComplete() {
            return failure.isPresent()
                    || done.filter(kill -> acknowledged.getAsLong() > kill.writesBefore())
                            .isPresent();
        }

        void cancel() {
            thread.interrupt();
        }

        private void run() {
            try {
                while (acknowledged.getAsLong() == 0) {
                    Thread.sleep(POLL_MILLIS);
                }
                Thread.sleep(killDelay.toMillis());
                String id = leader.get();
                playground.kill(playground.node(id));
                done = Optional.of(new KillResult(id, acknowledged.getAsLong()));
            } catch (InterruptedException canceled) {
                Thread.currentThread().interrupt();
            } catch (IOException | CtlException e) {
                failure = Optional.of(e);
            }
        }
    }
}
