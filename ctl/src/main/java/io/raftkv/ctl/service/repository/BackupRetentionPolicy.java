package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.util.Check;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.IsoFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The number of backups that each retention rule keeps. The rules for hours, days, ISO weeks and months, all in UTC,
 * keep the newest backup of each period. Periods without a backup do not count.
 */
public record BackupRetentionPolicy(int last, int hourly, int daily, int weekly, int monthly) {
    public BackupRetentionPolicy {
        Check.argument(
                last >= 0 && hourly >= 0 && daily >= 0 && weekly >= 0 && monthly >= 0,
                "the number of backups to keep must not be negative");
        Check.argument(
                (long) last + hourly + daily + weekly + monthly > 0,
                "no retention rule was specified, which would delete everything");
    }

    /** A retention rule, which groups backups into buckets named after their period. */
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

        String bucket(CatalogEntry entry) {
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

        /** The last few archives of continuous backup span only seconds, so {@link #LAST} does not count them. */
        boolean counts(CatalogEntry entry) {
            return this != LAST || entry.mergeLevel() == null;
        }

        /** Returns whether all continuous backup since this rule's oldest period is kept as well. */
        boolean keepsWindow() {
            return this == LAST || this == HOURLY || this == DAILY;
        }

        String label() {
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

    /** Formats the policy for the plan, such as {@code last 3, daily 7}. */
    public String describe() {
        List<String> describe = new ArrayList<>();
        for (Rule rule : Rule.values()) {
            if (count(rule) > 0) {
                describe.add(rule.label() + " " + count(rule));
            }
        }
        return String.join(", ", describe);
    }
}
