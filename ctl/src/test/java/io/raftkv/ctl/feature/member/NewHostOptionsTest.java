package io.raftkv.ctl.feature.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.Context;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NewHostOptionsTest {
    @ParameterizedTest
    @CsvSource({"bob@kv1, ssh://bob@kv2:2222, bob@kv3", "bob@kv1, eva@kv2, kv3", "bob@kv1, kv2, kv3", "kv1, kv2, kv3"})
    void shouldLogInToANewHostAsTheUserOfAllOtherHosts(String first, String second, String expected) {
        Context context = Context.of("prod", List.of("http://kv1:8080"))
                .withNodes(List.of(
                        NewHostOptions.entry("node1", Endpoint.parse("kv1"), first),
                        NewHostOptions.entry("node2", Endpoint.parse("kv2"), second)));

        assertThat(new NewHostOptions()
                        .entry(context, "node3", "kv3:7000", null)
                        .ssh())
                .contains(expected);
    }
}
