package io.raftkv.ctl.feature.revisions;

import io.raftkv.api.kv.RevisionSettings;
import io.raftkv.command.Command.EnableHistory;
import io.raftkv.ctl.base.client.RevisionsClient;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.cli.SetupCommand;
import io.raftkv.ctl.service.revisions.RevisionHistoryEnabler;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl revisions enable}. */
@Command(
        name = "enable",
        description = {
            "Keep overwritten and deleted values for a limited time.",
            "No restart is needed. The history cannot be disabled again. To change a limit, repeat the command with that option.",
            "Exits with code 9 if an operation holds the operation lease."
        },
        footer = {"raftkvctl revisions enable --dry-run", "raftkvctl revisions enable --max-age 24h --max-size 4GiB"})
final class RevisionsEnableCommand extends SetupCommand {
    @Option(
            names = "--max-age",
            paramLabel = "DURATION",
            description = "Prune older changes (default: the current limit, initially 1h).")
    private String maxAge;

    @Option(
            names = "--max-size",
            paramLabel = "SIZE",
            description = "Prune the oldest changes above this size (default: the current limit, initially 1GiB).")
    private String maxSize;

    @Option(
            names = "--revision-above",
            paramLabel = "REVISION",
            description = "Make all later revisions exceed this number, such as etcd's last revision in a migration.")
    private Long revisionAbove;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        RevisionSettings settings = settings();
        RevisionsClient client = new RevisionsClient(invocation.client());
        RevisionHistoryEnabler enabler = new RevisionHistoryEnabler(client, settings);
        Optional<Plan> plan = enabler.plan(invocation.clusterProbe().collect());
        if (plan.isEmpty()) {
            invocation.info("nothing to change");
            return Change.none(invocation, RevisionsStatusCommand.report(client));
        }
        return Change.of(invocation, plan.get(), Consent.IRREVERSIBLE, () -> {
            enabler.enable();
            return RevisionsStatusCommand.report(client);
        });
    }

    private RevisionSettings settings() {
        Long ageMillis = maxAge == null
                ? null
                : OptionValueParser.parse(
                        "--max-age", () -> HumanDuration.parse(maxAge).toMillis());
        Long sizeBytes = maxSize == null ? null : OptionValueParser.parse("--max-size", () -> HumanSize.parse(maxSize));
        requireBetween(
                "--max-age",
                ageMillis,
                RevisionSettings.MAX_AGE_MIN.toMillis(),
                RevisionSettings.MAX_AGE_MAX.toMillis(),
                millis -> HumanDuration.format(Duration.ofMillis(millis)));
        requireBetween(
                "--max-size",
                sizeBytes,
                RevisionSettings.MAX_BYTES_MIN,
                RevisionSettings.MAX_BYTES_MAX,
                HumanSize::format);
        requireBetween("--revision-above", revisionAbove, 0, EnableHistory.REVISION_ABOVE_MAX, Long::toString);
        return new RevisionSettings(ageMillis, sizeBytes, revisionAbove, null);
    }

    private static void requireBetween(String option, Long value, long min, long max, LongFunction<String> format) {
        if (value != null && (value < min || value > max)) {
            throw CtlException.usage(option + " must be from " + format.apply(min) + " to " + format.apply(max));
        }
    }
}
