package io.raftkv.ctl.feature.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.ReportedSetting;
import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.credentials.DesiredTlsSettings;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.credentials.SecurityStage;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applies each phase (one rolling restart) of a migration to a configuration file, and parses it as the agent does. The
 * stages are OPEN, ABLE (accepts TLS), CHANGING (also uses TLS) and CLOSED (requires TLS and tokens).
 */
final class AccessMigrationPhaseTest {
    private static final DesiredTlsSettings FILES =
            new DesiredTlsSettings("/tls/node.pem", "/tls/ca.pem", "member.raftkv");
    private static final String UNSECURED_CONFIG = """
            server:
              advertise_http: http://node2:8080   # behind NAT
            raft:
              enabled: true
              join_addr:
                - http://node1:8080/cluster/join
                - node3:8080
            """;

    /** Returns every on/off combination of TLS for clients, TLS for Raft, and authentication. */
    static Stream<SecurityMode> startingPoints() {
        List<SecurityStage> ends = List.of(SecurityStage.OPEN, SecurityStage.CLOSED);
        return ends.stream()
                .flatMap(http -> ends.stream()
                        .flatMap(raft -> ends.stream().map(tokens -> new SecurityMode(http, raft, tokens))));
    }

    @ParameterizedTest
    @MethodSource("startingPoints")
    void shouldSecureClusterWithoutWeakeningProtectionOrSkippingAStage(SecurityMode start) {
        String text = ConfigEdit.apply("f", UNSECURED_CONFIG, SecurityMode.UNSECURED.editsTo(start, FILES));
        for (AccessMigrationPhase rolloutPhase : AccessMigrationPhase.toEnable(List.of(start, start, start), true)) {
            SecurityMode before = member(text).securityMode();
            text = after(rolloutPhase, text);
            SecurityMode now = member(text).securityMode();

            assertThat(now.tokens()).isGreaterThanOrEqualTo(before.tokens());
            assertThat(now.http().compareTo(before.http())).isBetween(0, 1);
            assertThat(now.raft().compareTo(before.raft())).isBetween(0, 1);
        }
        assertThat(member(text).securityMode()).isEqualTo(SecurityMode.SECURED);
        assertThat(text).doesNotContain("plain", "anonymous");
    }

    @Test
    void shouldSwitchMemberUrlsOnlyWhileAllNodesAcceptBothSchemes() {
        List<AccessMigrationPhase> phases = new ArrayList<>(
                AccessMigrationPhase.toEnable(List.of(SecurityMode.UNSECURED, SecurityMode.UNSECURED), true));
        phases.addAll(AccessMigrationPhase.toDisable(List.of(SecurityMode.SECURED, SecurityMode.SECURED)));
        List<String> urls = new ArrayList<>();
        String text = UNSECURED_CONFIG;
        for (AccessMigrationPhase rolloutPhase : phases) {
            text = after(rolloutPhase, text);
            urls.add(member(text).config().value("raft.join_addr").orElseThrow());
        }

        String plain = "http://node1:8080/cluster/join, node3:8080";
        String secure = plain.replace("http:", "https:");
        assertThat(urls).containsExactly(plain, secure, secure, secure, plain, plain);
        assertThat(text)
                .contains("advertise_http: http://node2:8080   # behind NAT")
                .doesNotContain(".pem");
        assertThat(member(text).securityMode()).isEqualTo(SecurityMode.UNSECURED);
    }

    @Test
    void shouldResumeFromLeastMigratedNode() {
        SecurityMode able = SecurityMode.UNSECURED.tightenedTo(SecurityStage.ABLE, true);

        assertThat(AccessMigrationPhase.toEnable(List.of(able, SecurityMode.UNSECURED), true))
                .hasSize(3);
        assertThat(AccessMigrationPhase.toEnable(List.of(able, able), true))
                .extracting(AccessMigrationPhase::stage)
                .containsExactly(SecurityStage.CHANGING, SecurityStage.CLOSED);
        assertThat(AccessMigrationPhase.toDisable(List.of(able, SecurityMode.UNSECURED)))
                .extracting(AccessMigrationPhase::stage)
                .containsExactly(SecurityStage.OPEN);
        assertThat(AccessMigrationPhase.toEnable(List.of(SecurityMode.SECURED), true))
                .isEmpty();
    }

