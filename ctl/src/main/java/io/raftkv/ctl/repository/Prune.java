package io.raftkv.ctl.repository;

import io.raftkv.api.ExitCode;
import io.raftkv.check.Check;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.repository.Prune.KeepDecisions.Decision;
import io.raftkv.ctl.repository.Repository.SpareRoom;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.IsoFields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Deletes what no rule keeps, under a lock held alone. */
public final class Prune {
    private final Repository repository;
    private final RepositoryLock lock;
    private final Clock clock;

    /** @param lock held alone, from before the decisions until after the last deletion */
    public Prune(Repository repository, RepositoryLock lock, Clock clock) {
        this.repository = repository;
        this.lock = lock;
        this.clock = clock;
    }

    /**
     * @param clusters ids of those whose backups may go; empty for all that share the repository
     * @throws CtlException {@link ExitCode#REFUSED} while an archive is not in the catalogue: nobody knows what it
     *     needs
     */
    public List<Decision> decide(KeepPolicy policy, Set<String> clusters) throws IOException {
        for (RepositoryCheck.Difference each : new RepositoryCheck(repository).run()) {
            if (each.kind() == RepositoryCheck.Kind.ENTRY_MISSING
                    || each.kind() == RepositoryCheck.Kind.ENTRY_DAMAGED) {
                throw new CtlException(
                        ExitCode.REFUSED,
                        each.name() + ": " + each.kind().words() + ", so its dependencies are unknown",
                        "raftkvctl repo check --rebuild --repo " + repository.location());
            }
        }
        Map<String, String> held = new HashMap<>();
        for (IncomingBackup.Mark mark : IncomingBackup.marks(repository, lock.now())) {
            if (mark.maker() != null && mark.maker().parent() != null) {
                held.put(mark.maker().parent(), "needed by a backup in progress");
            }
        }
        List<CatalogueEntry> entries = repository.catalogue().entries();
        entries.stream()
                .filter(entry -> !clusters.isEmpty() && !clusters.contains(entry.clusterId()))
                .forEach(entry -> held.put(entry.id(), "belongs to another cluster"));
        List<CatalogueEntry> present = repository.present();
        List<Decision> decisions = KeepDecisions.of(entries, present, policy, held);
        Map<String, Instant> locked = repository.lockedUntil(decisions.stream()
                .filter(decision -> !decision.kept())
                .map(Decision::entry)
                .toList());
        locked.forEach((id, until) -> held.put(id, "locked until " + until));
        return locked.isEmpty() ? decisions : KeepDecisions.of(entries, present, policy, held);
    }

    /**
     * Ends deletions that a crash left unfinished, then deletes; a backup before the one that it continues, so that a
     * crash never leaves one whose beginning is gone.
     *
     * @param deleted hears of each
     */
    public void carryOut(List<Decision> decisions, Consumer<CatalogueEntry> deleted) throws IOException {
        for (CatalogueEntry leaving : repository.catalogue().leaving()) {
            delete(leaving, deleted);
        }
        List<CatalogueEntry> going = new ArrayList<>(decisions.stream()
                .filter(decision -> !decision.kept())
                .map(Decision::entry)
                .toList());
        while (!going.isEmpty()) {
            Set<String> needed = new HashSet<>();
            going.forEach(entry -> entry.continues().ifPresent(needed::add));
            CatalogueEntry next = going.stream()
                    .filter(entry -> !needed.contains(entry.id()))
                    .findFirst()
                    .orElse(going.get(0));
            delete(next, deleted);
            going.remove(next);
        }
        new SpareRoom(repository.storage()).keep();
    }

    private void delete(CatalogueEntry entry, Consumer<CatalogueEntry> deleted) throws IOException {
        repository.delete(lock, entry, clock.instant());
        deleted.accept(entry);
    }

    /**
     * How many backups each rule keeps. The rules for hours, days, ISO weeks and months, all in UTC, keep the newest
     * backup of each such period. Periods without a backup do not count.
     */
    public record KeepPolicy(int last, int hourly, int daily, int weekly, int monthly) {
        public KeepPolicy {
            Check.argument(
                    last >= 0 && hourly >= 0 && daily >= 0 && weekly >= 0 && monthly >= 0,
                    "the number of backups to keep must not be negative");
            Check.argument(
                    (long) last + hourly + daily + weekly + monthly > 0,
                    "no retention rule was specified, which would delete everything");
        }

