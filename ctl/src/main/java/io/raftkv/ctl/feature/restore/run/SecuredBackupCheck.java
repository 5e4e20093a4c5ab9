package io.raftkv.ctl.feature.restore.run;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.feature.restore.epoch.OfflineTokens;
import io.raftkv.snapshot.SnapshotMember;
import java.util.List;

/**
 * Refuses to restore a secured cluster's backup into an unsecured cluster. A backup records no configuration, so the
 * plan checks the members' URLs, and the unpacked data is checked for tokens before any node is stopped.
 */
final class SecuredBackupCheck {
    private SecuredBackupCheck() {}

    static void requireNoTls(List<SnapshotMember> members) {
        if (members.stream().anyMatch(member -> member.http().startsWith("https:"))) {
            throw refusal();
        }
    }

    /** The origins also count, because a new cluster ID hides the tokens. */
    static void requireNoTokens(OfflineTokens unpacked) {
        if (unpacked.read().stream()
                .map(OfflineTokens.Export::list)
                .anyMatch(list -> !list.tokens().isEmpty() || !list.origins().isEmpty())) {
            throw refusal();
        }
    }

    private static CtlException refusal() {
        return Hazard.UNSECURED.refusal(
                "the backup is from a secured cluster, but this cluster would serve its data without a token",
                "secure this cluster first: raftkvctl access enable");
    }
}