    @Test
    void shouldEnableOnlyAuthenticationIfTlsIsNotRequested() {
        String text = UNSECURED_CONFIG;
        for (AccessMigrationPhase rolloutPhase :
                AccessMigrationPhase.toEnable(List.of(SecurityMode.UNSECURED, SecurityMode.UNSECURED), false)) {
            text = after(rolloutPhase, text);
        }

        assertThat(text).isEqualTo(UNSECURED_CONFIG + "auth:\n  enabled: true\n");
    }

    @Test
    void shouldKeepASecuredNodeReachableFromTheFirstPhaseOfDisabling() {
        String text = ConfigEdit.apply(
                "f",
                UNSECURED_CONFIG + "etcd:\n  addr: ':2479'\n",
                SecurityMode.UNSECURED.editsTo(SecurityMode.SECURED, FILES));

        text = after(
                AccessMigrationPhase.toDisable(List.of(SecurityMode.SECURED)).get(0), text);

        assertThat(addresses(text)).containsExactly("0.0.0.0:8080", "0.0.0.0:7000", "0.0.0.0:2479");
    }

    @Test
    void shouldNeverOpenAPortOnLoopbackThatDoesNotAuthenticate() {
        for (boolean withTls : List.of(true, false)) {
            String text = UNSECURED_CONFIG;
            for (AccessMigrationPhase phase : AccessMigrationPhase.toEnable(List.of(SecurityMode.UNSECURED), withTls)) {
                text = after(phase, text);
                assertThat(addresses(text)).containsExactly(":8080", ":7000");
            }
        }
    }

    @Test
    void shouldKeepARaftPortWithoutTlsReachableThroughTheUpgradeOfAReleasedAgent() {
        MemberSecurity released = new MemberSecurity(
                "node2", "1.6.0", null, member(UNSECURED_CONFIG).config());
        AccessMigrationPhase plain = new AccessMigrationPhase(true, false, SecurityStage.CHANGING);

        String text = ConfigEdit.apply("f", UNSECURED_CONFIG, plain.edits(released, released.securityMode(), FILES));

        assertThat(addresses(text)).containsExactly("0.0.0.0:8080", "0.0.0.0:7000");
    }

    private static List<String> addresses(String text) {
        return Stream.of("server.http_addr", "raft.raft_addr", "etcd.addr")
                .flatMap(key -> member(text).config().value(key).stream())
                .toList();
    }

    @Test
    void shouldReportEnvironmentVariableThatOverridesConfigFile() {
        ReportedSetting variable =
                new ReportedSetting("auth.enabled", "false", "environment", "RAFTKV_AUTH__ENABLED", false);
        MemberSecurity member = new MemberSecurity(
                "node2", "2.0.0", null, new ConfigResponse("node2", "f", List.of(variable), List.of()));

        assertThatThrownBy(() -> new AccessMigrationPhase(true, true, SecurityStage.ABLE)
                        .edits(member, member.securityMode(), FILES))
                .hasMessageContaining("node2 reads auth.enabled from RAFTKV_AUTH__ENABLED");
    }

    private static String after(AccessMigrationPhase rolloutPhase, String text) {
        MemberSecurity member = member(text);
        return ConfigEdit.apply("f", text, rolloutPhase.edits(member, member.securityMode(), FILES));
    }

    private static MemberSecurity member(String text) {
        List<ReportedSetting> settings = ConfigFile.read("f", new StringReader(text)).settings().stream()
                .map(each -> new ReportedSetting(
                        each.key(),
                        each.value().orElse(null),
                        each.source().name().toLowerCase(Locale.ROOT),
                        each.origin(),
                        false))
                .toList();
        return new MemberSecurity("node2", "2.0.0", null, new ConfigResponse("node2", "f", settings, List.of()));
    }
}