        /** One rule: as many buckets as it keeps, each named by the time it covers. */
        enum Rule {
            LAST,
            HOURLY,
            DAILY,
            WEEKLY,
            MONTHLY;

            private static final DateTimeFormatter HOUR =
                    DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH", Locale.ROOT).withZone(ZoneOffset.UTC);
            private static final DateTimeFormatter DAY =
                    DateTimeFormatter.ofPattern("yyyy-MM-dd", Locale.ROOT).withZone(ZoneOffset.UTC);
            private static final DateTimeFormatter MONTH =
                    DateTimeFormatter.ofPattern("yyyy-MM", Locale.ROOT).withZone(ZoneOffset.UTC);

            String bucket(CatalogueEntry entry) {
                Instant created = Instant.ofEpochMilli(entry.createdMillis());
                return switch (this) {
                    case LAST -> entry.id();
                    case HOURLY -> HOUR.format(created);
                    case DAILY -> DAY.format(created);
                    case WEEKLY -> {
                        var date = created.atZone(ZoneOffset.UTC).toLocalDate();
                        yield date.get(IsoFields.WEEK_BASED_YEAR) + "-W" + date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
                    }
                    case MONTHLY -> MONTH.format(created);
                };
            }

            String words() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        int count(Rule rule) {
            return switch (rule) {
                case LAST -> last;
                case HOURLY -> hourly;
                case DAILY -> daily;
                case WEEKLY -> weekly;
                case MONTHLY -> monthly;
            };
        }

        /** For the plan: {@code last 3, daily 7}. */
        public String words() {
            List<String> words = new ArrayList<>();
            for (Rule rule : Rule.values()) {
                if (count(rule) > 0) {
                    words.add(rule.words() + " " + count(rule));
                }
            }
            return String.join(", ", words);
        }
    }

    /**
     * Which backups stay, and why: a function of the catalogue. Clusters are judged apart from each other. Kept
     * whatever the policy says: the newest that can be restored by verified archives alone; all of a cluster that has
     * none; what a kept one, or one that is being made, continues. One that is damaged, or continues a damaged or
     * missing one, does not count for a rule. An archive that is missing may have been moved and may come back, and one
     * that could not be read may become readable: until that is known, their entries stay, and so do the backups that
     * continue them.
     */
    public static final class KeepDecisions {
        private KeepDecisions() {}

        /** @param reasons why it is kept; for one that goes, one that says why no rule holds it */
        public record Decision(CatalogueEntry entry, boolean kept, List<String> reasons) {
            public Decision {
                reasons = List.copyOf(reasons);
            }
        }

        /**
         * @param present those of the entries whose archive is there
         * @param held ids that stay whatever the policy says, with the reason
         * @return a decision for each entry, newest first
         */
        static List<Decision> of(
                List<CatalogueEntry> entries,
                List<CatalogueEntry> present,
                KeepPolicy policy,
                Map<String, String> held) {
            Map<String, List<String>> reasons = new HashMap<>();
            Map<String, List<CatalogueEntry>> clusters = new TreeMap<>();
            entries.forEach(entry -> reasons.put(entry.id(), new ArrayList<>()));
            for (CatalogueEntry entry : present) {
                clusters.computeIfAbsent(entry.clusterId(), unused -> new ArrayList<>())
                        .add(entry);
            }
            clusters.values().forEach(cluster -> {
                cluster.sort(CatalogueEntry.PROGRESS.reversed());
                ofCluster(cluster, policy, reasons);
            });
            held.forEach(
                    (id, reason) -> reasons.getOrDefault(id, new ArrayList<>()).add(reason));
            keepUnclear(entries, present, reasons);
            keepAncestors(entries, reasons);
            return newestFirst(entries).stream()
                    .map(entry -> decision(entry, reasons.get(entry.id())))
                    .toList();
        }

        private static List<CatalogueEntry> newestFirst(List<CatalogueEntry> entries) {
            return entries.stream()
                    .sorted(Comparator.comparingLong(CatalogueEntry::createdMillis)
                            .thenComparing(CatalogueEntry::backupId)
                            .reversed())
                    .toList();
        }

