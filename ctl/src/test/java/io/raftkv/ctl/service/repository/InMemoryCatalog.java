package io.raftkv.ctl.service.repository;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** A repository's catalog and successions without any files, for simulations. */
public final class InMemoryCatalog {
    private final List<CatalogEntry> entries = new ArrayList<>();
    private List<Succession> successions = List.of();

    public void add(CatalogEntry entry) {
        entries.add(entry);
    }

    public List<CatalogEntry> entries() {
        return List.copyOf(entries);
    }

    public BranchTree tree() {
        return BranchTree.of(entries, successions);
    }

    public BackupSelector selector(Optional<HistoryPoint> live) {
        return new BackupSelector(tree(), entries(), live, "main");
    }

    public void update(UnaryOperator<BranchTree> change) {
        successions = change.apply(tree()).successions();
    }

    public void prune(BackupRetentionPolicy policy, Optional<HistoryPoint> live) {
        delete(RetentionEvaluator.evaluate(
                entries(), entries(), RetentionEvaluator.histories(tree(), live), policy, Map.of()));
    }

    public void pruneMerged() {
        delete(RetentionEvaluator.evaluateMerges(entries(), entries(), tree().histories(), Duration.ZERO, Map.of()));
    }

    private void delete(List<RetentionDecision> decisions) {
        decisions.stream()
                .filter(decision -> !decision.kept())
                .map(RetentionDecision::entry)
                .forEach(entries::remove);
    }

    /** Returns a copy whose entries have been changed. */
    public InMemoryCatalog map(UnaryOperator<CatalogEntry> change) {
        InMemoryCatalog copy = new InMemoryCatalog();
        entries.stream().map(change).forEach(copy::add);
        copy.successions = successions;
        return copy;
    }

    /** Returns the IDs of the backups that pruning would keep. */
    public List<String> kept(BackupRetentionPolicy policy, Optional<HistoryPoint> live, Instant now) {
        return RetentionEvaluator.evaluate(
                        entries(),
                        entries(),
                        RetentionEvaluator.histories(tree(), live),
                        policy,
                        RetentionEvaluator.finalBackups(entries(), now))
                .stream()
                .filter(RetentionDecision::kept)
                .map(decision -> decision.entry().id())
                .toList();
    }
}
