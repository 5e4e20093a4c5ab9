package io.raftkv.ctl.feature.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.CtlRun;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RedactorTest {
    private static final Set<String> NODES = Set.of("node1");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kv put 4711 *** --ttl 5s                          | kv put *** *** *** ***
            kv delete --looks-like-an-option                  | kv delete ***
            kv delete node1                                   | kv delete ***
            lock nightly true                                 | lock *** ***
            unheard of                                        | unheard ***
            token create billing --write billing/             | token create *** *** ***
            restore keys latest --prefix 17                   | restore keys *** *** ***
            restore run /backups/billing.tar.gz --node node1  | restore run *** --node node1
            node restart node1 --timeout 30s                  | node restart node1 --timeout 30s
            backup schedule install --repo s3://me:word@place | backup schedule install --repo ***
            config apply --set cache.max_size=1000            | config apply --set cache.max_size=1000
            config apply --set auth.jwt_secret=1234           | config apply --set ***
            """)
    void shouldKeepOnlyAllowlistedArguments(String given, String kept) {
        assertThat(Redactor.redactArguments(List.of(given.split(" ")), NODES)).containsExactly(kept.split(" "));
    }

    /** The word after a group is kept as a subcommand, so a wrong entry would leak a command's first argument. */
    @Test
    void shouldListOnlyRealCommandGroups(@TempDir Path home) {
        for (String group : Redactor.GROUPS) {
            assertThat(CtlRun.with(home).run(group.split(" ")).err()).contains(group + "' requires a subcommand");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            WARN failed PUT http://node1:8080/keys/pay roll/eva HTTP/1.1 | WARN failed PUT http://node1:8080/keys/***
            GET /v1/kv/pay?recurse&token=s3cret                          | GET /v1/kv/***
            PUT /v1/session/create?dc=dc1&token=s3cret                   | PUT /v1/session/create?dc=dc1&token=***
            requests{route="/v1/kv/{key}"} 1                             | requests{route="/v1/kv/{key}"} 1
            GET /watch?prefix=pay                                        | GET /watch?***
            GET /keys?prefix=pay&limit=1                                 | GET /keys?***
            GET /keys/{key}pay                                           | GET /keys/***
            slow operation route=/keys/{key} status=200                  | slow operation route=/keys/{key} status=200
            requests{route="/keys/{key}"} 1                              | requests{route="/keys/{key}"} 1
            lease given lease=3 holder="eva" operation="move pay/"       | lease given lease=3 ***
            eva is changing the cluster: move pay/                       | eva is changing the cluster: ***
            but the token's role is write pay/                           | but the token's role is ***
            no member at https://eva:p@ss@node1/x                        | no member at https://***@node1/x
            """)
    void shouldRedactRequestDataAndCredentialsInLogLines(String line, String kept) {
        assertThat(Redactor.redactLine(line)).isEqualTo(kept);
    }

    @Test
    void shouldKeepOnlyPlainWordsAndNodeIdsInAStepName() {
        assertThat(Redactor.redactStepName("node1: unpack /backups/pay.tar.gz, and start", NODES))
                .isEqualTo("node1: unpack *** and start");
    }
}
