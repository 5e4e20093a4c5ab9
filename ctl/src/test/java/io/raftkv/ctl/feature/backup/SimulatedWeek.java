package io.raftkv.ctl.feature.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.backup.BackupProgressListener;
import io.raftkv.command.LogPosition;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.BackupRequestOptions;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.service.repository.BackupChain;
import io.raftkv.ctl.service.repository.BackupChainLimit;
import io.raftkv.ctl.service.repository.CatalogEntry;
import io.raftkv.ctl.service.repository.DirectoryStorage;
import io.raftkv.ctl.service.repository.Merge;
import io.raftkv.ctl.service.repository.MergePolicy;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Fills two repositories with a week's backups of the same writes, for {@code packaging/bench/continuous-backup}. One
 * has hourly incremental backups, and the other has continuous backups. Both have a daily full backup.
 *
 * <p>The merge policy first runs on catalog entries alone. Only the archives that survive, and all archives of the last
 * minutes, are then fetched from a real agent. The week ends just before a full backup, when the chains are longest.
 */
final class SimulatedWeek {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final int STEPS_PER_HOUR = 360;
    private static final int STEPS_PER_DAY = 24 * STEPS_PER_HOUR;
    private static final int STEPS = 7 * STEPS_PER_DAY;

    /** Several grace periods, so that the real pruner decides which merged archives remain. */
    private static final int UNABRIDGED_STEPS = 120;

    private static final int KEYS = 10_000;
    private static final int VALUE_BYTES = 256;

    private final AgentClient agent;
    private final BackupFetcher fetcher;
    private final Instant start = Instant.now().minus(INTERVAL.multipliedBy(STEPS));
    private int step;

    private SimulatedWeek(AgentClient agent) {
        this.agent = agent;
        fetcher = new HttpBackupFetcher(
                List.of(new BackupSourceAgent("node1", "the only node", agent)),
                new BackupRequestOptions(false, 0),
                source -> {});
    }

    /** The arguments are the agent's URL and the directories for the hourly and the continuous repository. */
    public static void main(String[] arguments) throws IOException {
        try (AgentClient agent =
                AgentClient.of(Context.of("week", List.of(arguments[0])), Optional.empty(), Duration.ofMinutes(1))) {
            SimulatedWeek week = new SimulatedWeek(agent);
            week.fill(week.create(arguments[1]), week.create(arguments[2]));
        }
    }

    private FollowedRepository create(String directory) throws IOException {
        RepositoryStorage storage = DirectoryStorage.of(Path.of(directory));
        Repository.init(storage, Optional.empty(), Optional.empty(), start);
        InstantSource time = () -> start.plus(INTERVAL.multipliedBy(step));
        return new FollowedRepository(
                () -> storage,
                new NamedRepository("week", new RepositoryAddress(directory), Optional.empty()),
                Optional::empty,
                time.withZone(ZoneOffset.UTC),
                BackupProgressListener.NONE,
                System.err::println);
    }

    private void fill(FollowedRepository hourly, FollowedRepository continuous) throws IOException {
        FollowSettings settings =
                new FollowSettings(INTERVAL, new BackupChainLimit(Duration.ofDays(1)), Optional.empty(), Set.of());
        Map<Long, List<CatalogEntry>> planned = plan().stream()
                .collect(Collectors.groupingBy(entry -> entry.last().index()));
        Map<String, BackupChain> fetched = new HashMap<>();
        BackupChain hourlyChain = null;
        Random random = new Random(1);
        byte[] value = new byte[VALUE_BYTES];
        for (step = 0; step < STEPS; step++) {
            random.nextBytes(value);
            agent.put(("key" + step % KEYS).getBytes(UTF_8), value, WriteCondition.ALWAYS);
            if (step % STEPS_PER_DAY == 0) {
                hourlyChain = hourly.start(fetcher, Optional.empty());
            } else if ((step + 1) % STEPS_PER_HOUR == 0) {
                hourlyChain = hourly.extend(hourlyChain, fetcher, MergePolicy.FIRST_LEVEL)
                        .orElseThrow();
            }
            for (CatalogEntry entry : planned.getOrDefault((long) step, List.of())) {
                BackupChain chain = entry.parent() == null
                        ? continuous.start(fetcher, Optional.empty())
                        : continuous
                                .extend(fetched.get(entry.parent()), fetcher, entry.mergeLevel())
                                .orElseThrow();
                fetched.put(entry.id(), chain);
                if (step >= STEPS - UNABRIDGED_STEPS && entry.mergeLevel() > MergePolicy.FIRST_LEVEL) {
                    continuous.prune(settings, chain.end().end());
                }
            }
        }
    }

    /** Returns the archives to fetch, parents first. Their log indexes are step numbers. */
    private static Set<CatalogEntry> plan() {
        Set<CatalogEntry> planned = new LinkedHashSet<>();
        BackupChain chain = new BackupChain(List.of(placeholder(0, null, null)));
        for (int at = 1; at < STEPS; at++) {
            boolean endOfDay = at % STEPS_PER_DAY == 0;
            Optional<Merge> next = Optional.of(new Merge(chain, MergePolicy.FIRST_LEVEL));
            for (; next.isPresent(); next = MergePolicy.due(chain, 0, endOfDay)) {
                BackupChain base = next.get().base();
                chain = base.plus(placeholder(at, base.end(), next.get().level()));
                if (at >= STEPS - UNABRIDGED_STEPS) {
                    planned.addAll(chain.archives());
                }
            }
            if (endOfDay) {
                planned.addAll(chain.archives());
                chain = new BackupChain(List.of(placeholder(at, null, null)));
            }
        }
        return planned;
    }

    /** The parent and the level are {@code null} for a full backup. */
    private static CatalogEntry placeholder(int at, CatalogEntry parent, Integer level) {
        String id = String.format(Locale.ROOT, "b-%08dT%06dZ", at, level == null ? 0 : level + 1);
        LogPosition last = new LogPosition(1, at);
        LogPosition after = parent == null ? last : parent.last();
        return new CatalogEntry(
                id,
                id + ".tar.gz",
                0,
                "0".repeat(64),
                null,
                parent == null ? null : parent.id(),
                "",
                1,
                after,
                null,
                last,
                0,
                0,
                "",
                null,
                (at - after.index()) * VALUE_BYTES,
                0,
                "",
                null,
                null,
                null,
                level,
                null,
                null,
                null);
    }
}
