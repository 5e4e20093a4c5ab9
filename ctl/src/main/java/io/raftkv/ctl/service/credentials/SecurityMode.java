package io.raftkv.ctl.service.credentials;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.service.config.ConfigEdit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A node's configured TLS and authentication stages. The three stages change independently and in one direction only,
 * so existing protection stays on while a cluster is being secured.
 *
 * @param http the HTTP port's TLS stage
 * @param raft the Raft port's TLS stage, or {@code null} if the node has no Raft port
 * @param tokens the authentication stage; never {@link SecurityStage#ABLE}, because a node that accepts tokens also
 *     sends its own
 */
public record SecurityMode(SecurityStage http, SecurityStage raft, SecurityStage tokens) {
    public static final SecurityMode UNSECURED =
            new SecurityMode(SecurityStage.OPEN, SecurityStage.OPEN, SecurityStage.OPEN);
    public static final SecurityMode SECURED =
            new SecurityMode(SecurityStage.CLOSED, SecurityStage.CLOSED, SecurityStage.CLOSED);

    public static final String ANONYMOUS = "auth.anonymous";
    private static final String AUTH = "auth.enabled";
    private static final String HTTP = "tls.";
    private static final String RAFT = "raft.tls.";

    public SecurityMode {
        tokens = tokens == SecurityStage.ABLE ? SecurityStage.CHANGING : tokens;
    }

    public static SecurityMode of(ConfigResponse config) {
        SecurityStage tokens = SecurityStage.OPEN;
        if (hasValue(config, AUTH, "true")) {
            tokens = hasValue(config, ANONYMOUS, "admin") ? SecurityStage.CHANGING : SecurityStage.CLOSED;
        }
        return new SecurityMode(
                port(config, HTTP), hasValue(config, "raft.enabled", "true") ? port(config, RAFT) : null, tokens);
    }

    private static SecurityStage port(ConfigResponse config, String section) {
        if (!hasValue(config, section + "enabled", "true")) {
            return SecurityStage.OPEN;
        }
        if (hasValue(config, section + "plain", "used")) {
            return SecurityStage.ABLE;
        }
        return hasValue(config, section + "plain", "accepted") ? SecurityStage.CHANGING : SecurityStage.CLOSED;
    }

    private static boolean hasValue(ConfigResponse config, String key, String value) {
        return config.value(key).equals(Optional.of(value));
    }

    /**
     * Returns this mode raised to at least the given stage.
     *
     * @param withTls whether the ports' TLS stages are raised too
     */
    public SecurityMode tightenedTo(SecurityStage stage, boolean withTls) {
        return withStages(port -> withTls ? port.atLeast(stage) : port, tokens.atLeast(stage));
    }

    public SecurityMode relaxedTo(SecurityStage stage) {
        return withStages(port -> port.atMost(stage), tokens.atMost(stage));
    }

    private SecurityMode withStages(UnaryOperator<SecurityStage> port, SecurityStage newTokens) {
        return new SecurityMode(port.apply(http), raft == null ? null : port.apply(raft), newTokens);
    }

    public Stream<SecurityStage> ports() {
        return raft == null ? Stream.of(http) : Stream.of(http, raft);
    }

    public Stream<SecurityStage> stages() {
        return Stream.concat(ports(), Stream.of(tokens));
    }

    /** Returns whether the node serves clients that the final phase of securing the cluster would reject. */
    @JsonIgnore
    public boolean isLenient() {
        return http == SecurityStage.ABLE || http == SecurityStage.CHANGING || tokens == SecurityStage.CHANGING;
    }

    /** Returns the scheme of the node's advertised URL. */
    public String scheme() {
        return http.isBefore(SecurityStage.CHANGING) ? "http" : "https";
    }

    /**
     * Returns the configuration edits that change this mode to {@code next}, excluding URL changes.
     *
     * @param files ignored unless TLS is being enabled
     */
    public List<ConfigEdit> editsTo(SecurityMode next, DesiredTlsSettings files) {
        List<ConfigEdit> edits = new ArrayList<>(portEdits(HTTP, http, next.http, files));
        if (raft != null) {
            edits.addAll(portEdits(RAFT, raft, next.raft, files));
        }
        if ((tokens == SecurityStage.OPEN) != (next.tokens == SecurityStage.OPEN)) {
            edits.add(new ConfigEdit(AUTH, String.valueOf(tokens == SecurityStage.OPEN)));
        }
        if ((tokens == SecurityStage.CHANGING) != (next.tokens == SecurityStage.CHANGING)) {
            edits.add(new ConfigEdit(ANONYMOUS, next.tokens == SecurityStage.CHANGING ? "admin" : null));
        }
        return edits;
    }

    private static List<ConfigEdit> portEdits(
            String section, SecurityStage current, SecurityStage next, DesiredTlsSettings files) {
        List<ConfigEdit> edits = new ArrayList<>();
        if (current == SecurityStage.OPEN && next != SecurityStage.OPEN) {
            edits.add(new ConfigEdit(section + "enabled", "true"));
            edits.add(new ConfigEdit(section + "certificate", files.own()));
            edits.add(new ConfigEdit(section + "key", files.own()));
            edits.add(new ConfigEdit(section + "ca", files.ca()));
            if (section.equals(RAFT)) {
                edits.add(new ConfigEdit(section + "peer_name", files.peerName()));
            }
        } else if (current != SecurityStage.OPEN && next == SecurityStage.OPEN) {
            edits.add(new ConfigEdit(section + "enabled", "false"));
            Stream.of("certificate", "key", "ca", section.equals(RAFT) ? "peer_name" : "client_auth")
                    .forEach(key -> edits.add(new ConfigEdit(section + key, null)));
        }
        if (!plain(current).equals(plain(next))) {
            edits.add(new ConfigEdit(section + "plain", plain(next).orElse(null)));
        }
        return edits;
    }

    private static Optional<String> plain(SecurityStage port) {
        return switch (port) {
            case ABLE -> Optional.of("used");
            case CHANGING -> Optional.of("accepted");
            case OPEN, CLOSED -> Optional.empty();
        };
    }
}
