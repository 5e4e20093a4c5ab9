package io.raftkv.ctl.feature.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.ReportedSetting;
import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.credentials.NodeTlsSettings;
import io.raftkv.ctl.service.credentials.Protection;
import io.raftkv.ctl.service.credentials.Stage;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The rounds, applied to the text of a configuration and read back by the agent's own reader. */
final class RoundTest {
    private static final NodeTlsSettings FILES = new NodeTlsSettings("/tls/node.pem", "/tls/ca.pem", "member.raftkv");
    private static final String OPEN = """
            server:
              advertise_http: http://node2:8080   # behind NAT
            raft:
              enabled: true
              join_addr:
                - http://node1:8080/cluster/join
                - node3:8080
            """;

    /** Each part by itself is off or on. */
    static Stream<Protection> startingPoints() {
        List<Stage> ends = List.of(Stage.OPEN, Stage.CLOSED);
        return ends.stream()
                .flatMap(http ->
                        ends.stream().flatMap(raft -> ends.stream().map(tokens -> new Protection(http, raft, tokens))));
    }

    @ParameterizedTest
    @MethodSource("startingPoints")
    void shouldCloseWithoutEverTakingMoreAndWithoutSkippingAStage(Protection start) {
        String text = ConfigEdit.apply("f", OPEN, Protection.OPEN.editsTo(start, FILES));
        for (Round round : Round.toClose(List.of(start, start, start), true)) {
            Protection before = member(text).protection();
            text = after(round, text);
            Protection now = member(text).protection();

            assertThat(now.tokens()).isGreaterThanOrEqualTo(before.tokens());
            assertThat(now.http().compareTo(before.http())).isBetween(0, 1);
            assertThat(now.raft().compareTo(before.raft())).isBetween(0, 1);
        }
        assertThat(member(text).protection()).isEqualTo(Protection.CLOSED);
        assertThat(text).doesNotContain("plain", "anonymous");
    }

    @Test
    void shouldChangeTheUrlsOfMembersOnlyWhileAllTakeBothAndBack() {
        List<Round> rounds = new ArrayList<>(Round.toClose(List.of(Protection.OPEN, Protection.OPEN), true));
        rounds.addAll(Round.toOpen(List.of(Protection.CLOSED, Protection.CLOSED)));
        List<String> urls = new ArrayList<>();
        String text = OPEN;
        for (Round round : rounds) {
            text = after(round, text);
            urls.add(member(text).config().value("raft.join_addr").orElseThrow());
        }

        String plain = "http://node1:8080/cluster/join, node3:8080";
        String secure = plain.replace("http:", "https:");
        assertThat(urls).containsExactly(plain, secure, secure, secure, plain, plain);
        assertThat(text)
                .contains("advertise_http: http://node2:8080   # behind NAT")
                .doesNotContain(".pem");
        assertThat(member(text).protection()).isEqualTo(Protection.OPEN);
    }

    @Test
    void shouldGoOnFromTheNodeThatIsFurthestBehind() {
        Protection able = Protection.OPEN.closedTo(Stage.ABLE, true);

        assertThat(Round.toClose(List.of(able, Protection.OPEN), true)).hasSize(3);
        assertThat(Round.toClose(List.of(able, able), true))
                .extracting(Round::stage)
                .containsExactly(Stage.CHANGING, Stage.CLOSED);
        assertThat(Round.toOpen(List.of(able, Protection.OPEN)))
                .extracting(Round::stage)
                .containsExactly(Stage.OPEN);
        assertThat(Round.toClose(List.of(Protection.CLOSED), true)).isEmpty();
    }

    @Test
    void shouldLeaveThePortsAloneWithoutTls() {
        String text = OPEN;
        for (Round round : Round.toClose(List.of(Protection.OPEN, Protection.OPEN), false)) {
            text = after(round, text);
        }

        assertThat(text).isEqualTo(OPEN + "auth:\n  enabled: true\n");
    }

    @Test
    void shouldNameAVariableThatWouldWinOverTheFile() {
        ReportedSetting variable =
                new ReportedSetting("auth.enabled", "false", "environment", "RAFTKV_AUTH__ENABLED", false);
        MemberSecurity member =
                new MemberSecurity("node2", null, new ConfigResponse("node2", "f", List.of(variable), List.of()));

        assertThatThrownBy(() -> new Round(true, true, Stage.ABLE).edits(member, member.protection(), FILES))
                .hasMessageContaining("node2 reads auth.enabled from RAFTKV_AUTH__ENABLED");
    }

    private static String after(Round round, String text) {
        MemberSecurity member = member(text);
        return ConfigEdit.apply("f", text, round.edits(member, member.protection(), FILES));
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
        return new MemberSecurity("node2", null, new ConfigResponse("node2", "f", settings, List.of()));
    }
}