        private static void ofCluster(
                List<CatalogueEntry> newestFirst, KeepPolicy policy, Map<String, List<String>> reasons) {
            BackupChains chains = BackupChains.of(newestFirst);
            CatalogueEntry verified = newestFirst.stream()
                    .filter(entry -> isVerified(chains, entry))
                    .findFirst()
                    .orElse(null);
            if (verified == null) {
                newestFirst.forEach(entry -> reasons.get(entry.id()).add("no backup of this cluster is verified"));
                return;
            }
            reasons.get(verified.id()).add("the newest verified backup");
            for (KeepPolicy.Rule rule : KeepPolicy.Rule.values()) {
                Set<String> buckets = new HashSet<>();
                for (CatalogueEntry entry : newestFirst) {
                    boolean usable = isUsable(chains, entry);
                    if (usable && buckets.size() < policy.count(rule) && buckets.add(rule.bucket(entry))) {
                        String bucket = rule == KeepPolicy.Rule.LAST ? "" : " " + rule.bucket(entry);
                        reasons.get(entry.id()).add(rule.words() + bucket);
                    }
                }
            }
        }

        /** Checks the whole chain: a restore is only as good as the worst archive in it. */
        private static boolean isVerified(BackupChains chains, CatalogueEntry entry) {
            return chains.chain(entry.id())
                    .filter(chain -> chain.unverified().isEmpty())
                    .isPresent();
        }

        /** As far as is known now. */
        private static boolean isUsable(BackupChains chains, CatalogueEntry entry) {
            return chains.chain(entry.id())
                    .filter(chain -> chain.archives().stream().noneMatch(KeepDecisions::mayBeReadAgain))
                    .isPresent();
        }

        private static boolean mayBeReadAgain(CatalogueEntry entry) {
            return entry.verification() != null && entry.verification().mayPass();
        }

        private static void keepUnclear(
                List<CatalogueEntry> entries, List<CatalogueEntry> present, Map<String, List<String>> reasons) {
            Set<String> waiting = new HashSet<>();
            entries.forEach(entry -> waiting.add(entry.id()));
            present.forEach(entry -> waiting.remove(entry.id()));
            waiting.forEach(id -> reasons.get(id).add("its archive is missing or has changed: raftkvctl repo check"));
            for (CatalogueEntry entry : present) {
                if (mayBeReadAgain(entry)) {
                    reasons.get(entry.id())
                            .add("it could not be read, possibly because of a temporary error: raftkvctl"
                                    + " backup verify " + entry.id());
                    waiting.add(entry.id());
                }
            }
            boolean grown = true;
            while (grown) {
                grown = false;
                for (CatalogueEntry entry : entries) {
                    if (waiting.contains(entry.parent()) && waiting.add(entry.id())) {
                        reasons.get(entry.id())
                                .add("depends on " + entry.parent() + ", which may become available again");
                        grown = true;
                    }
                }
            }
        }

        /** A restore of a backup needs all that it continues. */
        private static void keepAncestors(List<CatalogueEntry> entries, Map<String, List<String>> reasons) {
            Map<String, CatalogueEntry> byId = new LinkedHashMap<>();
            entries.forEach(entry -> byId.put(entry.id(), entry));
            for (CatalogueEntry entry : newestFirst(entries)) {
                if (reasons.get(entry.id()).isEmpty()) {
                    continue;
                }
                Set<String> seen = new HashSet<>();
                CatalogueEntry child = entry;
                while (child.parent() != null && byId.containsKey(child.parent()) && seen.add(child.parent())) {
                    String because = "needed by " + child.id();
                    List<String> ofParent = reasons.get(child.parent());
                    if (!ofParent.contains(because)) {
                        ofParent.add(because);
                    }
                    child = byId.get(child.parent());
                }
            }
        }

        private static Decision decision(CatalogueEntry entry, List<String> reasons) {
            if (!reasons.isEmpty()) {
                return new Decision(entry, true, reasons);
            }
            boolean bad = entry.verification() != null && !entry.verification().good();
            return new Decision(
                    entry,
                    false,
                    List.of(bad ? "it is corrupt: " + entry.verification().problem() : "no retention rule matches"));
        }
    }
}
