package io.raftkv.ctl.feature.access;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.node.ReportedSetting;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.config.ListenAddresses;
import io.raftkv.ctl.service.credentials.DesiredTlsSettings;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.credentials.SecurityStage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * One rolling restart of an access migration, which moves all nodes to the next stage.
 *
 * @param closing true when enabling security, false when disabling it
 * @param withTls whether enabling security includes TLS
 */
record AccessMigrationPhase(boolean closing, boolean withTls, SecurityStage stage) {
    /** The configuration keys that contain member URLs. */
    private static final List<String> URL_KEYS =
            List.of("server.advertise_http", "raft.join_addr", "raft.initial_members");

    /** Returns the phases still needed to secure these nodes, in order. */
    static List<AccessMigrationPhase> toEnable(List<SecurityMode> nodes, boolean withTls) {
        return needed(
                nodes,
                Stream.of(SecurityStage.ABLE, SecurityStage.CHANGING, SecurityStage.CLOSED)
                        .map(stage -> new AccessMigrationPhase(true, withTls, stage)));
    }

    static List<AccessMigrationPhase> toDisable(List<SecurityMode> nodes) {
        return needed(
                nodes,
                Stream.of(SecurityStage.CHANGING, SecurityStage.ABLE, SecurityStage.OPEN)
                        .map(stage -> new AccessMigrationPhase(false, true, stage)));
    }

    /**
     * Returns the phases that change at least one node. A single node has no peers, so it skips
     * {@link SecurityStage#ABLE}.
     */
    private static List<AccessMigrationPhase> needed(List<SecurityMode> nodes, Stream<AccessMigrationPhase> all) {
        List<AccessMigrationPhase> phases = new ArrayList<>();
        List<SecurityMode> current = nodes;
        for (AccessMigrationPhase phase : all.filter(each -> nodes.size() > 1 || each.stage != SecurityStage.ABLE)
                .toList()) {
            List<SecurityMode> next = current.stream().map(phase::applyTo).toList();
            if (!next.equals(current)) {
                phases.add(phase);
            }
            current = next;
        }
        return phases;
    }

    SecurityMode applyTo(SecurityMode current) {
        return closing ? current.tightenedTo(stage, withTls) : current.relaxedTo(stage);
    }

    /** Describes how this phase changes a node's behavior. */
    String description() {
        String protection = withTls ? "TLS and tokens" : "tokens";
        return switch (stage) {
            case OPEN -> "disable TLS and authentication";
            case ABLE -> closing ? "accept " + protection : "connect to the other members without TLS";
            case CHANGING ->
                closing ? "use " + protection + " without requiring them" : "accept clients without TLS or a token";
            case CLOSED -> "require " + protection;
        };
    }

    /** Returns this phase's part of the journaled step names, which must never be reworded. */
    String stepName() {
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
     * Returns the configuration edits that this phase makes on a member.
     *
     * @param current the member's mode before this phase, which may assume phases that have not run yet
     * @throws CtlException if one of the settings is overridden outside the member's configuration file
     */
    List<ConfigEdit> edits(MemberSecurity member, SecurityMode current, DesiredTlsSettings files) {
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
        // With TLS, every port authenticates after the last phase, and until then stays where it is.
        if (!closing || !withTls) {
            edits.addAll(ListenAddresses.keepReachable(
                    member.config()::value,
                    member.securityMode().editsTo(next, files),
                    ListenAddresses.onLoopback(member.version(), member.config()::value)));
        }
        edits.forEach(edit -> member.setting(edit.key()).ifPresent(setting -> requireInFile(member, setting)));
        return edits;
    }

    private static void requireInFile(MemberSecurity member, ReportedSetting setting) {
        if (!List.of("default", "file").contains(setting.source())) {
            throw CtlException.refused(
                    member.id() + " reads " + setting.key() + " from " + setting.origin()
                            + ", which overrides its configuration file",
                    command(
                            "move that setting into its configuration file, then: raftkvctl node restart %s",
                            member.id()));
        }
    }
}
