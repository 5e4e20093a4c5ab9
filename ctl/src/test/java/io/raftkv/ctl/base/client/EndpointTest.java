package io.raftkv.ctl.base.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.output.CtlException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EndpointTest {
    @ParameterizedTest
    @CsvSource({
        "' b ', http://b:8080",
        "HTTP://node1:81/, http://node1:81",
        "Https://node1//, https://node1:8080",
        "raftkv_node1_1:8080, http://raftkv_node1_1:8080",
        "[::1]:81, http://[::1]:81",
        "10.0.0.1, http://10.0.0.1:8080",
        "18181, http://localhost:18181",
        ":8080, http://localhost:8080",
    })
    void shouldParseCommonEndpointForms(String text, String expected) {
        assertThat(Endpoint.parse(text)).hasToString(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ftp://a", "a/path", "user@a", "a:70000", "::1", "a b", "http://"})
    void shouldRejectInvalidEndpoint(String text) {
        assertThatThrownBy(() -> Endpoint.parse(text)).isInstanceOf(CtlException.class);
    }
}
