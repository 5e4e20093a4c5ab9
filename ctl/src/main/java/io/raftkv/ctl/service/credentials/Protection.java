package io.raftkv.ctl.service.credentials;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.service.config.ConfigEdit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * How far one node is closed, as its configuration says. The three parts move by themselves, and each in one direction only: so
 * what a node refuses today, it refuses all the way.
 *
 * @param http TLS of the HTTP port
 * @param raft TLS of the Raft port; {@code null} for a node without one
 * @param tokens never {@link Stage#ABLE}: a node that knows tokens also sends its own
 */
public record Protection(Stage http, Stage raft, Stage tokens) {
    public static final Protection OPEN = new Protection(Stage.OPEN, Stage.OPEN, Stage.OPEN);
    public static final Protection CLOSED = new Protection(Stage.CLOSED, Stage.CLOSED, Stage.CLOSED);

    public static final String ANONYMOUS = "auth.anonymous";
    private static final String AUTH = "auth.enabled";
    private static final String HTTP = "tls.";
    private static final String RAFT = "raft.tls.";

    public Protection {
        tokens = tokens == Stage.ABLE ? Stage.CHANGING : tokens;
    }

    public static Protection of(ConfigResponse config) {
        Stage tokens = Stage.OPEN;
        if (is(config, AUTH, "true")) {
            tokens = is(config, ANONYMOUS, "admin") ? Stage.CHANGING : Stage.CLOSED;
        }
        return new Protection(
                port(config, HTTP), is(config, "raft.enabled", "true") ? port(config, RAFT) : null, tokens);
    }

    private static Stage port(ConfigResponse config, String section) {
        if (!is(config, section + "enabled", "true")) {
            return Stage.OPEN;
        }
        if (is(config, section + "plain", "used")) {
            return Stage.ABLE;
        }
        return is(config, section + "plain", "accepted") ? Stage.CHANGING : Stage.CLOSED;
    }

    private static boolean is(ConfigResponse config, String key, String value) {
        return config.value(key).equals(Optional.of(value));
    }

    /** @param withTls whether the ports move too */
    public Protection closedTo(Stage stage, boolean withTls) {
        return moved(port -> withTls ? port.atLeast(stage) : port, tokens.atLeast(stage));
    }

    public Protection openedTo(Stage stage) {
        return moved(port -> port.atMost(stage), tokens.atMost(stage));
    }

    private Protection moved(UnaryOperator<Stage> port, Stage newTokens) {
        return new Protection(port.apply(http), raft == null ? null : port.apply(raft), newTokens);
    }

    public Stream<Stage> ports() {
        return raft == null ? Stream.of(http) : Stream.of(http, raft);
    }

    public Stream<Stage> parts() {
        return Stream.concat(ports(), Stream.of(tokens));
    }

    /** Whether it serves clients that the last round of closing would refuse. */
    public boolean isLenient() {
        return http == Stage.ABLE || http == Stage.CHANGING || tokens == Stage.CHANGING;
    }

    /** The scheme of the URL under which it wants to be called. */
    public String scheme() {
        return http.isBefore(Stage.CHANGING) ? "http" : "https";
    }

    /** What makes that of this, except for URLs. @param files not looked at where no TLS is switched on */
    public List<ConfigEdit> editsTo(Protection next, NodeTlsSettings files) {
        List<ConfigEdit> edits = new ArrayList<>(portEdits(HTTP, http, next.http, files));
        if (raft != null) {
            edits.addAll(portEdits(RAFT, raft, next.raft, files));
        }
        if ((tokens == Stage.OPEN) != (next.tokens == Stage.OPEN)) {
            edits.add(new ConfigEdit(AUTH, String.valueOf(tokens == Stage.OPEN)));
        }
        if ((tokens == Stage.CHANGING) != (next.tokens == Stage.CHANGING)) {
            edits.add(new ConfigEdit(ANONYMOUS, next.tokens == Stage.CHANGING ? "admin" : null));
        }
        return edits;
    }

    private static List<ConfigEdit> portEdits(String section, Stage now, Stage next, NodeTlsSettings files) {
        List<ConfigEdit> edits = new ArrayList<>();
        if (now == Stage.OPEN && next != Stage.OPEN) {
            edits.add(new ConfigEdit(section + "enabled", "true"));
            edits.add(new ConfigEdit(section + "certificate", files.own()));
            edits.add(new ConfigEdit(section + "key", files.own()));
            edits.add(new ConfigEdit(section + "ca", files.ca()));
            if (section.equals(RAFT)) {
                edits.add(new ConfigEdit(section + "peer_name", files.peerName()));
            }
        } else if (now != Stage.OPEN && next == Stage.OPEN) {
            edits.add(new ConfigEdit(section + "enabled", "false"));
            Stream.of("certificate", "key", "ca", section.equals(RAFT) ? "peer_name" : "client_auth")
                    .forEach(key -> edits.add(new ConfigEdit(section + key, null)));
        }
        if (!plain(now).equals(plain(next))) {
            edits.add(new ConfigEdit(section + "plain", plain(next).orElse(null)));
        }
        return edits;
    }

    private static Optional<String> plain(Stage port) {
        return switch (port) {
            case ABLE -> Optional.of("used");
            case CHANGING -> Optional.of("accepted");
            case OPEN, CLOSED -> Optional.empty();
        };
    }
}
