package io.raftkv.ctl.feature.access;

import io.raftkv.api.ExitCode;
import io.raftkv.api.node.ReportedSetting;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.credentials.NodeTlsSettings;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.credentials.SecurityStage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * One move of all nodes to the next stage.
 *
 * @param closing or else opening
 * @param withTls whether closing includes TLS
 */
record RolloutPhase(boolean closing, boolean withTls, SecurityStage stage) {
    /** The keys that hold URLs of members. */
    private static final List<String> URL_KEYS = List.of("server.advertise_http", "raft.join_addr");

    /** Those that have something to do, in their order. */
    static List<RolloutPhase> toEnable(List<SecurityMode> nodes, boolean withTls) {
        return needed(
                nodes,
                Stream.of(SecurityStage.ABLE, SecurityStage.CHANGING, SecurityStage.CLOSED)
                        .map(stage -> new RolloutPhase(true, withTls, stage)));
    }

    static List<RolloutPhase> toDisable(List<SecurityMode> nodes) {
        return needed(
                nodes,
                Stream.of(SecurityStage.CHANGING, SecurityStage.ABLE, SecurityStage.OPEN)
                        .map(stage -> new RolloutPhase(false, true, stage)));
    }

    /** A single node calls no members, so it leaves out the stage that is there for them. */
    private static List<RolloutPhase> needed(List<SecurityMode> nodes, Stream<RolloutPhase> all) {
        List<RolloutPhase> phases = new ArrayList<>();
        List<SecurityMode> current = nodes;
        for (RolloutPhase rolloutPhase : all.filter(each -> nodes.size() > 1 || each.stage != SecurityStage.ABLE)
                .toList()) {
            List<SecurityMode> next =
                    current.stream().map(rolloutPhase::applyTo).toList();
            if (!next.equals(current)) {
                phases.add(rolloutPhase);
            }
            current = next;
        }
        return phases;
    }

    SecurityMode applyTo(SecurityMode current) {
        return closing ? current.tightenedTo(stage, withTls) : current.relaxedTo(stage);
    }

    /** What a node does afterwards that it did not do before. */
    String description() {
        return switch (stage) {
            case OPEN -> "switch TLS and tokens off";
            case ABLE ->
                !closing
                        ? "call the other members without TLS"
                        : withTls ? "take TLS and tokens too" : "take tokens too";
            case CHANGING ->
                closing
                        ? withTls ? "use TLS and tokens, but demand neither" : "take tokens too"
                        : "serve clients without TLS or a token too";
            case CLOSED -> withTls ? "refuse clients without TLS or a token" : "refuse clients without a token";
        };
    }

    /**
     * @param current of the member, perhaps after rounds that are still to come
     * @throws CtlException if one of the settings does not come from the member's file
     */
    List<ConfigEdit> edits(MemberSecurity member, SecurityMode current, NodeTlsSettings files) {
        SecurityMode next = applyTo(current);
        List<ConfigEdit> edits = new ArrayList<>(current.editsTo(next, files));
        if (!current.scheme().equals(next.scheme())) {
            for (String key : URL_KEYS) {
                member.setting(key)
                        .filter(setting -> !setting.source().equals("default"))
                        .map(ReportedSetting::value)
                        .ifPresent(urls -> {
                            String changed =
                                    urls.replaceAll("(?i)\\b" + current.scheme() + "://", next.scheme() + "://");
                            if (!changed.equals(urls)) {
                                edits.add(new ConfigEdit(key, changed));
                            }
                        });
            }
        }
        edits.forEach(edit -> member.setting(edit.key()).ifPresent(setting -> requireInFile(member, setting)));
        return edits;
    }

    private static void requireInFile(MemberSecurity member, ReportedSetting setting) {
        if (!List.of("default", "file").contains(setting.source())) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    member.id() + " reads " + setting.key() + " from " + setting.origin()
                            + ", which overrides its configuration file",
                    "move that setting into its configuration file, then: raftkvctl node restart " + member.id());
        }
    }
}
