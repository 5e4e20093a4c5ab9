package io.raftkv.ctl.feature.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.LiveFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an operator's token workflows on a playground with authentication enabled. */
final class AccessIT {
    private static final List<String> NODES = List.of("node1", "node2", "node3");

    @TempDir
    private Path home;

    /** Holds token files outside the home directory, which must contain no secret other than the operator's own. */
    @TempDir
    private Path secrets;

    private KillableCtl cli;

    @AfterEach
    void stopPlayground() {
        cli.ctl("playground", "stop");
    }

    @Test
    void shouldGrantAndRevokeAccessAcrossRestoreAndLossOfAllTokens() throws Exception {
        cli = new KillableCtl(home, new Random());
        cli.succeed("playground", "start");
        cli.succeed("context", "use", "playground");
        assertThat(cli.ctl("token", "create", "early", "--role", "admin").err()).contains("authentication is disabled");
        enableAuthentication();
        assertThat(cli.ctl("kv", "put", "billing/a", "1").code()).isEqualTo(ExitCode.ACCESS_DENIED);

        assertThat(cli.succeed("login", "--host", "node1").out()).contains(": admin, until ");
        cli.succeed("kv", "put", "wages/a", "1");

        String billing = createToken("billing", "--write", "billing/", "--read", "shared/");
        assertTokenIsRestrictedToItsPrefixes(billing);
        String oldToken = "--token-file=" + Files.copy(secrets.resolve("billing"), secrets.resolve("before"));
        cli.succeed(
                "token",
                "rotate",
                "billing",
                "--overlap",
                "0",
                "--out",
                secrets.resolve("billing").toString());
        assertThat(cli.ctl("whoami", oldToken).code()).isEqualTo(ExitCode.ACCESS_DENIED);
        cli.succeed("whoami", billing);
        String nightly = createToken("nightly", "--role", "backup");
        String archive = home.resolve("backup.tar.gz").toString();
        cli.succeed("backup", "create", archive, nightly);
        assertThat(cli.ctl("kv", "put", "a", "1", nightly).code()).isEqualTo(ExitCode.ACCESS_DENIED);
        assertThat(cli.succeed("token", "list").out())
                .containsPattern("billing +write billing/, read shared/ +\\d{4}-");

        cli.succeed("token", "revoke", "billing", "--yes");
        String later = createToken("later", "--role", "read");
        cli.succeed("restore", "run", archive, "--yes", "--confirm", "playground");
        assertThat(cli.ctl("whoami", billing).code())
                .as("a token that was revoked after the backup stays revoked")
                .isEqualTo(ExitCode.ACCESS_DENIED);
        assertThat(cli.succeed("kv", "get", "wages/a", later).out())
                .as("a token that was created after the backup stays valid")
                .startsWith("1");

        assertRevocationNamesUnreachableNode();
        assertRootCanRecoverAccess();
        assertNoSecretsInFiles();
    }

    private void enableAuthentication() throws IOException {
        for (String node : NODES) {
            cli.succeed("playground", "kill", node);
        }
        for (Path config : LiveFiles.walk(home)
                .filter(file -> file.toString().matches(".*/node\\d/config.yaml"))
                .toList()) {
            Files.writeString(
                    config, "auth: {enabled: true, jwt_secret: " + "s".repeat(32) + "}\n", StandardOpenOption.APPEND);
        }
        for (String node : NODES) {
            cli.succeed("node", "start", node); // node1 has no snapshot yet and knows no other member
        }
        cli.succeed("wait", "--for=healthy");
    }

    /** Creates a token and returns the {@code --token-file} option that passes the token to a command. */
    private String createToken(String name, String... permissions) throws IOException {
        Path file = secrets.resolve(name);
        List<String> arguments = new ArrayList<>(List.of("token", "create", name, "--out", file.toString()));
        arguments.addAll(List.of(permissions));
        assertThat(cli.succeed(arguments.toArray(String[]::new)).err()).contains("applied on node1, node2, node3");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        return "--token-file=" + file;
    }

    private void assertTokenIsRestrictedToItsPrefixes(String billing) {
        cli.succeed("kv", "put", "billing/a", "1", billing);
        assertThat(cli.succeed("kv", "export", "-", "--prefix", "billing/", billing)
                        .out())
                .contains("billing/a");
        assertThat(cli.ctl("kv", "get", "wages/a", billing).err()).contains("may read only below billing/ or shared/");
        assertThat(cli.ctl("token", "list", billing).code()).isEqualTo(ExitCode.ACCESS_DENIED);
    }

    private void assertRevocationNamesUnreachableNode() {
        cli.succeed("playground", "kill", "node3");

        CtlRun revoked = cli.ctl("token", "revoke", "nightly", "--yes");

        assertThat(revoked.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(revoked.err()).contains("raftkvctl node stop node3");
    }

    private void assertRootCanRecoverAccess() {
        String ownTokenName = cli.succeed("whoami", "-o", "name").out().strip();
        cli.ctl("token", "revoke", ownTokenName, "--yes");
        assertThat(cli.ctl("whoami").code()).isEqualTo(ExitCode.ACCESS_DENIED);
        cli.succeed("playground", "kill", "node2");

        CtlRun withoutLeader = cli.succeed("login", "--host", "node1", "--timeout", "10s");

        assertThat(withoutLeader.err()).contains("a JWT that is valid for 12 hours");
        cli.succeed("node", "start", "node2");
        cli.succeed("login", "--host", "node1");
        assertThat(cli.succeed("token", "list", "-o", "name").outLines())
                .containsExactlyInAnyOrder("later", ownTokenName);
    }

    private void assertNoSecretsInFiles() throws IOException {
        for (Path file : LiveFiles.walk(home)
                .filter(path -> path.toString().matches(".*(log|jsonl?|yaml|audit.*)"))
                .toList()) {
            assertThat(LiveFiles.read(file)).as("%s", file).doesNotContainPattern("raftkv_[0-9A-Za-z]{36}|eyJhbGci");
        }
    }
}
